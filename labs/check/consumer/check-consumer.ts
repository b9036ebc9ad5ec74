/**
 * Tests a consumer's handler for lost and duplicated records. A run without faults yields the fault points. Every single
 * fault is then tried, followed by pairs, and a violation is repeated before it is reported.
 */
import { runningMember } from './member.ts';
import { type ConsumerCheck, validate } from './options.ts';
import { EXHAUSTIVE_RECORDS_MAX, FAULT_KINDS, type PlannedFault, plansOf, singleFaults } from './plans.ts';
import { type Run, Runner } from './runner.ts';
import { watchSqlite } from './watch-sqlite.ts';

/** The result of {@link checkConsumer}. */
export interface ConsumerVerdict {
  /** `inconclusive` means that a single fault was not tried, or that `reset` did not work. `trace` says which. */
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
  /** True only if the verdict is `pass`. */
  readonly holds: boolean;
  /** The records that were committed but never took effect. */
  readonly lost: readonly string[];
  /** The records that took effect more than once. */
  readonly duplicated: readonly string[];
  /** The record on which the handler timed out or threw on every attempt, and the last error. */
  readonly stuck: { readonly name: string; readonly error: unknown } | null;
  /** The events of the failing run, one per line, or a summary if no run failed. */
  readonly trace: string;
  /** The number of fault plans that were run, including the run without faults. */
  readonly runs: number;
  /** The faults of the failing run. */
  readonly faults: readonly PlannedFault[];
  /** How many of `attempts` runs with these faults failed. */
  readonly reproduced: number;
  readonly attempts: number;
}

const RUNS_MIN = 300;
const ATTEMPTS = 3;
/** A longer series of polls is shortened in the trace. */
const POLLS_SHOWN_MAX = 4;

/**
 * Calls your handler the way a consumer group does, and checks your store for lost and duplicated records. It injects
 * crashes, pauses, producer duplicates and failing store calls at every possible point. It needs no broker.
 *
 * @param check The handler, and functions that read and reset its store.
 * @returns The verdict of the first run that fails. Single faults are tried before pairs.
 * @throws TypeError for an unknown or invalid option, or the handler's error if it fails without any fault.
 * @example
 * const verdict = await checkConsumer({
 *   handle: (record, { instrument }) => instrument(database).insert(record.value),
 *   effects: () => database.rows,
 *   reset: () => database.clear(),
 * });
 * console.log(verdict.duplicated, verdict.trace);
 */
export async function checkConsumer(check: ConsumerCheck): Promise<ConsumerVerdict> {
  validate(check);
  const stopWatching = watchSqlite((database) => runningMember()?.use(database));
  try {
    return await search(check, new Runner(check));
  } finally {
    stopWatching();
  }
}

async function search(check: ConsumerCheck, runner: Runner): Promise<ConsumerVerdict> {
  await runner.reset();
  // A replay also needs this run, to learn which calls are synchronous.
  const { run: baseline, records } = await runner.baseline();
  const isReplay = check.faults !== undefined;
  if (!isReplay && baseline.delivery.stuck !== null) throw baseline.delivery.stuck.error;
  if (!isReplay && baseline.violations.length > 0) return failure(baseline, [], 1, { reproduced: 1, attempts: 1 });

  const canDuplicate = runner.canDuplicate && check.expect !== 'at-most-once';
  const kinds = FAULT_KINDS.filter(
    (kind) => !check.skipFaults?.includes(kind) && (kind !== 'duplicate' || canDuplicate),
  );
  const singles = singleFaults(records, kinds);
  const runsMax = isReplay ? 1 : (check.runs ?? Math.max(RUNS_MIN, 1 + singles.length));
  /** A violation that depends on timing. It is reported unless a later one fails every time. */
  let flaky: ConsumerVerdict | undefined;
  let runs = isReplay ? 0 : 1;
  for (const faults of isReplay ? [check.faults!] : plansOf(singles, check.seed ?? 1)) {
    if (runs >= runsMax) break;
    const leftOver = await runner.reset();
    if (leftOver.length > 0) {
      const trace = `effects() still returns ${leftOver[0]} from the previous run. Pass a reset function that empties the store.`;
      return verdictOf({ verdict: 'inconclusive', trace, runs });
    }
    runs++;
    const run = await runner.run(faults);
    if (run.violations.length === 0) continue;
    const verdict = await confirm(runner, run, faults, runs, baseline.violations.length === 0);
    if (verdict.reproduced === verdict.attempts || verdict.verdict !== 'fail') return verdict;
    if (verdict.reproduced > (flaky?.reproduced ?? 0)) flaky = verdict;
  }

  if (flaky !== undefined) return { ...flaky, runs };
  if (isReplay)
    return verdictOf({ verdict: 'pass', runs, faults: check.faults, trace: 'The replayed run did not fail.' });
  if (runs <= singles.length) {
    const trace = `Inconclusive: only ${runs - 1} of ${singles.length} single faults were tried. Set runs to ${singles.length + 1} or more, or omit it.`;
    return verdictOf({ verdict: 'inconclusive', trace, runs });
  }
  const outcome = { 'exactly-once': 'lost or duplicated', 'at-least-once': 'lost', 'at-most-once': 'duplicated' };
  const tried = kinds.map((kind) => `${kind}: ${singles.filter((fault) => fault.kind === kind).length}`);
  const hasInnerPoints = records.some(({ points }) => points.some(({ point }) => !point.isOuter));
  const trace = [
    `Nothing was ${outcome[check.expect ?? 'exactly-once']} in ${runs} runs.`,
    `Tried all ${singles.length} single faults (${tried.join(', ')}) and ${runs - 1 - singles.length} pairs.`,
    ...(records.length > EXHAUSTIVE_RECORDS_MAX
      ? ['Of records that cause the same calls, the first and the last were faulted.']
      : []),
    ...(hasInnerPoints ? [] : ['The handler uses neither instrument nor step, so no fault was injected inside it.']),
    ...(check.handle
      ? ['Crashes did not clear variables. If the handler keeps state in memory, use createHandler.']
      : []),
  ];
  return verdictOf({ verdict: 'pass', trace: trace.join('\n'), runs });
}

