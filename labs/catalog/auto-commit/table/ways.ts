/**
 * The rows of the truth table: the consumer patterns of each library, as its manual shows them.
 *
 * All settings are defaults, except a shorter commit interval so that a run sees several commits.
 */
import type { ClientName } from '../../../kit/drivers/driver.ts';
import type { Way } from './way.ts';

export type { WayWorker } from './way.ts';

interface WayRow {
  readonly id: string;
  readonly client: ClientName;
  /** Short enough for a row heading. */
  readonly short: string;
  readonly title: string;
  readonly settings: string;
}

export const WAYS: readonly WayRow[] = [
  {
    id: 'mqlab-finish',
    client: 'mqlab',
    short: 'mqlab: loop',
    title: 'poll loop, batch processed before the next poll and before close',
    settings: 'defaults',
  },
  {
    id: 'mqlab-leave',
    client: 'mqlab',
    short: 'mqlab: loop, early exit',
    title: 'poll loop that exits in mid-batch on shutdown',
    settings: 'defaults',
  },
  {
    id: 'mqlab-queue',
    client: 'mqlab',
    short: 'mqlab: queue',
    title: 'hand-off to a queue',
    settings: 'defaults',
  },
  {
    id: 'mqlab-finished',
    client: 'mqlab',
    short: 'mqlab: processed only',
    title: 'hand-off to a queue, committing only processed records',
    settings: 'enable.auto.commit=false',
  },
  {
    id: 'kafkajs-message',
    client: 'kafkajs',
    short: 'kafkajs: eachMessage',
    title: 'eachMessage',
    settings: 'defaults',
  },
  {
    id: 'kafkajs-threshold',
    client: 'kafkajs',
    short: 'kafkajs: threshold',
    title: 'eachMessage',
    settings: 'autoCommitThreshold=1',
  },
  {
    id: 'kafkajs-interval',
    client: 'kafkajs',
    short: 'kafkajs: interval',
    title: 'eachMessage',
    settings: 'autoCommitInterval',
  },
  {
    id: 'kafkajs-queue',
    client: 'kafkajs',
    short: 'kafkajs: queue',
    title: 'eachMessage with a hand-off to a queue',
    settings: 'defaults',
  },
  {
    id: 'kafkajs-batch',
    client: 'kafkajs',
    short: 'kafkajs: eachBatch',
    title: 'eachBatch that exits when isRunning() is false',
    settings: 'defaults',
  },
  {
    id: 'kafkajs-resolve',
    client: 'kafkajs',
    short: 'kafkajs: resolveOffset',
    title: 'eachBatch with resolveOffset() after each record',
    settings: 'eachBatchAutoResolve=false',
  },
  {
    id: 'platformatic-stream',
    client: 'platformatic',
    short: 'platformatic: stream',
    title: 'for await over the stream',
    settings: 'defaults',
  },
  {
    id: 'platformatic-interval',
    client: 'platformatic',
    short: 'platformatic: interval',
    title: 'for await over the stream',
    settings: 'autocommit=interval',
  },
  {
    id: 'platformatic-commit',
    client: 'platformatic',
    short: 'platformatic: commit()',
    title: 'for await, with message.commit() after processing',
    settings: 'autocommit=false',
  },
];

/** Loads only one library, so that the consumer process starts sooner. */
export async function waysOf(client: ClientName): Promise<Readonly<Record<string, Way>>> {
  switch (client) {
    case 'mqlab':
      return (await import('./own-ways.ts')).ways;
    case 'kafkajs':
      return (await import('./kafkajs-ways.ts')).ways;
    case 'platformatic':
      return (await import('./stream-ways.ts')).ways;
  }
}
