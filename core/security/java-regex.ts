/**
 * Translates a Java regular expression to a JavaScript one, for principal mapping rules and config provider allow
 * lists.
 *
 * Invariant: the result matches and captures exactly what java.util.regex does. A construct that the two treat
 * differently is rejected with a SyntaxError. re2js cannot replace this: it has no lookahead, which mapping rules often
 * use.
 */
export interface JavaRegex {
  /** Matches the whole input, as `Matcher.matches` does. */
  readonly whole: RegExp;
  /** Finds every match, as `String.replaceAll` does. */
  readonly global: RegExp;
  readonly groupCount: number;
  /** Group numbers by name. */
  readonly groupNames: ReadonlyMap<string, number>;
}

/** @throws SyntaxError if the pattern is invalid or uses an unsupported construct. */
export function compileJavaRegex(pattern: string): JavaRegex {
  const parser = new Parser(pattern);
  const source = parser.parse();
  const { groupCount, groupNames } = parser;
  return { whole: new RegExp(`^(?:${source})$`, 'u'), global: new RegExp(source, 'gu'), groupCount, groupNames };
}

interface Part {
  readonly source: string;
  readonly canBeEmpty: boolean;
  /** `optional`: a match of this part may leave one of its groups unset. */
  readonly captures: 'none' | 'always' | 'optional';
}

const LINE_END = '\\n\\r\\u0085\\u2028\\u2029';
const END_OF_LAST_LINE = `(?:$|(?=\\r\\n$)|(?=[${LINE_END}]$)(?!(?<=\\r)\\n))`;
const ANCHORS: Readonly<Record<string, string>> = {
  '^': '^',
  '\\A': '^',
  '\\z': '$',
  $: END_OF_LAST_LINE,
  '\\Z': END_OF_LAST_LINE,
};
const CONTROLS: Readonly<Record<string, number>> = { t: 9, n: 10, f: 12, r: 13, a: 7, e: 27 };
const SPACE = ' \\t-\\r';
const SHORTHANDS: Readonly<Record<string, string>> = { d: '0-9', s: SPACE, w: '\\w' };
const POSIX: ReadonlyMap<string, string> = new Map(
  Object.entries({
    Lower: 'a-z',
    Upper: 'A-Z',
    ASCII: '\\0-\\x7f',
    Alpha: 'a-zA-Z',
    Digit: '0-9',
    Alnum: 'a-zA-Z0-9',
    Punct: '!-\\/:-@\\[-`\\{-~',
    Graph: '!-~',
    Print: ' -~',
    Blank: ' \\t',
    Cntrl: '\\0-\\x1f\\x7f',
    XDigit: '0-9a-fA-F',
    Space: SPACE,
  }),
);
const CATEGORY = /^(?:L[ultmo]?|M[nce]?|N[dlo]?|P[cdseifo]?|S[mcko]?|Z[slp]?)$/;
/** With `(?i)`, their meaning depends on the version of Java. */
const CASED = /^(?:Lower|Upper|L[ult])$/;

const code = (point: number): string => `\\u{${point.toString(16)}}`;
const unsupported = (what: string): SyntaxError => new SyntaxError(`${what} is not supported`);
const single = (source: string): Part => ({ source, canBeEmpty: false, captures: 'none' });
const assertion = (source: string): Part => ({ source, canBeEmpty: true, captures: 'none' });

class Parser {
  groupCount = 0;
  readonly groupNames = new Map<string, number>();
  private rest: string;
  private flags = { ignoreCase: false, dotAll: false };

  constructor(pattern: string) {
    const quote = (_: string, text?: string): string =>
      text === undefined ? _ : [...text].map((each) => `\\x{${each.codePointAt(0)!.toString(16)}}`).join('');
    this.rest = pattern.replace(/\\Q(.*?)(?:\\E|$)|\\./gs, quote);
  }

