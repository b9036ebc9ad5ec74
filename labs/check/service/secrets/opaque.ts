/** Finds the parts of a text that look random. Whatever they are called, they may be keys or tokens. */
import querystring from 'node:querystring';
import { attempt } from '@mqlab/core/support/errors.ts';
import { entriesOf, isHarmless, isLocalPath, JVM_OPTION, URL_PARTS, withoutDatabase } from './harmless.ts';
import { isNoise, isRandom, type Span, shifted, spansOf, tokensOf } from './words.ts';

/** In code, a shorter token is more often a name than a key. */
const CODE_TOKEN_CHARACTERS_MIN = 10;
const NOISE_CHARACTERS_MIN = 8;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** As in `env PYTHONPATH=/srv/shop`. */
const ASSIGNMENT = /^([\w.-]+)=(.+)$/;
const FILE_NAME = /^[\w.@+~/-]+\.[a-z]{2,4}$/;
/** Inside a word, these belong to a password rather than to a name or to prose. */
const UNUSUAL = /[^\p{L}\p{N}_.,:;=/@+*'()[\]-]/u;
const SETTINGS = /^([A-Za-z][\w .-]{2,40}=[^=;,&\s][^;,&]*(?:[;,&] ?|$))+$/;
const QUOTED = /(?<=(["']))(?:\\.|(?!\1)[^\s\\]){12,}(?=\1)/g;

/** In the value of a variable, a header or an argument. */
export function opaqueInValue(value: string): Span[] {
  if (isHarmless(value)) return [];
  if (URL_PARTS.test(value)) return inUrl(value);
  if (isJson(value)) return within(value, spansOf(value, /(?<=[:,[]\s*")(?:[^"\\]|\\.)*(?="(?!\s*:))/g), opaqueInValue);
  if (/^-[A-Za-z-]{2}\S*( +-\S+)+$/.test(value)) return within(value, spansOf(value, /\S+/g), opaqueInFlag);
  if (SETTINGS.test(value) && /[;,& ]\w+=/.test(value) && !isNoise(value.replace(/=[^;,& ]*/g, ' ')))
    return within(value, spansOf(value, /(?<==)(?:(?! \w+=)[^;,&])+/g), opaqueInValue);
  const whole: Span[] = [[0, value.length]];
  if (value.length >= NOISE_CHARACTERS_MIN && isNoise(value) && !/:\/\//.test(value)) return whole;
  if (/\s/.test(value)) return within(value, spansOf(value, /[^\s"'(<[]\S*[^\s"').,:;!?>\]]/g), inWord);
  return tokensOf(value).some(isRandom) || (value.length >= 6 && UNUSUAL.test(value.replace(/%[a-z]\b/g, '')))
    ? whole
    : [];
}

/** In `-Dname=value`, `--name=value` or `-XX:+UseG1GC`. */
export function opaqueInFlag(flag: string): Span[] {
  const name = /^--?[\w.:+-]+=(?!=|$)/.exec(flag)?.[0];
  if (name !== undefined && !isNoise(name)) return shifted(opaqueInArgument(flag.slice(name.length)), name.length);
  return JVM_OPTION.test(flag) || flag.length <= CODE_TOKEN_CHARACTERS_MIN ? [] : opaqueInArgument(flag);
}

/** A command that names a build's file or a short option must stay readable. */
export function opaqueInArgument(word: string): Span[] {
  const [, name = '', value = ''] = ASSIGNMENT.exec(word) ?? [];
  if (!tokensOf(name).some(isRandom) && entriesOf(value).some(isLocalPath) && isHarmless(value)) return [];
  return word.length < NOISE_CHARACTERS_MIN ||
    entriesOf(word).every((each) => FILE_NAME.test(each) || /\/\*$/.test(each))
    ? []
    : opaqueInValue(word);
}

/** In a shell command, a script or a config file, where punctuation is syntax and a UUID is test data. */
export function opaqueInCode(code: string): Span[] {
  const isKey = (token: string): boolean => token.length >= CODE_TOKEN_CHARACTERS_MIN && isRandom(token);
  const inField = (field: string): Span[] => {
    if (URL_PARTS.test(field)) return inUrl(field);
    return spansOf(field, /(?<![\\$%])[\p{L}\p{N}_+/.~-]+(=+(?!\w))?/gu).filter((span) => {
      const text = field.slice(...span);
      return (
        tokensOf(text).some(isKey) && !/^[A-Z_]+=$/.test(text) && !UUID.test(text) && opaqueInArgument(text).length > 0
      );
    });
  };
  const isPassword = (text: string): boolean =>
    isNoise(text) && [/[a-z]/, /[A-Z]/, /\d/].every((kind) => kind.test(text)) && !/:\/\/|^[{[/]/.test(text);
  return [
    ...within(code, spansOf(code, /[^\s"'`<>()]+/g), inField),
    ...spansOf(code, QUOTED).filter((span) => isPassword(code.slice(...span))),
  ];
}

function inWord(word: string): Span[] {
  if (word.startsWith('-')) return opaqueInFlag(word);
  return word.length < 6 ? [] : opaqueInValue(word);
}

/** The hosts are never secret. `credentials.ts` finds the password. */
function inUrl(url: string): Span[] {
  const [, scheme = '', user = '', , rest = ''] = URL_PARTS.exec(url)!;
  const tail = withoutDatabase(scheme, rest);
  const [path = ''] = tail.split(/[?;#]/);
  const query = tail.slice(path.length);
  const isOpaque = (text: string): boolean =>
    tokensOf(text).some(isRandom) || opaqueInArgument(querystring.unescape(text)).length > 0;
  const opaque = (text: string, part: RegExp): Span[] =>
    spansOf(text, part).filter((span) => isOpaque(text.slice(...span)));
  const segments = isHarmless(`/${path.replace(/^\/+/, '')}`) ? [] : opaque(path, /[^/]+/g);
  return [
    ...shifted(opaque(user, /^[^:]+/g), scheme.length),
    // The rest of the path belongs to the token.
    ...shifted(
      segments.slice(0, 1).map(([start]) => [start, path.length]),
      url.length - tail.length,
    ),
    ...shifted(opaque(query, /(?<=[=?#&])(?![\w.-]+=[^=&])[^&;]+/g), url.length - query.length),
  ];
}

function within(text: string, parts: readonly Span[], find: (part: string) => Span[]): Span[] {
  return parts.flatMap((part) => shifted(find(text.slice(...part)), part[0]));
}

function isJson(text: string): boolean {
  return /^\s*[{[]/.test(text) && typeof attempt(() => JSON.parse(text)) === 'object';
}
