/** Among the overlapping faults of a plan, finds those that touched one message. */
import { isAnonymous, isCall } from './failed-calls.ts';
import { type Event, eventsOf, type History } from './history.ts';

type Fault = Event & { readonly type: 'fault' };

const ENDINGS = ['SIGKILL', 'stopped', 'exit'];
/** A message that no fault touched may suffer from what the last ones left behind. */
const EARLIER_MAX = 2;

/** The history without the other faults. That of a single fault is returned as it is. */
export function focused(history: History, id: string): History {
  const faults = eventsOf(history, 'fault');
  if (faults.every(({ step }) => step === undefined)) return history;
  const own = history.filter((event) => concerns(event, id));
  const handlers = new Set(own.map((event) => (event.type === 'send' ? event.to : event.process)));
  const fromMs = (own.find(({ type }) => type !== 'stored') ?? own[0])?.atMs ?? 0;
  const lastMs = own.at(-1)?.atMs ?? Infinity;
  const calls = own.filter(isCall);
  // Work that is only in memory is lost when its instance ends.
  const ending = faults.find((each) => ENDINGS.includes(each.label) && each.process === own.at(-1)?.process);
  const isAnswered = calls.at(-1)?.outcome !== undefined || calls.length > 1;
  const toMs = Math.max(lastMs, (!isAnswered && ending?.atMs) || 0);
  const isNear = ({ process, to }: Fault): boolean => handlers.has(process) || process === to;
  const overlaps = (fault: Fault): boolean => {
    const times = fault.step === undefined || fault.ids ? [fault] : faults.filter(({ step }) => step === fault.step);
    return times[0]!.atMs <= toMs && times.at(-1)!.atMs >= fromMs;
  };
  const hit = faults.filter(({ ids }) => ids?.includes(id));
  const around = faults.filter((each) => isNear(each) && overlaps(each));
  // One line says all about the load.
  const load = around.find(({ kind }) => kind === 'backlog');
  const touched = [...hit, ...around.filter(({ ids, kind }) => ids === undefined && kind !== 'backlog')];
  const isExplained = touched.length > 0 && calls.length > 0;
  const earlier = faults
    .filter((each) => (isNear(each) || own.length <= 1) && each.atMs <= lastMs && each.kind !== 'backlog')
    .slice(-EARLIER_MAX);
  const kept = new Set<Event>([...touched, ...(load ? [load] : []), ...(isExplained ? [] : earlier)]);
  const resumedAt = history.findIndex(({ type, atMs }) => type === 'resumed' && atMs > toMs);
  const isStray = ({ type, atMs, process }: Event): boolean =>
    type === 'resumed' && (atMs < fromMs || (atMs > toMs && process !== history[resumedAt]?.process));
  return history.filter((event) => (event.type === 'fault' ? kept.has(event) : !isStray(event)));
}

function concerns(event: Event, id: string): boolean {
  if (isCall(event)) return !isAnonymous(event) && event.ids.includes(id);
  if ('records' in event && event.type !== 'resumed') return event.records.some((each) => each.id === id);
  return (event.type === 'send' || event.type === 'sent') && event.id === id;
}
