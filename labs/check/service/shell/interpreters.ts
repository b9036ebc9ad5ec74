/**
 * Finds who reads each slot of a command after the first shell: further shells, an SQL client or another language.
 *
 * Only a program's name tells that it runs its arguments. Any program that is not named here is taken to read data.
 */
import type { Client } from '../stores/definition.ts';
import { CLIENTS } from '../stores/list.ts';
import { parseScript, type Quoting, type SimpleCommand, slotsIn, slotText, type Word } from './syntax.ts';

export interface Route {
  /** Its quoting in each shell that reads it, outermost first. */
  readonly quotings: Quoting[];
  /** A program that may run it as shell code, in a way that no quoting prevents. */
  evaluator?: string;
  /** A program in whose inline source code it stands, as in `python -c`. */
  language?: string;
  /** In an SQL string: the characters that must be doubled. */
  sqlEscapes?: RegExp;
}

interface Routes {
  readonly bySlot: readonly Route[];
  readonly delimiters: string[];
}

const SHELL = /^((a|ba|da|k|mk|z)?sh|\$(SHELL|BASH|0))$/;
const EVALUATOR = /^(ssh|su|xargs|fish|t?csh|pwsh)$/;
/** These are also ordinary words, so they count only as the program. */
const EVALUATOR_PROGRAM = /^(trap|alias|let|watch|parallel|script|at)$/;
const EVALUATOR_WITH_FLAG = /^(flock|runuser|sg|npx|npm)$/;
/** What may precede a program without changing the variables that it inherits. */
const PREFIX = /^(\w+=.*|exec|command|env|time|nohup|nice|setsid|busybox|timeout|[\d.]+[smh]?)$/s;
const LANGUAGE = /^(node|bun|python[\d.]*|perl|ruby|php)$/;

/** @param text A script with the slots 0, 1, 2 and so on. */
export function routesOf(text: string): Routes {
  const routes: Routes = { bySlot: slotsIn(text).map(() => ({ quotings: [] })), delimiters: [] };
  follow(text, routes);
  return routes;
}

function follow(text: string, routes: Routes): void {
  const { commands, quotings, delimiters } = parseScript(text);
  routes.delimiters.push(...delimiters);
  for (const [slot, quoting] of quotings) routes.bySlot[slot]!.quotings.push(quoting);
  for (const command of commands) {
    if (followShell(command, routes)) continue;
    markSql(command, routes);
    markLanguage(command, routes);
  }
}

/** @returns Whether the command runs shell code. */
function followShell({ words }: SimpleCommand, routes: Routes): boolean {
  const programAt = words.findIndex((word) => !PREFIX.test(word.text) && !PREFIX.test(nameOf(word)));
  for (const [at, word] of words.entries()) {
    const code = shellCodeOf(nameOf(word), words.slice(at + 1), at === programAt);
    if (code === undefined) continue;
    const text = code.map((each) => each.text).join(' ');
    const own = slotsIn(text);
    // Code that is put together at run time may contain any value, through a variable or a pipe.
    const isComputed = code.length === 0 || code.some((each) => each.hasExpansion);
    for (const [slot, route] of routes.bySlot.entries()) {
      // Behind `sudo` or `docker exec`, the inner shell does not inherit the variables that carry the values.
      if (own.includes(slot) ? at !== programAt : isComputed) route.evaluator = nameOf(word);
    }
    follow(text, routes);
    return true;
  }
  return false;
}

/** The arguments that a program runs as shell code. Empty if its code is unknown, and undefined if it runs none. */
function shellCodeOf(name: string, rest: readonly Word[], isProgram: boolean): readonly Word[] | undefined {
  if (isProgram && name === 'eval') return rest;
  if (EVALUATOR.test(name) || (isProgram && EVALUATOR_PROGRAM.test(name))) return [];
  if (EVALUATOR_WITH_FLAG.test(name)) {
    const flagAt = rest.findIndex(({ text }) => /^(-c|--command|--call|--)$/.test(text));
    return flagAt === -1 || rest[flagAt]!.text === '--' ? undefined : [];
  }
  // A program in a variable may be a shell.
  if (isProgram && name.startsWith('$') && !SHELL.test(name) && rest[0]?.text === '-c') return [];
  if (!SHELL.test(name) && !(isProgram && /^(\.|source)$/.test(name))) return undefined;
  const at = rest.findIndex(
    ({ text }, index) => !/^[-+]/.test(text) && !/^[-+]\w*o$/i.test(rest[index - 1]?.text ?? ''),
  );
  if (at === -1) return [];
  const has = (flag: RegExp): boolean => rest.slice(0, at).some(({ text }) => flag.test(text));
  if (has(/^-\w*c/)) return [rest[at]!];
  return has(/^-\w*s/) || /^\/(dev|proc)\//.test(rest[at]!.text) ? [] : undefined;
}

function markSql({ words, redirections, pipesTo }: SimpleCommand, { bySlot }: Routes): void {
  const isPrinter = words.length > 0 && /^(echo|printf|cat)$/.test(nameOf(words[0]!));
  const programs = isPrinter ? (pipesTo?.words ?? []) : words;
  const language = programs.map(languageOf).findLast((each) => each?.endsWith('sql'));
  if (language === undefined) return;
  const hasBackslashes = language === 'backslash-sql';
  const token = hasBackslashes
    ? /-- .*|\/\*[\s\S]*?\*\/|(')(?:\\.|[^'\\])*'|(")(?:\\.|[^"\\])*"/g
    : /-- .*|\/\*[\s\S]*?\*\/|\bE(')(?:\\.|''|[^'\\])*'|(['"])[\s\S]*?\2/gi;
  for (const { text } of [...words, ...redirections]) {
    for (const [string, escaping, plain] of text.matchAll(token)) {
      const characters = `${escaping ?? plain ?? ''}${hasBackslashes || escaping ? '\\\\' : ''}`;
      for (const slot of slotsIn(string)) bySlot[slot]!.sqlEscapes = new RegExp(`[${characters}]`, 'g');
    }
  }
}

function markLanguage({ words }: SimpleCommand, { bySlot }: Routes): void {
  const at = words.findIndex((word) => LANGUAGE.test(nameOf(word)) || languageOf(word) === 'script');
  const flagAt = words.findIndex(({ text }, index) => index > at && /^(-[cepr]|--eval)$/.test(text));
  if (at === -1 || flagAt === -1) return;
  const code = words[flagAt + 1]?.text ?? '';
  // A value alone is the argument of a script's own flag.
  for (const slot of slotsIn(code)) if (code !== slotText(slot)) bySlot[slot]!.language = nameOf(words[at]!);
}

/** What the client of a store runs. */
function languageOf(word: Word): Client['language'] {
  return CLIENTS.find(({ names }) => names.test(nameOf(word)))?.language;
}

/** A program's name without its directory. */
function nameOf({ text }: Word): string {
  return text.replace(/^[^\s:=]*\//, '');
}
