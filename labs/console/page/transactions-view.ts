/** Transactions that hold up readers of committed records, the oldest first. */
import { element } from '@mqlab/reports/cluster-view/dom.ts';
import type { TransactionView } from '../views.ts';
import { countText, durationText } from './numbers.ts';
import { drawLink } from './parts.ts';
import { Table } from './table.ts';
import type { MakeView } from './view.ts';

export const transactionsView: MakeView = (words) => {
  const { columns } = words;
  const table = new Table<TransactionView>({
    words,
    name: 'transactions',
    keyOf: ({ topic, partition }) => `${topic}-${partition}`,
    empty: words.noTransactions,
    columns: [
      { title: columns.topic, value: ({ topic }) => topic, draw: (cell, { topic }) => drawLink(cell, 'topic', topic) },
      { title: columns.partition, value: ({ partition }) => partition },
      { title: columns.since, value: ({ seconds }) => seconds, text: ({ seconds }) => durationText(seconds, words) },
      {
        title: columns.waiting,
        value: ({ records }) => records,
        text: ({ records }) => countText(records),
        isWide: true,
      },
      { title: columns.offset, value: ({ lastStableOffset }) => lastStableOffset, isWide: true },
      { title: columns.producer, value: ({ producerId }) => producerId, isWide: true },
      { title: columns.transaction, value: ({ transactionalId }) => transactionalId },
      {
        title: columns.state,
        value: ({ state }) => state,
        text: ({ state, isOrphaned }) => state ?? (isOrphaned ? words.unknownToCoordinator : '–'),
      },
    ],
  });
  return {
    element: element('section', {}, element('h1', {}, words.views.transactions), table.element),
    path: '/api/transactions',
    show: (rows) => table.update(rows as TransactionView[]),
  };
};
