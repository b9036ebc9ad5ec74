/** One topic: its partitions, groups and configuration. A small topic also shows the newest records of each replica. */
import { ClusterView } from '@mqlab/reports/cluster-view/cluster.tsx';
import type { ClusterSnapshot, RecordSnapshot } from '@mqlab/reports/cluster-view/snapshot.ts';
import { useContext, useRef } from 'preact/hooks';
import type { RecordPage } from '../records/find-records.ts';
import type { OverviewView, PartitionRow, TopicRow, TopicView } from '../views.ts';
import { pathOf, request, usePoll } from './api.ts';
import { ChangeButton } from './change-dialog.tsx';
import { countText, sizeText, speedText } from './numbers.ts';
import {
  addressOf,
  lagColumn,
  linkColumn,
  OverviewContext,
  type PageProps,
  stateColumn,
  trendColumn,
} from './parts.tsx';
import { type Column, Table } from './table.tsx';
import { useWords } from './words.ts';

/** The replicas of larger topics are not drawn. */
const PARTITIONS_DRAWN = 4;
const NODES_DRAWN = 7;
const RECORDS_DRAWN = 12;
const RECORDS_POLL_MS = 3_000;

export function TopicPage({ name, data: topic }: PageProps<TopicView>) {
  const words = useWords();
  const titles = words.columns;
  const leaderBytes = ({ replicas, leader }: PartitionRow) =>
    replicas.find(({ node }) => node === leader)?.bytes ?? null;
  const partitions: Column<PartitionRow>[] = [
    { title: titles.partition, value: (row) => row.partition },
    stateColumn(words),
    { title: titles.leader, value: (row) => row.leader },
    { title: titles.isr, value: replicasText, isWide: true },
    { title: titles.start, value: (row) => row.start, format: countText, isWide: true },
    { title: titles.end, value: (row) => row.end, format: countText },
    { title: titles.size, value: leaderBytes, format: sizeText, isWide: true },
  ];
  const groups: Column<TopicRow['groups'][number]>[] = [
    linkColumn(words, 'group', (row) => row.group),
    lagColumn(words),
    trendColumn(words),
  ];
  const summary = topic && [
    words.labeled(titles.offsetSpan, countText(topic.records)),
    sizeText(topic.bytes),
    speedText(topic.perSecond, words),
    `min.insync.replicas=${topic.minInSync ?? '?'}`,
  ];
  const nodes = new Set(topic?.rows.flatMap(({ replicas }) => replicas.map(({ node }) => node)));
  return (
    <>
      <h1>{name}</h1>
      <p class="note">{summary?.join(' · ')}</p>
      <div>
        <a class="button" href={addressOf('messages', name)}>
          {words.views.messages}
        </a>{' '}
        <ChangeButton kind="send-record" subject={name} />
        <ChangeButton kind="alter-topic" subject={name} />
        <ChangeButton kind="delete-topic" subject={name} />
      </div>
      <h2>{titles.partitions}</h2>
      <Table name={`partitions of ${name}`} rows={topic?.rows} columns={partitions} keyOf={(row) => row.partition} />
      {topic && topic.rows.length <= PARTITIONS_DRAWN && nodes.size <= NODES_DRAWN && <Replicas topic={topic} />}
      <h2>{titles.groups}</h2>
      <Table name={`groups of ${name}`} rows={topic?.groups} columns={groups} keyOf={(row) => row.group} />
      <h2>{words.overrides}</h2>
      {topic?.settings?.length === 0 && <p>{words.noOverrides}</p>}
      <dl class="settings">
        {topic?.settings?.map(({ name, value, isOwn }) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{`${value ?? '…'} (${isOwn ? words.topicConfig : words.brokerConfig})`}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}

function Replicas({ topic }: { topic: TopicView }) {
  const brokers = useContext(OverviewContext)?.brokers ?? [];
  // Records must be combined with offsets that were read before them.
  const latest = useRef({ topic, brokers });
  latest.current = { topic, brokers };
  const load = async (name: string): Promise<ClusterSnapshot> => {
    const { topic } = latest.current;
    const newest = ({ partition }: PartitionRow) =>
      request<RecordPage>(pathOf('/api/records', { topic: name, partition, count: RECORDS_DRAWN })).catch(() => null);
    const pages = await Promise.all(topic.rows.map(newest));
    return snapshotOf(
      topic,
      latest.current.brokers,
      pages.flatMap((page) => page?.records ?? []),
    );
  };
  const { data: cluster } = usePoll(topic.name, load, RECORDS_POLL_MS);
  return (
    <div class="play logs-of">
      <h2>{useWords().newestRecords}</h2>
      {cluster && <ClusterView cluster={cluster} />}
    </div>
  );
}

/** Lists the ISR, then the other replicas in parentheses with their lag. */
function replicasText({ replicas }: PartitionRow): string {
  const sorted = replicas.toSorted((a, b) => Number(b.isInSync) - Number(a.isInSync));
  return sorted
    .map(({ node, isInSync, behind }) => (isInSync ? `${node}` : `(${node}${behind ? ` −${behind}` : ''})`))
    .join(' ');
}

/** Builds the input of `ClusterView`. A follower's log is inferred from the leader's log and the follower's lag. */
function snapshotOf(
  topic: TopicView,
  brokers: OverviewView['brokers'],
  records: RecordPage['records'],
): ClusterSnapshot {
  const ids = [...new Set(topic.rows.flatMap(({ replicas }) => replicas.map(({ node }) => node)))].sort(
    (a, b) => a - b,
  );
  const textOf = (bytes: RecordPage['records'][number]['value']): string => bytes?.text ?? bytes?.base64 ?? '∅';
  const logOf = (partition: number, end: number): RecordSnapshot[] =>
    records
      .filter((record) => record.partition === partition && record.offset < end)
      // A chip shows the trailing digits of the value.
      .map(({ offset, key, value }) => ({
        offset,
        key: key === null ? null : textOf(key),
        value: `${textOf(value)} @${String(offset).slice(-3)}`,
      }))
      .sort((a, b) => a.offset - b.offset);
  return {
    nodes: ids.map((id) => {
      const broker = brokers.find((each) => each.id === id);
      return {
        id,
        isBroker: true,
        isActiveController: broker?.isActiveController ?? false,
        state: broker === undefined || broker.state === 'up' ? 'up' : 'down',
      };
    }),
    partitions: topic.rows.map(({ partition, leader, leaderEpoch, replicas, end: endBefore }) => {
      // The records were read after the offsets.
      const end = records.reduce(
        (last, each) => (each.partition === partition ? Math.max(last, each.offset + 1) : last),
        endBefore ?? 0,
      );
      const logs = replicas.map(({ node, isInSync, behind }) => {
        // The log end offset of an offline broker is unknown.
        const logEndOffset = isInSync ? end : behind === null ? null : end - behind;
        return { node, isInSync, logEndOffset, highWatermark: end, records: logOf(partition, logEndOffset ?? 0) };
      });
      return { topic: topic.name, partition, leader, leaderEpoch, replicas: logs };
    }),
    groups: [],
  };
}
