/**
 * Undoes the encodings that can hide an id in HTTP: percent and form encoding, JSON and XML escapes, quoted-printable
 * and base64, also inside each other.
 *
 * A content type names only the outermost encoding, and an id may itself contain `+` or `%20`. So every decoding is
 * tried, and the text after each step is kept.
 */

import { isUtf8 } from 'node:buffer';
import { BINARY } from './text.ts';

const ROUNDS_MAX = 3;
/** Of all readings of one text. */
const CHARACTERS_MAX = 32 * 1024 * 1024;
const XML_ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };
/** MIME and PEM break base64 into long lines. */
const BASE64_LINE_BREAK = /(?<=[A-Za-z\d+/]{60})\r?\n(?=[A-Za-z\d+/=])/g;
const QUOTED_PRINTABLE = /quoted-printable/i;
/** Binary data, such as Protobuf, is worth reading only if it has some text. */
const TEXT_RUN = /[^\p{Cc}\uFFFD]{5}/u;

/** The text itself, and then its decodings, least decoded first. */
export function readingsOf(text: string): string[] {
  // The part of an id before a soft line break could be taken for another id.
  let current = QUOTED_PRINTABLE.test(text) ? text.replace(/=\r?\n/g, '') : text;
  const readings = new Set([current]);
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const before = current;
    for (const decode of [quotedPrintableDecoded, jsonUnescaped, xmlUnescaped, percentDecoded, base64Decoded]) {
      if (readings.size * text.length > CHARACTERS_MAX) break;
      // `+` is a space in a form, and a digit in base64.
      if (decode === percentDecoded && current.includes('+')) {
        const form = percentDecoded(current.replaceAll('+', ' '));
        readings.add(form).add(jsonUnescaped(form)).add(xmlUnescaped(form));
      }
      current = decode(current);
      readings.add(current);
    }
    if (current === before) break;
  }
  return [...readings];
}

/** Bytes that are not UTF-8 are read as Latin-1, the older default of headers and forms. */
export function utf8OrLatin1(bytes: Buffer): string {
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1');
}

export function percentDecoded(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, hexDecoded);
}

function quotedPrintableDecoded(text: string): string {
  return QUOTED_PRINTABLE.test(text) ? text.replace(/(?:=[\dA-F]{2})+/g, hexDecoded) : text;
}

function hexDecoded(run: string): string {
  return utf8OrLatin1(Buffer.from(run.replace(/[%=]/g, ''), 'hex'));
}

function jsonUnescaped(text: string): string {
  return text.replace(/\\(?:u[\da-fA-F]{4}|["\\/nrt])/g, (sequence) => JSON.parse(`"${sequence}"`));
}

export function xmlUnescaped(text: string): string {
  return text.replace(/&(?:#(x[\da-fA-F]{1,5}|\d{1,6})|(amp|lt|gt|quot|apos));/g, (_, code?: string, name?: string) =>
    code === undefined ? XML_ENTITIES[name!]! : String.fromCodePoint(Number(`0${code}`)),
  );
}

function base64Decoded(text: string): string {
  return text.replace(BASE64_LINE_BREAK, '').replace(/[\w+/-]+={0,2}/g, (token) => {
    const whole = base64Text(token);
    if (!/[/_-]/.test(token) || (whole !== token && !BINARY.test(whole))) return whole;
    // The token may also be a path, or have a prefix such as `evt_`.
    const parts = [/[^/]+/g, /[^/_-]+/g].map((part) => token.replace(part, base64Text));
    return [...new Set([whole, ...parts])].filter((each) => each !== token).join(' ') || token;
  });
}

/** Returns a token that does not look like base64 as it is. */
function base64Text(token: string): string {
  if (token.length < 6 || !/[A-Z]/.test(token)) return token;
  const text = Buffer.from(token, 'base64').toString();
  return !BINARY.test(text) || TEXT_RUN.test(text) ? ` ${text} ` : token;
}
