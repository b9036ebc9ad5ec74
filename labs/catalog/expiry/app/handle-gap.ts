/**
 * With auto.offset.reset=none, an offset outside the log is an error that the application handles.
 *
 * Before it seeks past a gap, it raises an alert and backfills exactly that gap from the source.
 */

import { ClientError } from '@mqlab/core/client/client-error.ts';
import { Exit, must } from '../../../kit/application/members.ts';
import type { ConsumerDriver, PolledRecord } from '../../../kit/drivers/driver.ts';
import { type Application, at, POLL_MS } from './application.ts';

// #excerpt handle-gap
export async function consumeAndRefill(application: Application): Promise<never> {
  const { consumer, ledger } = application;
  for (;;) {
    const records = await pollOrGap(consumer);
    if (records === 'gap') {
      await closeGap(application);
      continue;
    }
    for (const record of records) await ledger.save(record);
    const last = records.at(-1);
    if (last !== undefined) must(await consumer.commit([at(last.offset + 1)]));
  }
}

async function pollOrGap(consumer: ConsumerDriver): Promise<readonly PolledRecord[] | 'gap'> {
  try {
    return await consumer.poll(POLL_MS);
  } catch (error) {
    if (error instanceof ClientError && error.kind === 'OFFSET_OUT_OF_RANGE') return 'gap';
    throw error;
  }
}

async function closeGap({ consumer, bounds, source, ledger, alarm }: Application): Promise<void> {
  const { committed, start, end } = await bounds();
  // The log was truncated or the topic was re-created. Retention does not cause this.
  if (committed > end) throw new Exit('the committed offset is beyond the log end offset');
  if (start > committed) {
    alarm(committed, start);
    for (const row of await source.between(committed, start)) await ledger.save(row);
    must(await consumer.commit([at(start)]));
  }
  await consumer.seek(at(Math.max(start, committed)));
}
// #end

/** Without a source to backfill from, it alerts and resumes at the log start offset. */
// #excerpt tell-gap
export async function consumeAndTell(application: Application): Promise<never> {
  const nothing = { between: async () => [], since: async () => [] };
  return consumeAndRefill({ ...application, source: nothing });
}
// #end
