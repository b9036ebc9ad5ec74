/**
 * A relay with one transaction per record. It prevents duplicates only if the transaction also stores the outbox
 * position.
 *
 * The producer is opened first, which fences the previous instance and completes its transaction. Only then is the
 * stored position final.
 */
import { must } from '../../../kit/application/members.ts';
import { type Application, TOPIC } from './application.ts';

// #excerpt blind
export async function blindTransactions({ outbox, transactional }: Application): Promise<void> {
  for (const record of outbox.unmarked()) {
    must(await transactional.begin());
    must(await transactional.send(record));
    must(await transactional.commit());
    await outbox.mark(record);
  }
}
// #end

// #excerpt position
export async function relayWithPosition({ outbox, transactional, group, storedPosition }: Application): Promise<void> {
  const done = await storedPosition();
  for (const [at, record] of outbox.all.entries()) {
    if (at < done) continue;
    const position = { topic: TOPIC, partition: 0, offset: at + 1 };
    must(await transactional.begin());
    must(await transactional.send(record));
    must(await transactional.sendOffsets([position], group, { groupOnly: true }));
    must(await transactional.commit());
  }
}
// #end
