/**
 * A worker process: it polls one topic, delivers the records concurrently, and then commits.
 *
 * Invariant: all workers have the same concurrency and backoff, so neither explains a difference between two designs.
 */
import { TokenBucket } from '@mqlab/core/broker/quotas/token-bucket.ts';
import { type Life, must } from '../../kit/application/members.ts';
import { nextOffset } from '../../kit/application/next-offsets.ts';
import type { ConsumerDriver } from '../../kit/drivers/driver.ts';
import type { Recorder, StoreAnswer } from '../../kit/history/history.ts';
import type { Mail, Worker } from './app/deliver.ts';
import type { ProviderModel } from './provider-model.ts';

export const BULK_PER_SECOND = 4;
export const CONCURRENCY = 8;
export const POLL_MS = 250;
const BACKOFF_MS = { first: 200, max: 1_000 } as const;

/** What outlives a worker. */
export interface Services {
  readonly recorder: Recorder;
  readonly provider: ProviderModel;
  readonly sentIds: Set<string>;
  readonly bulkBucket: TokenBucket;
}

/** It holds one token, so the campaign has no burst. */
export const newBulkBucket = (): TokenBucket => new TokenBucket({ samples: 1, sampleMs: 1_000 / BULK_PER_SECOND });

export function workerOf(life: Life, { recorder, provider, sentIds, bulkBucket }: Services): Worker {
  const { clock, random } = life.app.ports;
  const note = (text: string, { id }: Mail, answer?: StoreAnswer): void =>
    void recorder.note(life.name, { type: 'store', text, value: id, ...(answer === undefined ? {} : { answer }) });
  return {
    send: provider.connect(life),
    takeBulkToken: () => {
      bulkBucket.take(1, BULK_PER_SECOND, clock.now());
      return life.sleep(bulkBucket.throttleMs(BULK_PER_SECOND, clock.now()));
    },
    backOff: (attempt) => life.sleep(random.float() * Math.min(BACKOFF_MS.first * 2 ** attempt, BACKOFF_MS.max)),
    isExpired: (mail) => {
      const isExpired = clock.now() >= mail.expiresAtMs;
      if (isExpired) note('drop expired mail', mail);
      return isExpired;
    },
    sent: {
      has: async (mail) => {
        note('SELECT FROM sent', mail, sentIds.has(mail.id) ? 'found' : 'none');
        return sentIds.has(mail.id);
      },
      add: async (mail) => {
        sentIds.add(mail.id);
        note('INSERT sent', mail);
      },
    },
  };
}

export async function consume(consumer: ConsumerDriver, deliver: (mail: Mail) => Promise<void>): Promise<never> {
  for (;;) {
    const records = await consumer.poll(POLL_MS);
    if (records.length === 0) continue;
    // The senders share one iterator, so each takes the next record in offset order.
    const waiting = records.values();
    const sender = async (): Promise<void> => {
      for (const { value, headers } of waiting)
        await deliver({ id: value, isBulk: headers?.priority === 'bulk', expiresAtMs: Number(headers?.expires) });
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, sender));
    must(await consumer.commit([nextOffset(records.at(-1)!)]));
  }
}
