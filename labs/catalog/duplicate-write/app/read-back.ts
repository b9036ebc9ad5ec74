/**
 * Reads the log instead of trusting its own marks. This is correct only while a single process writes the partition.
 */
import { must } from '../../../kit/application/members.ts';
import type { Application } from './application.ts';

// #excerpt read-back
export async function relayFromLog({ outbox, producer, lastWritten }: Application): Promise<void> {
  const last = await lastWritten();
  const done = outbox.all.findIndex(({ value }) => value === last) + 1;
  for (const record of outbox.all.slice(done)) must(await producer.send(record));
}
// #end
