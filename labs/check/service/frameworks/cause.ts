/** Recognizes a task that was dropped because its framework could not record it. */
import type { Case, Cause } from '../judge/causes.ts';
import { isAnonymous, isCall, isRejected } from '../judge/failed-calls.ts';
import { focused } from '../judge/focus.ts';
import { type Event, eventsOf, type History } from '../judge/history.ts';
import { FRAMEWORKS } from './list.ts';

/** A statement without a target, such as `COMMIT`. */
const BARE = /^\w*;?$/;
/** What a message looks like whose handler never ran. */
const UNSTARTED: readonly Cause[] = [
  'skipped',
  'skipped-redelivery',
  'unawaited-failure',
  'gave-up',
  'marked-early',
  'rejected',
  'unknown',
];

/** Corrects the cause that was inferred without knowledge of the framework. */
export function withTaskRecords(cause: Cause, { finding, history, id }: Case): Cause {
  const mayApply = finding.kind === 'lost' && UNSTARTED.includes(cause);
  return mayApply && failedBeforeHandler(focused(history, id), id) ? 'failed-bookkeeping' : cause;
}

/** Whether only requests for the framework's own records failed, and the handler made no call for the message. */
function failedBeforeHandler(history: History, id: string): boolean {
  const records = recordRequestsIn(history);
  if (records.size === 0) return false;
  const has = (type: Event['type']) => (event: Event) =>
    event.type === type && 'records' in event && event.records.some((each) => each.id === id);
  const [from, until] = [history.findLastIndex(has('delivered')), history.findLastIndex(has('acknowledged'))];
  const work = history.filter(isCall).filter((each) => !records.has(each));
  const isStarted = work.some((each) => !isAnonymous(each) && each.ids.includes(id) && history.indexOf(each) > from);
  if (from < 0 || until < from || isStarted) return false;
  const failed = eventsOf(history.slice(from, until), 'request').filter(
    (each) => isRejected(each) || each.outcome === undefined || each.closedAtMs !== undefined,
  );
  // An attempt during an outage shows no request.
  const down = eventsOf(history.slice(0, until), 'fault').flatMap(({ label, fact }) =>
    label === 'outage' && fact !== undefined && 'to' in fact ? [fact.to] : [],
  );
  const hasOnlyRecords = (to: unknown): boolean =>
    eventsOf([...records], 'request').some((each) => each.to === to) &&
    work.every((each) => each.to !== to || isAnonymous(each));
  return failed.length + down.length > 0 && failed.every((each) => records.has(each)) && down.every(hasOnlyRecords);
}

function recordRequestsIn(history: History): Set<Event> {
  const records = new Set<Event>();
  const latest = new Map<string, Event>();
  for (const request of eventsOf(history, 'request')) {
    const { process, to, label } = request;
    const isNamed = FRAMEWORKS.some(({ stateRequest }) => stateRequest?.test(label));
    if (isNamed || (BARE.test(label) && records.has(latest.get(`${process} ${to}`)!))) records.add(request);
    latest.set(`${process} ${to}`, request);
  }
  return records;
}
