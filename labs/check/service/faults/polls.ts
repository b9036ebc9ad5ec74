/** What a backlog shows of a consumer's polls. No request has `max.poll.records`, but commits follow the batches. */
import { isCall } from '../judge/failed-calls.ts';
import { eventsOf, type History } from '../judge/history.ts';
import type { ClientDefaults } from '../rig/broker-facts.ts';
import { MARGIN } from './dose.ts';
import type { Reach, Search } from './profile.ts';

export function clientDefaultsOf({ rig: { settings, conversation } }: Search): ClientDefaults {
  return settings.brokerDefinition.defaultsOf?.([...conversation.traits.clientNames]) ?? {};
}

/** Undefined without a group, and for a client that has none. */
export function pollIntervalMsOf(search: Search): number | undefined {
  const { pollRecords, pollIntervalMs } = clientDefaultsOf(search);
  const announced = search.rig.conversation.traits.pollIntervalMs;
  return pollRecords === undefined || announced === Infinity ? undefined : (pollIntervalMs ?? announced);
}

/** Whether a member lost its partitions after it had received messages. */
export function isRemovedIn(history: History): boolean {
  return removalAt(history) >= 0;
}

function removalAt(history: History): number {
  const first = history.findIndex(({ type }) => type === 'delivered');
  return first < 0 ? -1 : history.findIndex(({ type }, at) => at > first && type === 'rebalanced');
}

/** Call it after a run that has only loaded or slowed the service. */
export function notePolls(search: Search): void {
  const { rig, profile } = search;
  const { reach } = profile;
  const { history } = rig.conversation;
  const intervalMs = pollIntervalMsOf(search);
  const [first] = eventsOf(history, 'delivered');
  if (intervalMs === undefined || first === undefined) return;
  const removal = history[removalAt(history)];
  const endAtMs =
    eventsOf(history, 'fault').find(({ label }) => label === 'exit' || label === 'SIGKILL')?.atMs ?? Infinity;
  const calm = history.filter(({ atMs }) => atMs >= first.atMs && atMs < Math.min(endAtMs, removal?.atMs ?? Infinity));
  // A client starts its timer a little before the records arrive.
  if (removal && removal.atMs < endAtMs && MARGIN * (removal.atMs - first.atMs) > intervalMs)
    reach.latePoll = 'removed';
  // Several services commit each other's messages.
  if (rig.settings.services.length > 1) return;
  const times = [first, ...eventsOf(calm, 'acknowledged')].map(({ atMs }) => atMs);
  const isOutlasted = times.some((atMs, at) => atMs - times[at - 1]! > ((1 + MARGIN) / 2) * intervalMs);
  if (isOutlasted && removal === undefined && profile.commitsPromptly) reach.latePoll ??= 'kept';
  noteBatch(search);
}

export function noteBatch(search: Search): void {
  const { rig, profile } = search;
  const { reach } = profile;
  if (!profile.commitsPromptly || rig.settings.services.length > 1 || clientDefaultsOf(search).renewsInBatch) return;
  const batch = batchIn(rig.conversation.history);
  if (batch && !reach.batch?.isWhole && batch.records >= (reach.batch?.records ?? 0)) reach.batch = batch;
}

/** A batch is whole if the commits that end inside a Fetch response mostly have its size. */
function batchIn(history: History): Reach['batch'] {
  const ends = new Set(
    eventsOf(history, 'delivered').map(({ lane, records }) => `${lane} ${records.at(-1)?.position}`),
  );
  const commits = eventsOf(history, 'acknowledged');
  const inside = commits.filter(({ lane, records }) => !ends.has(`${lane} ${records.at(-1)?.position}`));
  const records = commits.reduce((most, each) => Math.max(most, each.records.length), 0);
  const full = inside.filter((each) => each.records.length === records);
  const isWhole = full.length > 0 && 2 * full.length >= inside.length;
  // A commit for each record hides the batch, and so do commits of any size.
  if (records < 2 || (inside.length > 0 && !isWhole)) return undefined;
  const calls = history.filter(isCall);
  const isSequential = calls.every(
    ({ ids, atMs }, at) => ids.length <= 1 && (at === 0 || calls[at - 1]!.respondedAtMs! <= atMs),
  );
  return { records, isWhole, isSequential };
}
