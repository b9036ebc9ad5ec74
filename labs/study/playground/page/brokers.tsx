/** The cluster in the diagram. The logs of all replicas show the same offsets, so a lagging replica is easy to see. */
import { Chip, flag } from '@mqlab/reports/cluster-view/cluster.tsx';
import { shortValue } from '@mqlab/reports/cluster-view/short.ts';
import type { NodeSnapshot, PartitionSnapshot, ReplicaSnapshot } from '@mqlab/reports/cluster-view/snapshot.ts';
import type { PlaySnapshot } from '../snapshot.ts';
import { FaultButtons } from './controls.tsx';
import { useDiagramWords } from './diagram-words.ts';
import { MetricAlerts } from './metric-list.tsx';

/** `slots` is the number of offsets that fit in a row. */
type Props = { snapshot: PlaySnapshot; slots: number };

function Replica({
  snapshot,
  slots,
  partition,
  replica,
}: Props & { partition: PartitionSnapshot; replica: ReplicaSnapshot }) {
  const words = useDiagramWords();
  const { node, isInSync, isStaleLeader, logEndOffset, highWatermark } = replica;
  const role = partition.leader === node ? 'leader' : isStaleLeader ? 'stale' : 'follower';
  // The last slot stays free for the next record.
  const start = Math.max(0, ...partition.replicas.map((each) => (each.logEndOffset ?? 0) + 1 - slots));
  const records = (replica.records ?? []).filter(({ offset }) => offset >= start);
  const committed = snapshot.groups[0]!.offsets[partition.partition]?.committed ?? null;
  const marker = (name: string, offset: number | null, title: string) =>
    offset !== null &&
    offset >= start &&
    offset <= start + slots && <b class={name} title={title} style={{ '--at': offset - start }} />;
  const label = words.log(partition.partition, records.map(({ value }) => shortValue(value)).join(' '));
  return (
    <div class="replica" data-partition={partition.partition} data-role={role}>
      <div class="status">
        <b>
          {snapshot.partitions.length > 1 && `P${partition.partition} `}
          {words.roles[role]}
        </b>
        <span data-out={flag(!isInSync)}>{isInSync ? words.inIsr : words.outOfIsr}</span>
      </div>
      <div class="cells" role="img" aria-label={label} style={{ '--slots': slots }}>
        {Array.from({ length: slots }, (_, slot) => {
          const offset = start + slot;
          const record = records.find((each) => each.offset === offset);
          return (
            <span key={offset}>
              {record === undefined ? (
                <i class="slot" />
              ) : (
                <Chip
                  key={record.value}
                  record={record}
                  harmed={snapshot.harmed}
                  isPending={offset >= (highWatermark ?? 0)}
                />
              )}
              <small>{offset}</small>
            </span>
          );
        })}
        {marker('watermark', highWatermark, words.highWatermark)}
        {role === 'leader' && marker('committed', committed, words.committedOffset)}
      </div>
      <div class="offsets">
        <span title={words.logEndOffset}>
          LEO <b>{logEndOffset}</b>
        </span>
        <span title={words.highWatermark}>
          HW <b>{highWatermark}</b>
        </span>
      </div>
    </div>
  );
}

function Node({ node, ...props }: Props & { node: NodeSnapshot }) {
  const words = useDiagramWords();
  const { partitions } = props.snapshot;
  const name = node.isBroker ? words.broker(node.id) : words.controller;
  const states = [words.processStates[node.state], node.isDiskFull && words.diskFull].filter(Boolean).join(' · ');
  return (
    <section
      class={node.isBroker ? 'box broker' : 'box controller'}
      aria-label={name}
      data-box={node.id}
      data-state={node.state}
      data-leads={flag(partitions.some(({ leader }) => leader === node.id))}
    >
      <div class="title">
        <h3>{name}</h3>
        {states !== '' ? <span class="fault">{states}</span> : !node.isBroker && <span>{words.controllerRole}</span>}
        <FaultButtons who={String(node.id)} name={name} state={node.state} node={node} />
      </div>
      {partitions.flatMap((partition) =>
        partition.replicas
          .filter((replica) => replica.node === node.id)
          .map((replica) => <Replica key={partition.partition} {...props} partition={partition} replica={replica} />),
      )}
    </section>
  );
}

export function Brokers(props: Props) {
  const words = useDiagramWords();
  const { nodes, partitions, settings } = props.snapshot;
  return (
    <div class="brokers">
      <ul class="partitions">
        {partitions.map(({ topic, partition, leader, leaderEpoch, replicas }) => {
          const isr = replicas.filter(({ isInSync }) => isInSync).map(({ node }) => node);
          return (
            <li key={partition}>
              <b>
                {topic}-{partition}
              </b>
              <span data-alert={flag(leader === null)}>{leader === null ? words.noLeader : `leader ${leader}`}</span>
              <span>epoch {leaderEpoch}</span>
              <span data-alert={flag(isr.length < replicas.length)}>ISR [{isr.join(', ')}]</span>
              <span>{`${words.minIsr} ${settings.minInSync}`}</span>
            </li>
          );
        })}
      </ul>
      {nodes.map((node) => (
        <Node key={node.id} node={node} {...props} />
      ))}
      <MetricAlerts metrics={props.snapshot.metrics} />
    </div>
  );
}
