/** The consumer patterns of this lab: their code, where their effect is stored, and which clients they open. */

import type { Application } from './app/application.ts';
import { offsetApart, offsetEqual, offsetInDatabase, offsetOverwritten } from './app/database.ts';
import { commitFirst, copy, processFirst } from './app/one-system.ts';
import { transaction, transactionApart, transactionWithMail } from './app/transaction.ts';

export type EffectPlace = 'mailbox' | 'topic' | 'database';

export interface Way {
  readonly title: string;
  readonly effect: EffectPlace;
  readonly opens: readonly ('producer' | 'transactional')[];
  readonly main: (application: Application) => Promise<void>;
}

export const WAYS = {
  'commit-first': { title: 'commit, then process', effect: 'mailbox', opens: [], main: commitFirst },
  'process-first': { title: 'process, then commit', effect: 'mailbox', opens: [], main: processFirst },
  copy: { title: 'write a record, then commit', effect: 'topic', opens: ['producer'], main: copy },
  'transaction-apart': {
    title: 'transaction without the offsets',
    effect: 'topic',
    opens: ['transactional'],
    main: transactionApart,
  },
  transaction: {
    title: 'transaction with the offsets',
    effect: 'topic',
    opens: ['transactional'],
    main: transaction,
  },
  'transaction-mail': {
    title: 'transaction with an e-mail',
    effect: 'mailbox',
    opens: ['transactional'],
    main: transactionWithMail,
  },
  'offset-apart': {
    title: 'database: result, then offset',
    effect: 'database',
    opens: [],
    main: offsetApart,
  },
  'offset-overwritten': {
    title: 'database: one tx, offset unchecked',
    effect: 'database',
    opens: [],
    main: offsetOverwritten,
  },
  'offset-equal': {
    title: 'database: one tx, offset must be equal',
    effect: 'database',
    opens: [],
    main: offsetEqual,
  },
  'offset-in-database': {
    title: 'database: one tx, offset checked',
    effect: 'database',
    opens: [],
    main: offsetInDatabase,
  },
} as const satisfies Readonly<Record<string, Way>>;

export type WayName = keyof typeof WAYS;
