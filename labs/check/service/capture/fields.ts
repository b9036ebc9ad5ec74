/** Finds the values in the text of a message, with their places. The text is never reformatted, so `10.0` stays a float. */

import { attempt } from '@mqlab/core/support/errors.ts';
import { literalsIn } from '../text/literals.ts';

export interface Field {
  /** Such as `['order', 'id']`. In text that is not JSON, the last name is the word before the value. */
  readonly path: readonly string[];
  /** Tells the values under one path apart. */
  readonly index: number;
  readonly text: string;
  readonly start: number;
  /** It is all of a JSON value, a key or a header. */
  readonly isWhole: boolean;
}

/** An escape, a time or a decimal, none of which is an id, or else a word. */
const WORD = /\\u\w{4}|\\.|\d{4}-\d\d-\d\d[T ]\d\d:[\d:.+Z-]+|\d+\.\d+(?![\w-])|([\w-]+)/g;
/** Only a value of a fixed length can be replaced in a format that mqlab does not know. */
const UUID_IN_BYTES = /\\0\d{3}|([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})/g;

export function fieldsIn(text: string, root: readonly string[] = []): Field[] {
  const isJson = /^\s*[[{]/.test(text) && attempt(() => JSON.parse(text)) !== undefined;
  if (!isJson) return wordsIn(text, root, 0);
  return literalsIn(text).flatMap((each) =>
    each.isKey ? [] : wordsIn(each.text, [...root, ...each.path.map(String)], each.start),
  );
}

/** @param escaped From `escapedBytes`. */
export function fieldsInBytes(escaped: string): Field[] {
  const found = [...escaped.matchAll(UUID_IN_BYTES)].filter((each) => each[1]);
  return found.map((each, at) => ({
    path: [`UUID ${at + 1}`],
    index: 0,
    text: each[0],
    start: each.index,
    isWhole: true,
  }));
}

function wordsIn(text: string, path: readonly string[], offset: number): Field[] {
  const words = [...text.matchAll(WORD)].filter((each) => each[1]);
  return words.map(({ 0: word, index: start }, index) => {
    // As in XML, a query string, or JSON inside a string.
    const name = /([A-Za-z_][\w-]*)[\\" ]*[:=>][\\" ]*$/.exec(text.slice(Math.max(0, start - 80), start))?.[1];
    return {
      path: name === undefined ? path : [...path, name],
      index,
      text: word,
      start: offset + start,
      isWhole: word === text,
    };
  });
}
