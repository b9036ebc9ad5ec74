/**
 * `ssl.principal.mapping.rules`: maps the subject of a certificate to a user name. The first rule that matches the
 * whole subject applies.
 *
 *     RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L,DEFAULT
 *
 * Invariant: a subject maps to the same name as in Kafka. Patterns and replacements have Java's syntax, and a rule
 * that could give another name is rejected.
 */
import { compileJavaRegex, type JavaRegex } from '../../security/java-regex.ts';
import { attempt } from '../../support/errors.ts';

type PrincipalRules = (subject: string) => string | null;

const RULE = /\s*(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))?\s*(?:,|$)/y;

/** Null if the rules are invalid. `compilePrincipalRules` says why. */
export function parsePrincipalRules(text: string): PrincipalRules | null {
  return attempt(() => compilePrincipalRules(text.trim() || 'DEFAULT')) ?? null;
}

/** @throws SyntaxError if a rule is invalid or not supported, or if there is none. */
export function compilePrincipalRules(text: string): PrincipalRules {
  const rules: PrincipalRules[] = [];
  RULE.lastIndex = 0;
  while (RULE.lastIndex < text.length) {
    const match = RULE.exec(text);
    if (match === null) throw new SyntaxError('expected DEFAULT or RULE:pattern/replacement/[LU], separated by commas');
    const [, isDefault, pattern, replacement, letters] = match;
    if (isDefault !== undefined) rules.push((subject) => subject);
    else if (pattern !== undefined) rules.push(ruleOf(compileJavaRegex(pattern), replacement!, letters!));
  }
  if (rules.length === 0) throw new SyntaxError('without a rule, every certificate would be rejected');
  return (subject) => rules.reduce<string | null>((name, rule) => name ?? rule(subject), null);
}

function ruleOf(regex: JavaRegex, replacement: string, letters: string): PrincipalRules {
  const parts = replacementParts(escapeMissingGroup(replacement, regex.groupCount), regex);
  const expand = (...groups: (string | undefined)[]): string =>
    parts.map((part) => (typeof part === 'string' ? part : (groups[part] ?? ''))).join('');
  return (subject) => {
    if (!regex.whole.test(subject)) return null;
    // Kafka replaces every match, so a pattern without anchors can apply more than once.
    const name = subject.replace(regex.global, expand);
    return letters === 'L' ? name.toLowerCase() : letters === 'U' ? name.toUpperCase() : name;
  };
}

/** Kafka keeps a reference to a group that does not exist as text. With several, it garbles the replacement. */
function escapeMissingGroup(replacement: string, groupCount: number): string {
  let count = 0;
  return replacement.replace(/\$([1-9])\d*/g, (reference, digit: string) => {
    if (groupCount === 0 || Number(digit) <= groupCount) return reference;
    if (++count > 1) throw new SyntaxError('the replacement refers to several groups that do not exist');
    return `\\${reference}`;
  });
}

/** Text and group numbers, by the rules of Java's `Matcher.appendReplacement`. */
function replacementParts(replacement: string, { groupCount, groupNames }: JavaRegex): (string | number)[] {
  return [...replacement.matchAll(/\\(.)|\$\{(\w*)\}|\$(\d*)|./gs)].flatMap(([text, escaped, name, digits]) => {
    if (name === undefined && digits === undefined) return [escaped ?? text];
    // A further digit belongs to the group number only while that group exists.
    let length = 1;
    while (digits !== undefined && length < digits.length && Number(digits.slice(0, length + 1)) <= groupCount)
      length++;
    const group = name === undefined ? Number.parseInt(digits!.slice(0, length), 10) : groupNames.get(name);
    if (group === undefined || !(group <= groupCount)) {
      throw new SyntaxError(`${text} in the replacement is not a group of the pattern`);
    }
    return [group, digits?.slice(length) ?? ''];
  });
}
