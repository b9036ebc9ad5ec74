/** A message that fails is put aside, and with it all later ones of its key: the others go on, and nobody overtakes. */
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

/** Only the first of a key is tried. It leaves the table when it is done, so the key is free when its last one is. */
// #excerpt again
export async function tryAgain({ work, parked, wait }: Pick<Application, 'work' | 'parked' | 'wait'>): Promise<never> {
  for (;;) {
    for (const message of await parked.oldest()) {
      try {
        await work(message);
        await parked.remove(message);
      } catch {
        // It stays where it is, and so does its key.
      }
    }
    await wait(AGAIN_MS);
  }
}
// #end
