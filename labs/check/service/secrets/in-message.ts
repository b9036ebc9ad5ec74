/** Finds the secrets in a message that a real producer has published. Its ids look random too, so that is no sign. */
import { MASK } from '../protocols/masking.ts';
import { classify, named } from './classify.ts';
import { credentialsIn } from './credentials.ts';
import type { Masker } from './masker.ts';
import type { TextPlace } from './option-texts.ts';
import { isToken, type Span, shifted } from './words.ts';

/** A name and its value in JSON, also inside a string, or in XML. */
const PAIR = /([\w.-]+)(?:"\s*:\s*"((?:[^"\\]|\\.)*)"|\\"\s*:\s*\\"(.*?)\\"|>([^<>]+)<\/)/dg;
const STRING = /"((?:[^"\\]|\\.)*)"/dg;
const ID_OR_TYPE = /(?<!session.?)(id|types?)_*$/i;
const PLACEHOLDER = /^[\w-]*\{(id|n|uuid\d*)\}$/;

/** The values that their name or syntax declares as secret, and those that the service's configuration has. */
export function secretsInMessage(text: string, place: TextPlace, masker: Masker): Span[] {
  const { secrets, isDeclared, isHarmless } = classify(text, place);
  // The name of a class begins with that of a package, which the configuration may have too.
  if (isHarmless && place.kind === 'named' && /type/i.test(place.path.at(-1)!)) return [];
  const inHeader = secrets.filter(
    (span) => isDeclared || (isToken(text.slice(...span)) && !ID_OR_TYPE.test(place.path.at(-1)!)),
  );
  const strings = /^\s*["[{]/.test(text) ? [...text.matchAll(STRING)].map(({ indices }) => indices![1]!) : [];
  const inPairs = (part: string): Span[] =>
    [...part.matchAll(PAIR)].flatMap(({ 1: name, indices }) => {
      const span = indices!.slice(2).find(Boolean)!;
      return shifted(declaredIn(part.slice(...span), name!), span[0]);
    });
  const inValues = (strings.length > 0 ? strings : [[0, text.length] as const]).flatMap((span) => {
    const value = text.slice(...span);
    return shifted([...inPairs(value), ...declaredIn(value, ''), ...knownIn(value, masker)], span[0]);
  });
  return [...inHeader, ...inPairs(text), ...inValues].filter((span) => !PLACEHOLDER.test(text.slice(...span)));
}

function declaredIn(value: string, name: string): Span[] {
  return credentialsIn(value, named(name));
}

/** A placeholder between two secrets stays. */
function knownIn(value: string, masker: Masker): Span[] {
  return [...value.matchAll(/\{\w+\}|(?:(?!\{\w+\}).)+/gs)].flatMap(({ 0: part, index }) => {
    const [before, ...rest] = masker.known(part).split(MASK);
    if (rest.length === 0 || masker.known(part) === part) return [];
    const span: Span = [index + before!.length, index + part.length - rest.at(-1)!.length];
    // A password such as `shop` is also an ordinary word.
    return /^[a-z]+$/.test(value.slice(...span)) ? [] : [span];
  });
}
