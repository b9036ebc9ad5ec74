/**
 * The messages between the editor and its worker.
 *
 * Invariant: the worker runs other people's code, so the page accepts only what these schemas allow, and shows it as text.
 */
import * as v from 'valibot';

export const CODE_CHARACTERS_MAX = 100_000;
export const TEXT_CHARACTERS_MAX = 2000;
export const LINES_MAX = 200;

const upTo = (length: number) => v.pipe(v.string(), v.maxLength(length));
const listOf = <Item extends v.GenericSchema>(item: Item, length = LINES_MAX) =>
  v.pipe(v.array(item), v.maxLength(length));
const inBoth = <Item extends v.GenericSchema>(item: Item) => v.object({ en: item, zh: item });
const text = upTo(TEXT_CHARACTERS_MAX);
const amount = v.pipe(v.number(), v.finite(), v.minValue(0));
const line = v.optional(v.pipe(v.number(), v.safeInteger(), v.minValue(1)));
const code = upTo(CODE_CHARACTERS_MAX);
/** The page prints these in commands. */
const token = v.pipe(upTo(10_000), v.regex(/^mq1\.[\w-]+$/));
const parameterName = v.pipe(v.string(), v.regex(/^[a-z][\w.-]{0,39}$/i));

/** What the editor holds, and what a link carries. */
export type Draft = v.InferOutput<typeof DRAFT>;
export const DRAFT = v.object({
  /** Of its file, without `.ts`. */
  name: v.pipe(v.string(), v.regex(/^[a-z\d][\w-]{0,39}$/i)),
  code,
  /** By parameter, as after `--set NAME=`. */
  given: v.pipe(v.record(parameterName, upTo(100)), v.maxEntries(LINES_MAX)),
  seed: v.optional(v.pipe(v.number(), v.safeInteger(), v.minValue(0))),
  /** For practice: the lab file that grades `code`. */
  task: v.optional(code),
  /** What the sender of a practice link asks for. */
  statement: v.optional(text),
  /** Of the failing run. */
  token: v.optional(token),
});

/** A request cancels the one before it. `search` ignores the draft's token, and `replay` runs only that. */
export type Request = { readonly id: number } & (
  | { readonly kind: 'search' | 'replay' | 'describe' | 'practice'; readonly draft: Draft }
  | { readonly kind: 'stop' }
);

const about = v.union([text, inBoth(text)]);
const unit = v.optional(v.picklist(['count', 'number', 'share', 'ms', 'records/s', 'bytes', 'bytes/s']));
const parameter = v.union([
  v.object({ about, choices: v.pipe(listOf(text, 1000), v.readonly()), default: v.optional(text) }),
  v.object({ about, unit, min: amount, max: amount, default: v.optional(amount) }),
]);

export type ShownStep = v.InferOutput<typeof step>;
const step = v.object({
  time: v.pipe(v.number(), v.finite()),
  process: text,
  text: inBoth(text),
  line,
  /** What the process calls, or where the step happens. */
  link: v.optional(v.picklist(['to-kafka', 'from-kafka', 'in-kafka', 'to-store'])),
  tone: v.optional(v.picklist(['fault', 'effect'])),
  precedesGap: v.optional(v.boolean()),
});

export type Verdict = v.InferOutput<typeof verdict>;
const verdict = v.object({
  kind: v.literal('verdict'),
  side: text,
  verdict: v.picklist(['pass', 'fail', 'inconclusive']),
  detail: inBoth(text),
  steps: listOf(step),
  /** Of `console`, in the shown run. */
  output: listOf(text),
  token,
  historyHash: text,
  /** The replay is not the run that created its token. */
  isOtherRun: v.optional(v.boolean()),
});

export type Problem = v.InferOutput<typeof problem>;
const problem = v.object({
  kind: v.literal('problem'),
  cause: v.picklist(['syntax', 'import', 'loop', 'other']),
  message: text,
  line,
  /** The run in which it happened. */
  run: v.optional(v.object({ side: text, faults: text, output: listOf(text) })),
});

export type Response = v.InferOutput<typeof RESPONSE>;
export const RESPONSE = v.variant('kind', [
  v.object({
    kind: v.literal('described'),
    parameters: v.pipe(v.record(parameterName, parameter), v.maxEntries(LINES_MAX)),
    seed: amount,
  }),
  v.object({ kind: v.literal('practice'), start: code, solution: code }),
  v.object({ kind: v.literal('alive') }),
  /** It is sent before each simulated run. */
  v.object({ kind: v.literal('progress'), side: text, done: amount, of: amount }),
  verdict,
  v.object({ kind: v.literal('report'), closing: inBoth(listOf(text)), markdown: inBoth(upTo(1_000_000)) }),
  problem,
  /** The last response to each request. */
  v.object({ kind: v.literal('end') }),
]);
