/**
 * Explains what a session is waiting for. It follows an order's path and reports the first obstacle.
 *
 * Invariant: while an order is pending, there is a wait. A wait with a `remedy` lasts until the reader acts. Any other
 * wait ends when a timeout expires or a response arrives.
 */
import type { PartitionSnapshot, ProcessState } from '@mqlab/reports/cluster-view/snapshot.ts';
import { BROKE } from './database.ts';
import { BROKERS, CONSUMERS, CONTROLLER, PRODUCER } from './plan.ts';
import type { PlaySnapshot, Remedy, Wait } from './snapshot.ts';

type State = Pick<PlaySnapshot, 'nodes' | 'partitions' | 'producer' | 'consumers' | 'settings'> & {
  /** The orders whose outcome is still open, oldest first. */
  readonly pending: readonly string[];
};

type Recovery = Extract<Remedy, { who: string }>;

/** Longer than any timeout of the brokers and the clients in a session. */
const STALLED_MS = 5000;
const REMEDIES = { down: 'start', off: 'start', paused: 'resume', cut: 'join' } as const;

/** The command that brings a process back, if it needs one. */
function remedyFor(who: string | number, state: ProcessState, isDiskFull = false): Recovery | undefined {
  if (state === 'up' || state === 'starting') return undefined;
  return { do: isDiskFull && state === 'down' ? 'free-disk' : REMEDIES[state], who: String(who) };
}

function nodeRemedy({ nodes }: State, ids: readonly number[]): Recovery | undefined {
  return ids
    .map((id) => nodes.find((node) => node.id === id)!)
    .map(({ id, state, isDiskFull }) => remedyFor(id, state, isDiskFull))
    .find((remedy) => remedy !== undefined);
}

const isHealthy = (state: State, id: number): boolean => nodeRemedy(state, [id]) === undefined;

const isrOf = ({ replicas }: PartitionSnapshot): number[] =>
  replicas.filter(({ isInSync }) => isInSync).map(({ node }) => node);

/** Leader elections and ISR changes need the controller. */
function viaController(state: State, wait: Wait): Wait {
  const remedy = nodeRemedy(state, [CONTROLLER]);
  return remedy === undefined ? wait : { kind: 'controller', remedy };
}

function leaderWait(state: State, each: PartitionSnapshot): Wait | undefined {
  const { partition, leader } = each;
  if (leader !== null && isHealthy(state, leader)) return undefined;
  const isr = isrOf(each);
  const candidates = state.settings.unclean ? BROKERS : isr;
  if (candidates.some((id) => isHealthy(state, id))) return viaController(state, { kind: 'election', partition });
  return viaController(state, { kind: 'offline', partition, remedy: nodeRemedy(state, [...isr, ...BROKERS])! });
}

function isrWait(state: State, each: PartitionSnapshot): Wait | undefined {
  const { partition } = each;
  const isr = isrOf(each);
  const lagging = isr.find((id) => !isHealthy(state, id));
  if (lagging !== undefined) return viaController(state, { kind: 'isr-shrink', partition, who: lagging });
  const joining = BROKERS.find((id) => !isr.includes(id) && isHealthy(state, id));
  if (joining !== undefined) return viaController(state, { kind: 'catch-up', partition, who: joining });
  if (isr.length >= state.settings.minInSync || state.pending.length === 0) return undefined;
  return { kind: 'min-isr', partition, remedy: nodeRemedy(state, BROKERS)! };
}

function producerWait({ producer, partitions }: State): Wait | undefined {
  const values = producer.waiting.map(({ value }) => value);
  if (values.length === 0) return undefined;
  if (producer.state === 'paused') return { kind: 'stopped', who: PRODUCER, remedy: { do: 'resume', who: PRODUCER } };
  if (producer.state === 'cut') return { kind: 'delivery-timeout', values };
  const former = producer.targets.find(({ partition, node }) => partitions[partition]!.leader !== node);
  return former === undefined ? undefined : { kind: 'request-timeout', who: former.node };
}

function groupWait(state: State, { partition, leader, replicas }: PartitionSnapshot): Wait | undefined {
  const { consumers, pending, settings } = state;
  const log = replicas.find(({ node }) => node === leader);
  const offsetOf = new Map(log?.records?.map(({ value, offset }) => [value, offset]));
  // A snapshot has only the newest records, so an order that no log shows may be in any partition.
  const isShown = (value: string): boolean =>
    state.partitions.some((each) => each.replicas.some(({ records }) => records?.some((one) => one.value === value)));
  const isUnsent = (value: string): boolean => state.producer.waiting.some((each) => each.value === value);
  if (!pending.some((value) => !isUnsent(value) && (offsetOf.has(value) || !isShown(value)))) return undefined;

  const live = consumers.filter((consumer) => consumer.state === 'up');
  if (live.length === 0) {
    const { name, state: now } = consumers[0] ?? { name: CONSUMERS[0], state: 'down' };
    return { kind: 'no-consumer', remedy: remedyFor(name, now)! };
  }
  const owner = live.find((consumer) => consumer.partitions.includes(partition));
  if (owner === undefined) return { kind: 'rebalance', partition };
  const [first] = owner.inHand;
  if (first?.key === BROKE) {
    const wait = { who: owner.name, values: [first.value] };
    if (settings.failing === 'aside') return { kind: 'backoff', ...wait };
    return { kind: 'poison', ...wait, remedy: { do: 'set', name: 'failing', value: 'aside' } };
  }
  const source = owner.sources.find((each) => each.partition === partition)?.node;
  const remedy = source === undefined || source === leader ? undefined : nodeRemedy(state, [source]);
  return remedy === undefined ? undefined : { kind: 'stale-leader', who: owner.name, node: source!, remedy };
}

/** Nothing is in the way, so the oldest order is somewhere on its normal path. */
function orderWait({ pending, producer, consumers }: State): Wait | undefined {
  if (producer.waiting.length > 0) return { kind: 'acknowledgement', values: [producer.waiting[0]!.value] };
  if (pending.length === 0) return undefined;
  const values = pending.slice(0, 1);
  const holder = consumers.find(({ inHand }) => inHand.some(({ value }) => value === values[0]));
  const remedy = holder === undefined ? undefined : remedyFor(holder.name, holder.state);
  if (remedy !== undefined) return { kind: 'stopped', who: holder!.name, remedy };
  return { kind: holder === undefined ? 'fetch' : 'payment', values };
}

/** @param quietMs The simulated time since the last event. */
export function waitOf(state: State, quietMs: number): Wait | null {
  const first = (find: (state: State, partition: PartitionSnapshot) => Wait | undefined): Wait | undefined =>
    state.partitions.map((partition) => find(state, partition)).find((wait) => wait !== undefined);
  const wait = first(leaderWait) ?? producerWait(state) ?? first(isrWait) ?? first(groupWait) ?? orderWait(state);
  if (wait === undefined) return null;
  if (wait.remedy !== undefined || quietMs < STALLED_MS) return wait;
  // Every timeout has expired, so a node that is still unavailable holds something that the wait depends on: the
  // latest metadata, the only eligible replica, or the group's offsets.
  const remedy = nodeRemedy(state, [CONTROLLER, ...BROKERS]);
  return remedy === undefined ? wait : { kind: 'stalled', who: remedy.who, remedy };
}
