/** All groups with their lag and its trend. */
import type { GroupRow } from '../views.ts';
import { speedText } from './numbers.ts';
import { lagColumn, linkColumn, type PageProps, Sparkline, trendColumn } from './parts.tsx';
import { type Column, Table } from './table.tsx';
import { useWords } from './words.ts';

export function GroupsPage({ data }: PageProps<GroupRow[]>) {
  const words = useWords();
  const titles = words.columns;
  const columns: Column<GroupRow>[] = [
    linkColumn(words, 'group', (row) => row.group),
    lagColumn(words),
    {
      title: titles.recentLag,
      value: (row) => row.growth,
      render: (row) => <Sparkline values={row.curve} />,
      isWide: true,
    },
    trendColumn(words),
    { title: titles.consumeRate, value: (row) => row.consumed, format: (rate) => speedText(rate, words), isWide: true },
    { title: titles.members, value: (row) => row.members, isWide: true },
    { title: titles.type, value: (row) => row.type, isWide: true },
    { title: titles.state, value: (row) => row.state, isWide: true },
    { title: titles.topic, value: (row) => row.topics.join(' '), isWide: true },
  ];
  return (
    <>
      <h1>{words.views.groups}</h1>
      <Table name="groups" rows={data} columns={columns} keyOf={(row) => row.group} sortedBy={1} />
    </>
  );
}
