/** Among the overlapping faults of a plan, finds those that touched one message. */
import { isAnonymous, isCall } from './failed-calls.ts';
import { type Event, eventsOf, type History } from './history.ts';

type Fault = Event & { readonly type: 'fault' };

const ENDINGS = ['SIGKILL', 'stopped', 'exit'];
const DEPARTURES = ['paused', 'evicted'];
/** A message that no fault touched may suffer from what the last ones left behind. */
const EARLIER_MAX = 2;

/** The history without the other faults. That of a single fault is returned as it is. */
export function focused(whole: History, id: string): History {
  const faults = eventsOf(whole, 'fault');
  if (faults.every(({ step }) => step === undefined)) return whole;
  const history = withoutFalseStarts(whole, id);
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
  const departure = departureBefore(
    history,
    own.at(-1),
    calls.at(-1)?.isError ? [...DEPARTURES, ...ENDINGS] : DEPARTURES,
  );
  const resumedAt = history.findIndex(({ type, atMs }) => type === 'resumed' && atMs > toMs);
  const isStray = ({ type, atMs, process }: Event): boolean =>
    type === 'resumed' && (atMs < fromMs || (atMs > toMs && process !== history[resumedAt]?.process));
  return history.flatMap((event) => {
    if (event.type !== 'fault') return isStray(event) ? [] : event;
    if (kept.has(event)) return event;
    return event === departure ? asRebalance(event) : [];
  });
}

/** The instance that has the message sees the end of another member as a rebalance, not as a crash. */
function asRebalance(fault: Fault): Fault {
  return ENDINGS.includes(fault.label) ? { ...fault, kind: 'leave', label: 'leaves' } : fault;
}

/** If all calls for a message failed, its deliveries to other instances before the first call explain nothing. */
function withoutFalseStarts(history: History, id: string): History {
  const own = history.filter((event) => concerns(event, id));
  const calls = own.filter(isCall);
  const [first] = calls;
  if (first === undefined || !calls.every(({ isError }) => isError)) return history;
  const deliveries = own.filter(({ type, atMs }) => type === 'delivered' && atMs < first.atMs);
  // Among several services, a message is rightly delivered to each.
  const isPassedOn = own.some(({ type, atMs }) => type === 'acknowledged' && atMs < first.atMs);
  const unused = deliveries.filter(({ process }) => process !== first.process && !isPassedOn);
  return history.filter((event) => !unused.includes(event));
}

/** The fault on another member that started a rebalance, if the next step after this commit was a new assignment. */
function departureBefore(history: History, commit: Event | undefined, labels: readonly string[]): Fault | undefined {
  if (commit?.type !== 'acknowledged') return undefined;
  const at = history.indexOf(commit);
  const isOwn = ({ process }: Event): boolean => process === commit.process;
  const next = history.slice(at).find((each) => isOwn(each) && ['resumed', 'delivered'].includes(each.type));
  const assignedAt = history.slice(0, at).findLastIndex((each) => isOwn(each) && each.type === 'resumed');
  const faults = next?.type === 'resumed' ? eventsOf(history.slice(assignedAt + 1, at), 'fault') : [];
  return faults.findLast((each) => !isOwn(each) && labels.includes(each.label));
}

function concerns(event: Event, id: string): boolean {
  if (isCall(event)) return !isAnonymous(event) && event.ids.includes(id);
  if ('records' in event && event.type !== 'resumed') return event.records.some((each) => each.id === id);
  return (event.type === 'send' || event.type === 'sent') && event.id === id;
}
