/**
 * Decides what in a configuration value is secret. `--init`, the replay cache and the masker all ask here.
 *
 * Invariant: a value is harmless only if `harmless.ts` lists its form. No name makes a random value harmless.
 */
import { credentialsIn } from './credentials.ts';
import { isHarmless, isNamedBy } from './harmless.ts';
import { opaqueInArgument, opaqueInCode, opaqueInFlag, opaqueInValue } from './opaque.ts';
import type { TextPlace } from './option-texts.ts';
import { isNoise, joined, type Span, spansOf } from './words.ts';

interface Classification {
  /** In order, and without overlaps. */
  readonly secrets: readonly Span[];
  /** A name or a syntax says that it has a password or a token. Otherwise its secrets only look random. */
  readonly isDeclared: boolean;
  /** A value without secret parts can still be doubtful, as a sentence is. */
  readonly isHarmless: boolean;
}

const REFERENCE = /\$\{[A-Za-z_][\w.-]+(:[^{}]*)?\}/g;
const PLACEHOLDER = /\{(?:[A-Z][A-Z\d_]+|[\w.]+\.(?:host|port|ca|jks)|[a-z][a-zA-Z_]+|n|uuid\d+)\}/g;
const PASSPHRASE = /^[a-z]{2,}([ -])[a-z]{2,}(\1([a-z]{2,}|\d+)){2,}$/;
const KEY_NAME = /(?<!routing.?|partition.?|binding.?)key$|salt$/i;

/** @param isAmbient The value is from the shell's environment, which also has commit messages and branch names. */
export function classify(text: string, place: TextPlace, isAmbient = false): Classification {
  const declared = credentialsIn(text, place);
  if (declared.length === 0 && isNamedBy(keyOf(place), text))
    return { secrets: [], isDeclared: false, isHarmless: true };
  const plain = text.replace(REFERENCE, filler).replace(PLACEHOLDER, filler);
  const references = spansOf(text, REFERENCE);
  const found = opaqueIn(plain, place);
  const isSetting = place.kind === 'named' || (place.kind === 'argument' && /^--\w/.test(String(place.before.at(-1))));
  if (isSetting && !isAmbient && PASSPHRASE.test(text)) declared.push([0, text.length]);
  // A password in a connection string ends where its syntax says.
  const opaque = found.filter((span) => ![...references, ...declared].some((each) => overlap(span, each)));
  const isKey = place.kind === 'named' && KEY_NAME.test(place.path.at(-1)!) && /^[a-z]/i.test(text);
  return {
    secrets: joined([...declared, ...opaque, ...found.filter((span) => swallows(span, declared, text))]),
    isDeclared: declared.length > 0,
    isHarmless: declared.length === 0 && !isKey && isHarmless(text.replace(REFERENCE, '80').replace(PLACEHOLDER, '80')),
  };
}

export function named(name: string): TextPlace {
  return { kind: 'named', path: [name], before: [] };
}

/** Where a known secret is repeated. One such as `postgres` is also an ordinary word, so it is not searched for. */
export function repetitionsOf(secret: string, text: string): Span[] {
  if (secret.length < 6 || /^[a-z_-]+$/.test(secret)) return [];
  const spans: Span[] = [];
  for (let at = text.indexOf(secret); at >= 0; at = text.indexOf(secret, at + secret.length)) {
    const end = at + secret.length;
    if (!/([\w$]|\$\{)$/.test(text.slice(Math.max(0, at - 2), at)) && !/\w/.test(text[end] ?? ''))
      spans.push([at, end]);
  }
  return spans;
}

/** The variable, header or flag that a text is the value of. */
function keyOf({ kind, path, before }: TextPlace): string {
  if (kind !== 'argument') return kind === 'named' ? path.at(-1)! : '';
  return /^--[\w.-]+$/.exec(String(before.at(-1)))?.[0] ?? '';
}

function opaqueIn(text: string, { kind, before }: TextPlace): Span[] {
  // Messages and stubs are test data, whose ids look random too.
  if (kind === 'other') return [];
  if (kind === 'shell') return opaqueInCode(text);
  if (kind !== 'argument') return opaqueInValue(text);
  if (before.length === 0) return [];
  if (/^-[a-z]*[ce]$|^--eval$/.test(String(before.at(-1))) && /[\s(]/.test(text)) return opaqueInCode(text);
  return text.startsWith('-') ? opaqueInFlag(text) : opaqueInArgument(text);
}

/** A random value can contain what looks like `pwd=…` by chance. The rest of it is secret too. */
function swallows([start, end]: Span, declared: readonly Span[], text: string): boolean {
  const inside = declared.filter((each) => overlap([start, end], each));
  if (inside.length === 0) return false;
  const rest = [...text.slice(start, end)].filter(
    (_, at) => !inside.some((each) => overlap([start + at, start + at + 1], each)),
  );
  return (
    opaqueInCode(rest.join('')).length > 0 || (rest.length >= 8 && isNoise(rest.join('')) && !text.includes('://'))
  );
}

function overlap([start, end]: Span, [otherStart, otherEnd]: Span): boolean {
  return start < otherEnd && otherStart < end;
}

/** Reads as a word or a URL, and keeps the positions of the other text. */
function filler(placeholder: string): string {
  return (/^\{(http|registry|amqp)\}$/.test(placeholder) ? 'h://' : '').padEnd(placeholder.length, 'te');
}
