/** All topics with their consumer groups and lag. */
import type { TopicRow } from '../views.ts';
import { ChangeButton } from './change-dialog.tsx';
import { countText, sizeText, speedText } from './numbers.ts';
import { Link, lagText, linkColumn, type PageProps, stateColumn } from './parts.tsx';
import { type Column, Table } from './table.tsx';
import { useWords, type Words } from './words.ts';

const GROUPS_SHOWN = 2;

function groupsCell({ groups }: TopicRow, words: Words) {
  return (
    <span title={groups.map((row) => `${row.group} ${lagText(row, words)}`).join('\n')}>
      {groups
        .slice(0, GROUPS_SHOWN)
        .map((row) => [
          <Link key={row.group} view="group" name={row.group} />,
          row.lag === 0 ? ' ' : ` ${lagText(row, words)} `,
        ])}
      {groups.length > GROUPS_SHOWN && `+${groups.length - GROUPS_SHOWN}`}
    </span>
  );
}

export function TopicsPage({ data }: PageProps<TopicRow[]>) {
  const words = useWords();
  const titles = words.columns;
  const columns: Column<TopicRow>[] = [
    linkColumn(words, 'topic', (row) => row.name),
    stateColumn(words),
    { title: titles.partitions, value: (row) => row.partitions, isWide: true },
    { title: titles.replicas, value: (row) => row.replicas, isWide: true },
    {
      title: titles.lag,
      value: (row) => row.lag,
      render: (row) => (row.groups.length === 0 ? countText(null) : lagText(row, words)),
    },
    {
      title: titles.groups,
      value: (row) => row.groups.map(({ group }) => group).join(' '),
      render: (row) => groupsCell(row, words),
      isWide: true,
    },
    { title: titles.produceRate, value: (row) => row.perSecond, format: (rate) => speedText(rate, words) },
    { title: titles.offsetSpan, value: (row) => row.records, format: countText, isWide: true },
    { title: titles.size, value: (row) => row.bytes, format: sizeText, isWide: true },
  ];
  return (
    <>
      <h1>{words.views.topics}</h1>
      <ChangeButton kind="create-topic" subject="" />
      <Table name="topics" rows={data} columns={columns} keyOf={(row) => row.name} sortedBy={4} />
    </>
  );
}
