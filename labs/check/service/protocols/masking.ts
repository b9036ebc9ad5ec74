/** Removes passwords and tokens from log lines, commands and statements before they are shown. */

export const MASK = '***';
const SECRET =
  'password|passwd|passphrase|pwd|secret|token|api[_-]?key|(?:access|private|account)[_-]?key|credentials?';
const QUOTED = String.raw`"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.|'')*'`;
const NAME = new RegExp(`(?:${SECRET})(?:[_-]?(?:hash|key))?$|(?:^|[_.-])pass$`, 'i');
const WORD = new RegExp(`(?:${SECRET})(?![a-z])`, 'i');
/** A shorter password, such as `app`, is masked only where it stands as a password. It would match ordinary words. */
const KNOWN_CHARACTERS_MIN = 4;

/** The first group of each pattern stays. Repetitions are bounded, because a service can log lines of any length. */
const PATTERNS: readonly RegExp[] = [
  // scheme://user:password@host
  /(:\/\/[^\s:/@;]{0,128}:)(?!\d{1,5}(?:[/;?,]|\s))\S{1,256}(?=@[\w[.-])/g,
  // user:password@tcp(host)
  /((?:^|[\s="'])[\w.-]{1,64}:)(?!\/\/)\S{1,256}(?=@(?:tcp[46]?|unix)?\()/g,
  /(jdbc:oracle:\w+:[^\s/@]{1,128}\/)\S{1,256}(?=@)/gi,
  /(\b(?:Bearer|Authorization["']?\s?[:=]\s?["']?(?:Basic|Token))\s+)[\w.~+/=-]+/gi,
  new RegExp(
    String.raw`(\b(?:IDENTIFIED(?:\s+WITH\s+\S+)?\s+(?:BY|AS)|(?<!["'$])PASSWORD|PASSWORD(?=[\s(]))\s*\(?\s*)(?:${QUOTED})`,
    'gi',
  ),
  // A JSON field inside a JSON string.
  new RegExp(String.raw`((?:${SECRET})\\":\s?\\")(?:[^"\\]|\\[^"])*`, 'gi'),
  new RegExp(
    String.raw`((?:${SECRET}|(?<![a-z])(?<=[_.])pass|REDISCLI_AUTH)(?:[_-]?key)?["'\x60]?(?: ?=>? ?|: ?))` +
      String.raw`(?:${QUOTED}|\{[^}\n]{0,256}\}|[^\s;&,"']+)`,
    'gi',
  ),
  new RegExp(String.raw`((?:^|\s)--[\w.-]{0,64}(?:${SECRET}|pass)\s+)(?!-)(?:${QUOTED}|\S+)`, 'gi'),
  new RegExp(String.raw`(\b(?:mysql|mariadb)[\w-]*\s(?:[^|;&\n]{0,256}?\s)?-p)(?:${QUOTED}|\S+)`, 'g'),
  new RegExp(String.raw`(\b(?:redis|valkey)-cli\s(?:[^|;&\n]{0,256}?\s)?-a\s+)(?:${QUOTED}|\S+)`, 'g'),
  new RegExp(String.raw`(\bmongo(?:sh)?\s(?:[^|;&\n]{0,256}?\s)?-p\s+)(?:${QUOTED}|\S+)`, 'g'),
  /(\bcurl\s(?:[^|;&\n]{0,256}?\s)?(?:-u|--user)\s*["']?[^\s:]{1,128}:)[^\s"']+/g,
];

/** @param known Passwords to mask wherever they stand as a word of their own. */
export function maskSecrets(text: string, known: readonly string[] = []): string {
  let masked = text;
  for (const secret of known.toSorted((a, b) => b.length - a.length)) {
    if (secret.length >= KNOWN_CHARACTERS_MIN) masked = masked.replace(literalPattern(secret), MASK);
  }
  for (const pattern of PATTERNS) {
    masked = masked.replace(pattern, (all, kept: string) => {
      const quote = /^["']/.exec(all.slice(kept.length))?.[0] ?? '';
      return `${kept}${quote}${MASK}${quote}`;
    });
  }
  return masked;
}

/** The start and the end of each text that `maskSecrets` recognizes by its syntax. */
export function secretSpans(text: string): [number, number][] {
  const matches = PATTERNS.flatMap((pattern) => [...text.matchAll(pattern)]);
  return matches.map(({ 0: all, 1: kept, index }) => [index + kept!.length, index + all.length]);
}

/** The password `postgres` is not masked in `postgresql` or `postgres://`, where the mask would give it away. */
function literalPattern(secret: string): RegExp {
  const escaped = secret.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  return new RegExp(/^[a-z]+$/i.test(secret) ? `(?<![a-zA-Z])${escaped}(?![a-zA-Z]|://)` : escaped, 'g');
}

/** Whether a column, field or variable of this name holds a secret. */
export function isSecretName(name: string): boolean {
  return NAME.test(name);
}

export function mentionsSecret(text: string): boolean {
  return WORD.test(text);
}
