/** Open transactions that block `read_committed` consumers, oldest first. */
import type { TransactionView } from '../views.ts';
import { countText, durationText } from './numbers.ts';
import { linkColumn, type PageProps } from './parts.tsx';
import { type Column, Table } from './table.tsx';
import { useWords } from './words.ts';

export function TransactionsPage({ data }: PageProps<TransactionView[]>) {
  const words = useWords();
  const titles = words.columns;
  const columns: Column<TransactionView>[] = [
    linkColumn(words, 'topic', (row) => row.topic),
    { title: titles.partition, value: (row) => row.partition },
    { title: titles.openFor, value: (row) => row.seconds, format: (seconds) => durationText(seconds, words) },
    { title: titles.blocked, value: (row) => row.records, format: countText, isWide: true },
    { title: titles.lastStable, value: (row) => row.lastStableOffset, isWide: true },
    { title: titles.producer, value: (row) => row.producerId, isWide: true },
    { title: titles.transaction, value: (row) => row.transactionalId },
    {
      title: titles.state,
      value: (row) => row.state,
      render: (row) => row.state ?? (row.isOrphaned ? words.hanging : '–'),
    },
  ];
  return (
    <>
      <h1>{words.views.transactions}</h1>
      <Table
        name="transactions"
        rows={data}
        columns={columns}
        keyOf={(row) => `${row.topic}-${row.partition}`}
        empty={words.noTransactions}
      />
    </>
  );
}
