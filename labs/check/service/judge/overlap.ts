/** What a history shows of messages that were processed at the same time, or more than once. */
import { isAnonymous, serviceOf } from './failed-calls.ts';
import { eventsOf, type History, type RequestEvent } from './history.ts';

/** Less than the interval of a poller. */
const TOGETHER_MS = 20;
export const NO_ROWS = /^((INSERT 0|UPDATE|DELETE) 0|(OK, )?0 rows.*)$/;

/** Whether a service began the work for one message before it had finished that for another, as a race requires. */
export function hasConcurrentWork(history: History): boolean {
  const done = new Set<string>();
  const begun = new Set<string>();
  const latest = new Map<string, { readonly id: string; readonly untilMs: number; readonly read?: string }>();
  return history.some((event) => {
    if (event.type === 'acknowledged') for (const { id } of event.records) done.add(`${serviceOf(event)} ${id}`);
    if (event.type === 'fault') begun.clear();
    if (event.type === 'delivered') for (const { id } of event.records) begun.delete(`${serviceOf(event)} ${id}`);
    if (event.type !== 'request') return false;
    const [service, ids] = [serviceOf(event), event.ids.map((id) => `${serviceOf(event)} ${id}`)];
    const before = latest.get(service);
    const isInFlight = before !== undefined && event.atMs < before.untilMs;
    const untilMs = event.respondedAtMs ?? event.atMs;
    if (isAnonymous(event)) {
      latest.set(service, { id: before?.id ?? '', untilMs, read: event.label });
      // Two handlers send the same statement for a shared row, and neither has taken its next step.
      return before?.read === event.label && (isInFlight || event.atMs - before.untilMs < TOGETHER_MS);
    }
    // A relay works beside the handler, on messages that the handler has finished.
    if (ids.length > 1 || done.has(ids[0]!)) return false;
    const [id] = ids as [string];
    latest.set(service, { id, untilMs });
    const isResumed = begun.has(id);
    begun.add(id);
    return before !== undefined && before.id !== '' && before.id !== id && (isInFlight || isResumed);
  });
}

/** Whether the last update for a message matched no row, while another service had yet to insert that row. */
export function hasEarlyUpdate(history: History, id: string, effect: string | null): boolean {
  const own = eventsOf(history, 'request').filter((each) => !isAnonymous(each) && each.ids.includes(id));
  const tableOf = ({ label }: RequestEvent, verb: string): string | undefined =>
    new RegExp(`^${verb} (?:\\S+\\.)?\\W?(\\w+)`, 'i').exec(label)?.[1];
  const update = own.findLast((each) => tableOf(each, 'update') !== undefined);
  if (update === undefined || !NO_ROWS.test(update.outcome ?? '')) return false;
  const table = tableOf(update, 'update')!;
  const isInsert = (each: RequestEvent): boolean =>
    tableOf(each, 'insert into') === table && !each.isError && !NO_ROWS.test(each.outcome ?? '');
  const insert = own.findLast(isInsert);
  // An insert that ended long before was committed, so the update had another reason to match nothing.
  const isRecent = update.atMs < (insert?.respondedAtMs ?? -Infinity) + TOGETHER_MS;
  return (effect?.includes(table) ?? true) && isRecent && serviceOf(insert!) !== serviceOf(update);
}

/** Whether two handlers read a number and both stored the same result, so that one of their updates was lost. */
export function hasLostUpdate(history: History, effect: string): boolean {
  const words = effect.match(/\w+/g) ?? [];
  const own = eventsOf(history, 'request').filter(
    ({ label, outcome, isError }) => outcome !== undefined && !isError && label.includes(words[0] ?? effect),
  );
  const setsNumber = new RegExp(`^(update|insert|h?set) .*\\b${words.at(-1)}\\W?(\\s*=\\s*'?-?| )\\d[^…]*$`, 'i');
  const reads = own.filter(({ label }) => /^(select|h?get)/i.test(label));
  const writes = own.filter((each) => !reads.includes(each) && !NO_ROWS.test(each.outcome!));
  return writes.some(({ label, atMs }, at) => {
    const before = writes[at - 1];
    if (before?.label !== label || !setsNumber.test(label)) return false;
    const readsSince = (ms: number) =>
      reads.filter(({ respondedAtMs = 0 }) => respondedAtMs > ms && respondedAtMs <= atMs);
    return readsSince(before.atMs).length === 0 && readsSince(writes[at - 2]?.atMs ?? 0).length > 1;
  });
}

/** The messages that a service got more than once. */
export function redeliveredIdsIn(history: History): Set<string> {
  const earlier = eventsOf(history, 'read').flatMap(({ messages }) => messages.filter(({ isEarlier }) => isEarlier));
  const [old, seen, again] = [new Set(earlier.map(({ id }) => id)), new Set<string>(), new Set<string>()];
  for (const event of eventsOf(history, 'delivered'))
    for (const { id } of event.records)
      if (old.has(id) || seen.size === seen.add(`${serviceOf(event)} ${event.source} ${id}`).size) again.add(id);
  return again;
}
