/**
 * Splits a POSIX shell script into simple commands, and finds how each slot in it is quoted.
 *
 * A slot is a position for a value. It is written with NUL, which no command can contain. The script is not validated.
 */

/** `verbatim` is a here-document without expansions. `other` is any syntax that has no way to quote text. */
export type Quoting = 'none' | 'single' | 'double' | 'verbatim' | 'other';

export interface Word {
  /** Without its quotes. It keeps its own slots and its variables, and has `$_` for any other expansion. */
  text: string;
  hasExpansion: boolean;
}

export interface SimpleCommand {
  readonly words: Word[];
  /** Its here-documents, and the targets of its redirections. */
  readonly redirections: Word[];
  pipesTo?: SimpleCommand;
}

interface Script {
  readonly commands: SimpleCommand[];
  /** By slot. */
  readonly quotings: Map<number, Quoting>;
  /** The delimiters of its here-documents. */
  readonly delimiters: string[];
}

interface HereDocument {
  readonly command: SimpleCommand;
  readonly delimiter: string;
  readonly isQuoted: boolean;
  readonly stripsTabs: boolean;
}

export const SLOT = /\0(\d+)\0/g;

export function slotText(slot: number): string {
  return `\0${slot}\0`;
}

export function slotsIn(text: string): number[] {
  return [...text.matchAll(SLOT)].map(([, slot]) => Number(slot));
}

export function parseScript(text: string): Script {
  const script: Script = { commands: [], quotings: new Map(), delimiters: [] };
  new Scanner(text, script).commands(false);
  return script;
}

class Scanner {
  #rest: string;
  readonly #script: Script;

  constructor(text: string, script: Script) {
    this.#rest = text;
    this.#script = script;
  }

  /** Reads to the end of the text, or of the command substitution. */
  commands(isSubstitution: boolean): void {
    const documents: HereDocument[] = [];
    const open: ('(' | 'case')[] = [];
    let command = this.#newCommand();
    while (this.#rest !== '') {
      if (this.#mark(this.#take(/^([ \t]|\\\n|#[^\n]*)/), 'none')) continue;
      const operator = this.#take(/^(\d*(<<[<-]?|[<>][>&|]?)|\|\||[\n;&|()])/);
      if (operator === '') {
        const word = this.#word();
        const isFirst = command.words.length === 0;
        if (isFirst && word.text === 'case') open.push('case');
        if (isFirst && word.text === 'esac') open.pop();
        if (!isFirst || !/^(if|then|elif|else|while|until|do|[!{])$/.test(word.text)) command.words.push(word);
      } else if (/[<>]/.test(operator)) {
        documents.push(...this.#redirection(operator, command));
      } else {
        if (operator === '\n') for (const each of documents.splice(0)) this.#hereDocument(each);
        if (operator === '(') open.push('(');
        if (operator === ')' && open.at(-1) !== 'case' && open.pop() === undefined && isSubstitution) return;
        if (command.words.length === 0) continue;
        const next = this.#newCommand();
        if (operator === '|') command.pipesTo = next;
        command = next;
      }
    }
  }

  #newCommand(): SimpleCommand {
    const command: SimpleCommand = { words: [], redirections: [] };
    this.#script.commands.push(command);
    return command;
  }

  #redirection(operator: string, command: SimpleCommand): HereDocument[] {
    this.#take(/^[ \t]+/);
    const start = this.#rest;
    const target = this.#word();
    command.redirections.push(target);
    if (!/^\d*<<-?$/.test(operator)) return [];
    this.#script.delimiters.push(this.#mark(target.text, 'other'));
    const isQuoted = /['"\\]/.test(this.#since(start));
    return [{ command, delimiter: target.text, isQuoted, stripsTabs: operator.endsWith('-') }];
  }

  #hereDocument({ command, delimiter, isQuoted, stripsTabs }: HereDocument): void {
    let body = '';
    while (this.#rest !== '') {
      if (stripsTabs) this.#take(/^\t+/);
      const line = this.#take(/^[^\n]*\n?/);
      if (line.replace(/\n$/, '') === delimiter) break;
      body += line;
    }
    const word: Word = { text: isQuoted ? this.#mark(body, 'verbatim') : '', hasExpansion: false };
    const scanner = new Scanner(body, this.#script);
    while (!isQuoted && scanner.#rest !== '') scanner.#part(word, 'double');
    command.redirections.push(word);
  }

  #word(): Word {
    const word: Word = { text: '', hasExpansion: false };
    while (/^[^ \t\n;&|()<>]/.test(this.#rest)) this.#unquotedPart(word);
    return word;
  }

  #unquotedPart(word: Word): void {
    if (this.#rest.startsWith("$'")) {
      // Only some shells have $'…'.
      word.text += this.#mark(this.#take(/^\$'(\\.|[^'])*'?/s), 'other');
    } else if (this.#take(/^'/)) {
      word.text += this.#mark(this.#take(/^[^']*/), 'single');
      this.#take(/^'/);
    } else if (this.#take(/^"/)) {
      while (this.#rest !== '' && !this.#take(/^"/)) this.#part(word, 'double');
    } else this.#part(word, 'none');
  }

  /** Reads one slot, expansion or character. */
  #part(word: Word, quoting: 'none' | 'double'): void {
    const slot = this.#take(/^[\\$]?\0\d+\0/);
    const expansion = slot === '' ? this.#expansion(quoting) : '';
    word.hasExpansion ||= expansion !== '';
    word.text += expansion + this.#mark(slot, slot.startsWith('\0') ? quoting : 'other');
    if (slot !== '' || expansion !== '' || this.#take(/^\\\n/)) return;
    word.text += this.#take(quoting === 'none' ? /^\\?./s : /^(\\[$`"\\]|.)/s).at(-1);
  }

  /** Empty if none starts here. */
  #expansion(quoting: 'none' | 'double'): string {
    const start = this.#rest;
    const variable = this.#take(/^\$(\w+|[@*#?$!-])/);
    if (variable !== '') return variable;
    if (this.#take(/^\$\{/)) {
      const inner: Word = { text: '', hasExpansion: true };
      while (this.#rest !== '' && !this.#take(/^\}/)) {
        if (quoting === 'double' && this.#take(/^'/)) continue;
        this.#unquotedPart(inner);
      }
      this.#mark(this.#since(start), 'other');
      return `$${/^\w*/.exec(inner.text)![0]}`;
    }
    if (this.#take(/^\$\(/)) {
      this.commands(true);
      if (start.startsWith('$((')) this.#mark(this.#since(start), 'other');
      return '$_';
    }
    const body = this.#take(/^`(\\.|[^`])*`?/s).slice(1, -1);
    if (start === this.#rest) return '';
    new Scanner(body.replace(quoting === 'none' ? /\\([$`\\])/g : /\\([$`"\\])/g, '$1'), this.#script).commands(false);
    // A backtick in a value would end the substitution, even inside a here-document.
    const { quotings } = this.#script;
    for (const slot of slotsIn(body)) if (quotings.get(slot) === 'verbatim') quotings.set(slot, 'other');
    return '$_';
  }

  #mark(text: string, quoting: Quoting): string {
    for (const slot of slotsIn(text)) this.#script.quotings.set(slot, quoting);
    return text;
  }

  #take(pattern: RegExp): string {
    const text = pattern.exec(this.#rest)?.[0] ?? '';
    this.#rest = this.#rest.slice(text.length);
    return text;
  }

  #since(start: string): string {
    return start.slice(0, start.length - this.#rest.length);
  }
}
