/**
 * Compiles the regular expressions that clients send: topic subscriptions (KIP-848), client metrics patterns (KIP-714)
 * and ListTransactions filters. The syntax is RE2, and a pattern must match the whole name.
 *
 * The patterns are untrusted and run on the event loop. re2js matches in linear time, whereas JavaScript's RegExp
 * backtracks. The size limits below bound the compile time and the cost per character.
 */
import { RE2JS, RE2JSException, RE2JSSyntaxException } from 're2js';

const CHARS_MAX = 10_000;
const INSTRUCTIONS_MAX = 20_000;
/** Case folding of one wide Unicode range takes milliseconds, so case-insensitive patterns may have only a few. */
const FOLDED_UNICODE_ITEMS_MAX = 32;
const TOO_LARGE: CompiledTopicRegex = { matcher: null, problem: 'expression too large' };

interface TopicMatcher {
  matches(name: string): boolean;
}

type CompiledTopicRegex =
  { readonly matcher: TopicMatcher; readonly problem: null } | { readonly matcher: null; readonly problem: string };

export function compileTopicRegex(text: string): CompiledTopicRegex {
  if (text.length > CHARS_MAX || expandedSize(text) > INSTRUCTIONS_MAX) return TOO_LARGE;
  if (foldedUnicodeItems(text) > FOLDED_UNICODE_ITEMS_MAX) return TOO_LARGE;
  try {
    const regex = RE2JS.compile(text);
    if (regex.programSize() > INSTRUCTIONS_MAX) return TOO_LARGE;
    return { matcher: { matches: (name) => regex.matches(name) }, problem: null };
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    return { matcher: null, problem: error instanceof RE2JSSyntaxException ? error.getDescription() : error.message };
  }
}

function foldedUnicodeItems(text: string): number {
  return /\(\?[msU]*i/.test(text) ? (text.match(/\\[pP]|\\x\{|[^ -~]/gu)?.length ?? 0) : 0;
}

/** A counted repetition, a flag group or empty quote, a quoted literal, an escape, a class, or any other character. */
const TOKEN =
  /\{(\d+)(?:,(\d*))?\}|(\(\?[imsU-]*\)|\\Q\\E)|(\\Q.*?(?:\\E|$))|\\[pPx]\{\^?\w*\}|\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]])*\]?|./gs;

/**
 * Estimates the number of atoms after counted repetitions are expanded. re2js has no configurable size limit, and would
 * build a program of over a million instructions before `programSize` could be checked.
 */
function expandedSize(text: string): number {
  const groupStarts: number[] = [];
  let size = 0;
  let lastAtomStart = 0;
  for (const [token, min, max, noAtom, quoted] of text.matchAll(TOKEN)) {
    if (noAtom !== undefined) continue;
    if (token === '(') groupStarts.push(size);
    else if (token === ')') lastAtomStart = groupStarts.pop() ?? 0;
    else if (min !== undefined) size += (size - lastAtomStart) * Math.max(0, Math.min(1000, Number(max || min)) - 1);
    else lastAtomStart = (size += quoted?.length ?? 1) - 1;
  }
  return size;
}
