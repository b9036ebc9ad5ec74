/** Parks a failing message and all later ones with its key. Other keys continue, and per-key order holds. */
import { nextOffset } from '../../../kit/application/next-offsets.ts';
import { type Application, POLL_MS } from './application.ts';

const AGAIN_MS = 250;

export async function park({ consumer, work, parked }: Application): Promise<never> {
  for (;;) {
    // #excerpt park
    for (const message of await consumer.poll(POLL_MS)) {
      try {
        if (await parked.has(message.key)) await parked.add(message);
        else await work(message);
      } catch {
        await parked.add(message);
      }
      await consumer.commit([nextOffset(message)]);
    }
    // #end
  }
}

/** Retry only the oldest message of each key. The key is released when its last parked message succeeds. */
// #excerpt again
export async function tryAgain({ work, parked, wait }: Pick<Application, 'work' | 'parked' | 'wait'>): Promise<never> {
  for (;;) {
    for (const message of await parked.oldest()) {
      try {
        await work(message);
        await parked.remove(message);
      } catch {
        // The message stays parked, and so does its key.
      }
    }
    await wait(AGAIN_MS);
  }
}
// #end