/** Repeats a failing run, and checks that its faults are what made it fail. */
async function confirm(
  runner: Runner,
  run: Run,
  faults: readonly PlannedFault[],
  runs: number,
  hadCleanBaseline: boolean,
): Promise<ConsumerVerdict> {
  // Each repetition of a timeout would take as long again.
  if (run.delivery.stuck?.isTimeout) return failure(run, faults, runs, { reproduced: 1, attempts: 1 });
  const fails = async (plan: readonly PlannedFault[]): Promise<boolean> => {
    await runner.reset();
    return (await runner.run(plan)).violations.length > 0;
  };
  let reproduced = 1;
  for (let attempt = 1; attempt < ATTEMPTS; attempt++) if (await fails(faults)) reproduced++;
  const verdict = failure(run, faults, runs, { reproduced, attempts: ATTEMPTS });
  if (!hadCleanBaseline || !(await fails([]))) return verdict;
  const reason =
    'Inconclusive: a run without faults now fails too, so some state outlives reset. Clear the whole store in reset, and declare in-memory state in createHandler.';
  return verdictOf({ ...verdict, verdict: 'inconclusive', trace: `${verdict.trace}\n${reason}` });
}

function failure(
  { delivery, lost, duplicated, violations }: Run,
  faults: readonly PlannedFault[],
  runs: number,
  counts: Pick<ConsumerVerdict, 'reproduced' | 'attempts'>,
): ConsumerVerdict {
  const stuck = delivery.stuck && { name: delivery.stuck.entry.id, error: delivery.stuck.error };
  const trace = [...shortenPolls(delivery.trace), ...violations].join('\n');
  return verdictOf({ verdict: 'fail', lost, duplicated, stuck, trace, runs, faults, ...counts });
}

/** Keeps the first and the last line of a long series of polls by one member. */
function shortenPolls(trace: readonly string[]): string[] {
  const pollerOf = (line = ''): string | undefined => /^(member \d+) polls /.exec(line)?.[1];
  const lines: string[] = [];
  for (let from = 0, to = 1; from < trace.length; from = to++) {
    const poller = pollerOf(trace[from]);
    while (poller !== undefined && pollerOf(trace[to]) === poller) to++;
    if (to - from <= POLLS_SHOWN_MAX) lines.push(...trace.slice(from, to));
    else lines.push(trace[from]!, `${poller} polls ${to - from - 2} more batches.`, trace[to - 1]!);
  }
  return lines;
}

function verdictOf(
  given: Pick<ConsumerVerdict, 'verdict' | 'trace' | 'runs'> & Partial<ConsumerVerdict>,
): ConsumerVerdict {
  const all = { lost: [], duplicated: [], stuck: null, faults: [], reproduced: 0, attempts: 0, ...given };
  return { ...all, holds: all.verdict === 'pass' };
}