  parse(): string {
    const { source } = this.alternatives();
    if (this.rest !== '') throw new SyntaxError("there is an unmatched ')'");
    return source;
  }

  private take(pattern: RegExp): RegExpExecArray | null {
    const match = pattern.exec(this.rest);
    if (match !== null) this.rest = this.rest.slice(match[0].length);
    return match;
  }

  private alternatives(): Part {
    const branches = [this.sequence()];
    while (this.take(/^\|/)) branches.push(this.sequence());
    if (branches.length === 1) return branches[0]!;
    return {
      source: branches.map(({ source }) => source).join('|'),
      canBeEmpty: branches.some(({ canBeEmpty }) => canBeEmpty),
      captures: branches.some(({ captures }) => captures !== 'none') ? 'optional' : 'none',
    };
  }

  private sequence(): Part {
    const parts: Part[] = [];
    while (!/^(?:[|)]|$)/.test(this.rest)) {
      const flags = this.take(/^\(\?([a-zA-Z-]+)\)/);
      if (flags === null) parts.push(this.quantified(this.atom()));
      else this.setFlags(flags[1]!);
    }
    const has = (kind: Part['captures']): boolean => parts.some(({ captures }) => captures === kind);
    return {
      source: parts.map(({ source }) => source).join(''),
      canBeEmpty: parts.every(({ canBeEmpty }) => canBeEmpty),
      captures: has('optional') ? 'optional' : has('always') ? 'always' : 'none',
    };
  }

  private setFlags(letters: string): void {
    const [, on, off = ''] = /^([is]*)(?:-([is]*))?$/.exec(letters) ?? [];
    if (on === undefined) throw unsupported(`the flag in (?${letters})`);
    const isOn = (letter: string, was: boolean): boolean => !off.includes(letter) && (was || on.includes(letter));
    this.flags = { ignoreCase: isOn('i', this.flags.ignoreCase), dotAll: isOn('s', this.flags.dotAll) };
  }

  private quantified(part: Part): Part {
    const match = this.take(/^([?*+]|\{(\d+)(?:,\d*)?\})([?+]?)/);
    if (match === null) return part;
    const [, count, min, mode] = match;
    if (mode === '+') throw unsupported('a possessive quantifier');
    // JavaScript discards an empty iteration, and unsets the inner groups at each iteration. Java does neither.
    if (part.canBeEmpty) throw unsupported('a quantifier on an expression that can match the empty string');
    if (part.captures === 'optional' && count !== '?') throw unsupported('an optional group inside a repetition');
    const canBeEmpty = count === '?' || count === '*' || Number(min) === 0;
    const captures = canBeEmpty && part.captures !== 'none' ? 'optional' : part.captures;
    return { source: `${part.source}${count}${mode}`, canBeEmpty, captures };
  }

  private atom(): Part {
    const anchor = this.take(/^(?:[$^]|\\[AzZ])/);
    if (anchor !== null) return assertion(ANCHORS[anchor[0]]!);
    if (this.take(/^\(/)) return this.group();
    if (this.take(/^\[/)) return single(this.characterClass());
    if (this.take(/^\./)) return single(this.flags.dotAll ? '[^]' : `[^${LINE_END}]`);
    if (/^[?*+{]/.test(this.rest)) throw new SyntaxError(`there is a dangling '${this.rest[0]}'`);
    const set = this.namedSet();
    if (set !== null) return single(set);
    const point = this.character();
    return single(`[${this.range(point, point)}]`);
  }

  private group(): Part {
    const outerFlags = this.flags;
    const [, look, letters, name] = this.take(/^\?(?:(<?[=!])|([a-zA-Z-]*):|<([a-zA-Z][a-zA-Z0-9]*)>)/) ?? [];
    const isCapture = look === undefined && letters === undefined;
    if (isCapture && name === undefined && this.rest[0] === '?')
      throw unsupported(`the group (${this.rest.slice(0, 2)}`);
    if (letters !== undefined) this.setFlags(letters);
    if (isCapture) this.groupCount++;
    if (name !== undefined && this.groupNames.has(name)) throw new SyntaxError(`the group name ${name} is used twice`);
    if (name !== undefined) this.groupNames.set(name, this.groupCount);
    const before = this.rest;
    const { source, canBeEmpty, captures } = this.alternatives();
    const text = before.slice(0, before.length - this.rest.length);
    if (!this.take(/^\)/)) throw new SyntaxError('a group is not closed');
    this.flags = outerFlags;
    if (isCapture)
      return { source: `(${source})`, canBeEmpty, captures: captures === 'optional' ? captures : 'always' };
    if (look === undefined) return { source: `(?:${source})`, canBeEmpty, captures };
    if (captures !== 'none') throw unsupported('a capturing group inside a lookahead or lookbehind');
    if (look[0] === '<' && /[*+]|,\}/.test(text)) throw unsupported('a lookbehind of unbounded length');
    return assertion(`(?${look}${source})`);
  }

  private characterClass(): string {
    const isNegated = this.take(/^\^/) !== null;
    const sets: string[] = [];
    do {
      if (this.rest === '') throw new SyntaxError('a character class is not closed');
      if (/^(?:\[|&&)/.test(this.rest)) throw unsupported('a union or intersection of character classes');
      const set = this.namedSet();
      if (set !== null) {
        sets.push(set);
        continue;
      }
      const first = this.character();
      const last = this.take(/^-(?![[\]]|$)/) ? this.character() : first;
      if (last < first) throw new SyntaxError('a character range is out of order');
      sets.push(`[${this.range(first, last)}]`);
    } while (!this.take(/^\]/));
    return `(?:(?${isNegated ? '!' : '='}${sets.join('|')})[^])`;
  }

  /** `\d`, `\S`, `\p{Alnum}` and the like. */
  private namedSet(): string | null {
    const match = this.take(/^\\(?:([dswDSW])|([pP])(?:\{([^}]*)\}|([A-Z])))/);
    if (match === null) return null;
    const letter = (match[1] ?? match[2])!;
    const name = match[3] ?? match[4] ?? '';
    const members =
      SHORTHANDS[letter.toLowerCase()] ?? POSIX.get(name) ?? (CATEGORY.test(name) ? `\\p{${name}}` : null);
    if (members === null) throw unsupported(match[0]);
    if (this.flags.ignoreCase && CASED.test(name)) throw unsupported(`${match[0]} with (?i)`);
    return `[${letter === letter.toLowerCase() ? '' : '^'}${members}]`;
  }

  private character(): number {
    const hex = this.take(/^\\(?:x([0-9a-fA-F]{2})|x\{([0-9a-fA-F]{1,5})\}|u(?![dD][89a-fA-F])([0-9a-fA-F]{4}))/);
    if (hex !== null) return Number.parseInt((hex[1] ?? hex[2] ?? hex[3])!, 16);
    const control = this.take(/^\\([tnfrae])/);
    if (control !== null) return CONTROLS[control[1]!]!;
    const literal = this.take(/^(?:\\([^a-zA-Z0-9])|([^\\]))/u);
    if (literal === null) throw unsupported(`the escape ${this.rest.slice(0, 2)}`);
    return (literal[1] ?? literal[2])!.codePointAt(0)!;
  }

  /** Java's `(?i)` ignores the case of ASCII letters only. */
  private range(first: number, last: number): string {
    const ranges = [[first, last]];
    if (this.flags.ignoreCase) {
      ranges.push([Math.max(first, 65) + 32, Math.min(last, 90) + 32]);
      ranges.push([Math.max(first, 97) - 32, Math.min(last, 122) - 32]);
    }
    return ranges.map(([from, to]) => (from! > to! ? '' : `${code(from!)}-${code(to!)}`)).join('');
  }
}
