/** Shows the brokers of a cluster with their replicas. Equal offsets are aligned, so a lagging replica is easy to see. */
import { vocabularyOf } from '../language/vocabulary.ts';
import { wordsHook } from './language-context.ts';
import { shortValue } from './short.ts';
import type {
  ClusterSnapshot,
  Harmed,
  KeyValue,
  NodeSnapshot,
  PartitionSnapshot,
  ReplicaSnapshot,
} from './snapshot.ts';

/** The number of offsets shown. The window ends at the end of the longest replica. */
const SLOTS = 12;
const TINTS = 6;

const useWords = wordsHook(vocabularyOf);

/** The value of a `data-` attribute that style sheets test for presence. */
export const flag = (isSet: boolean): '' | undefined => (isSet ? '' : undefined);

/** Records with the same key have the same color everywhere. */
function tintOf(key: string): string {
  let hash = 0;
  for (const character of key) hash = (hash * 17 + character.codePointAt(0)!) >>> 0;
  return `tint-${hash % TINTS}`;
}

/** A record as a small square. `isPending` means that it is above the high watermark. */
export function Chip({ record, harmed, isPending }: { record: KeyValue; harmed: Harmed; isPending?: boolean }) {
  const words = useWords();
  const { key, value } = record;
  const harms = Object.hasOwn(harmed, value) ? harmed[value]! : [];
  const classes = ['chip', key !== null && tintOf(key), isPending && 'early', harms.length > 0 && 'harmed'];
  const title = [
    words.recordValue(value),
    key,
    isPending && words.aboveHighWatermark,
    ...harms.map((harm) => words.harms[harm]),
  ];
  return (
    <i class={classes.filter(Boolean).join(' ')} title={title.filter(Boolean).join(' · ')} data-value={value}>
      {shortValue(value)}
    </i>
  );
}

export function Chips({ records, harmed = {} }: { records: readonly KeyValue[]; harmed?: Harmed }) {
  // Duplicates have the same value, so the key includes the occurrence.
  const seen = new Map<string, number>();
  const keyOf = ({ value }: KeyValue): string => `${value} ${seen.set(value, (seen.get(value) ?? 0) + 1).get(value)}`;
  return (
    <div class="chips">
      {records.map((record) => (
        <Chip key={keyOf(record)} record={record} harmed={harmed} />
      ))}
    </div>
  );
}

function Log({
  partition,
  replica,
  name,
  harmed,
}: {
  partition: PartitionSnapshot;
  replica: ReplicaSnapshot;
  name: string;
  harmed: Harmed;
}) {
  const words = useWords();
  const end = Math.max(0, ...partition.replicas.map(({ logEndOffset }) => logEndOffset ?? 0));
  const start = Math.max(0, end - SLOTS);
  const records = (replica.records ?? []).filter(({ offset }) => offset >= start);
  const slots = Array.from({ length: SLOTS }, (_, slot) => {
    const offset = start + slot;
    const record = records.find((each) => each.offset === offset);
    if (record === undefined) return <i key={offset} class="slot" />;
    const isPending = offset >= (replica.highWatermark ?? 0);
    return <Chip key={`${offset} ${record.value}`} record={record} harmed={harmed} isPending={isPending} />;
  });
  const label = words.log(partition.partition, records.map(({ value }) => shortValue(value)).join(' '));
  return (
    <div class="log" data-partition={partition.partition} data-leads={flag(partition.leader === replica.node)}>
      {name !== '' && (
        <span class="number" title={words.partition(partition.partition)}>
          {name}
        </span>
      )}
      <div class="squares" role="img" aria-label={label}>
        {slots}
      </div>
    </div>
  );
}

type ClusterProps = {
  cluster: ClusterSnapshot;
  harmed?: Harmed;
};

function NodeCard({ node, cluster: { partitions }, harmed = {} }: ClusterProps & { node: NodeSnapshot }) {
  const words = useWords();
  const name = node.isBroker ? words.broker(node.id) : words.controller;
  const led = partitions.filter(({ leader }) => leader === node.id).map(({ partition }) => partition);
  const logs = partitions.flatMap((partition) =>
    partition.replicas.filter((replica) => replica.node === node.id).map((replica) => ({ partition, replica })),
  );
  const isOneTopic = partitions.every(({ topic }) => topic === partitions[0]!.topic);
  const nameOf = ({ topic, partition }: PartitionSnapshot): string =>
    partitions.length === 1 ? '' : isOneTopic ? String(partition) : `${topic}-${partition}`;
  const role = led.length === 0 ? '' : isOneTopic && partitions.length > 1 ? words.leaderOf(led) : words.leader;
  const isOutOfIsr = logs.some(({ replica }) => !replica.isInSync);
  const states = [words.processStates[node.state], node.isDiskFull && words.diskFull, isOutOfIsr && words.outOfIsr];
  const isDown = node.state === 'down' || node.state === 'off';
  return (
    <section
      class={node.isBroker ? 'node' : 'node controller'}
      aria-label={name}
      data-node={node.id}
      data-state={node.state}
      data-leads={flag(led.length > 0 && !isDown)}
    >
      <div class="head">
        <h3>{name}</h3>
        <span class="role">{node.isBroker ? role : words.controllerRole}</span>
        <span class="state">{states.filter(Boolean).join(' · ')}</span>
      </div>
      <div class="logs">
        {logs.map((log) => (
          <Log
            key={`${log.partition.topic}-${log.partition.partition}`}
            {...log}
            name={nameOf(log.partition)}
            harmed={harmed}
          />
        ))}
      </div>
    </section>
  );
}

export function ClusterView(props: ClusterProps) {
  return (
    <div class="nodes">
      {props.cluster.nodes.map((node) => (
        <NodeCard key={node.id} node={node} {...props} />
      ))}
    </div>
  );
}
