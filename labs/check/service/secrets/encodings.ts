/** The forms in which a service may log or send a secret. The masker ignores case, so each form has one spelling. */

type Escape = (character: string) => string;

const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;' };
const CONTROLS: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

const hex = (number: number, digits: number): string => number.toString(16).padStart(digits, '0');
const bytes = (prefix: string, text: string): string =>
  [...Buffer.from(text)].map((each) => prefix + hex(each, 2)).join('');
const units: Escape = (text) => text.replace(/./gs, (each) => `\\u${hex(each.charCodeAt(0), 4)}`);
const isAscii = (character: string): boolean => character <= '~';
const json: Escape = (text) => JSON.stringify(text).slice(1, -1);

function percent(kept: string, space = '%20'): Escape {
  return (each) => (each === ' ' ? space : /\w/.test(each) || kept.includes(each) ? each : bytes('%', each));
}

function backslash(quotes: string, nonAscii: Escape = String): Escape {
  return (each) =>
    CONTROLS[each] ?? (`\\${quotes}`.includes(each) ? `\\${each}` : isAscii(each) ? each : nonAscii(each));
}

function html(double: string, single: string): Escape {
  return (each) => ENTITIES[each] ?? { '"': double, "'": single }[each] ?? each;
}

function only(character: string, escaped: string): Escape {
  return (each) => (each === character ? escaped : each);
}

const ONCE: readonly Escape[] = [
  String,
  // JSON as in JavaScript, Python, PHP, Go, Gson and .NET
  json,
  backslash('"', units),
  backslash('"/', units),
  (each) => ('<>&'.includes(each) ? units(each) : json(each)),
  (each) => ("<>&='".includes(each) ? units(each) : json(each)),
  (each) => ('<>&\'"+`'.includes(each) || !isAscii(each) ? units(each) : json(each)),
  // String literals: Python's repr() of text and of bytes, its ascii(), and MySQL
  backslash("'"),
  backslash(''),
  backslash("'", (each) => bytes('\\x', each)),
  backslash('', (each) => bytes('\\x', each)),
  backslash("'", (each) => (each <= '\xff' ? `\\x${hex(each.charCodeAt(0), 2)}` : units(each))),
  backslash('\'"'),
  // URLs and forms
  percent(".-~!*'()"),
  percent('.-~'),
  percent('.-~/'),
  percent('.-~', '+'),
  percent('.-*', '+'),
  percent(".-~!*'();/?:@&=+$,#"),
  // SQL, CSV and shells
  only("'", "''"),
  only('"', '""'),
  only("'", "'\\''"),
  only("'", `'"'"'`),
  backslash('"$`'),
  (each) => (/[\w.,:/@%+=-]/.test(each) || !isAscii(each) ? each : `\\${each}`),
  html('&quot;', '&#x27;'),
  html('&quot;', '&#39;'),
  html('&quot;', '&apos;'),
  html('&#34;', '&#39;'),
  // UTF-8 that is read as Latin-1, as in an HTTP header
  (each) => Buffer.from(each).toString('latin1'),
];

/** Each replaces one character. A structured log escapes what is already escaped once more. */
export const ESCAPES: readonly Escape[] = [
  ...ONCE,
  ...ONCE.map(
    (first): Escape =>
      (each) =>
        json(first(each)),
  ),
];

/** Hex, `\u` escapes, and Base64 at each offset, because other text may precede the secret as in Basic auth. */
export function encodingsOf(secret: string): string[] {
  const raw = Buffer.from(secret);
  const base64 = [0, 1, 2].flatMap((offset) => {
    const text = Buffer.concat([Buffer.alloc(offset), raw]).toString('base64');
    const own = text.slice(offset && offset + 1);
    return [own, own.replaceAll('+', '-').replaceAll('/', '_'), encodeURIComponent(own)];
  });
  return [raw.toString('hex'), units(secret), bytes('%', secret), ...base64];
}
