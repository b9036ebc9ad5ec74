/**
 * A node dies under load: messages go out at a steady pace, whoever leads is killed, comes back after a while, and in the end everything is read.
 *
 * Invariant: the same for every system. What counts is what the writer was told: a message is confirmed or it is not, and what was confirmed is looked for by its
 * own number, never by count.
 */
import { type Clock, sleep } from '@mqlab/core/ports/clock.ts';

/** A cluster of three with one replicated queue or partition, and a client that goes on by itself as clients do. */
export interface Cluster {
  readonly clock: Clock;
  /** Resolves when it is confirmed, whatever the client had to do for it; rejects when the client gives it up. */
  send(value: string): Promise<void>;
  killLeader(): Promise<void>;
  startAgain(): Promise<void>;
  /** Everything that can be read now, by a client that has read nothing yet. */
  readAll(): Promise<readonly string[]>;
}

export const TIMES = { gapMs: 20, beforeMs: 3_000, downMs: 20_000, afterMs: 10_000 } as const;
/** Every client retries and reconnects at this fixed interval, so its backoff adds little to the measured outage. */
export const RETRY_MS = 50;
const BUCKET_MS = 1_000;

export interface Outage {
  /** The longest interval after the kill in which no message was both acknowledged and stored. */
  readonly unavailableMs: number;
  readonly confirmed: number;
  readonly lost: number;
  readonly twice: number;
  /** Confirmations in each second. */
  readonly perSecond: readonly number[];
}

export async function loseANode(cluster: Cluster): Promise<Outage> {
  const { clock } = cluster;
  const began = clock.monotonic();
  const confirmed = new Map<string, number>();
  const sends: Promise<void>[] = [];
  let isOver = false;
  const load = (async () => {
    for (let at = 0; !isOver; at++) {
      const value = `${at}`;
      const sent = cluster.send(value).then(
        () => void confirmed.set(value, clock.monotonic() - began),
        () => {},
      );
      sends.push(sent);
      // By the clock, not by the last answer: nobody in front of a shop waits for the queue.
      await sleep(clock, Math.max(0, began + (at + 1) * TIMES.gapMs - clock.monotonic()));
    }
  })();
  await sleep(clock, TIMES.beforeMs);
  const killedAt = clock.monotonic() - began;
  await cluster.killLeader();
  await sleep(clock, TIMES.downMs);
  await cluster.startAgain();
  await sleep(clock, TIMES.afterMs);
  isOver = true;
  const endedAt = clock.monotonic() - began;
  await load;
  await Promise.all(sends);

  const times = [...confirmed.values()].sort((a, b) => a - b);
  const counts = new Map<string, number>();
  for (const value of await cluster.readAll()) counts.set(value, (counts.get(value) ?? 0) + 1);
  // An acknowledgement of a lost message does not end the outage. An outage that never ends lasts until the end.
  const stored = [...confirmed].filter(([value, time]) => time > killedAt && counts.has(value)).map(([, time]) => time);
  const since = [killedAt, ...stored, endedAt].sort((a, b) => a - b);
  const gaps = since.slice(1).map((time, at) => time - since[at]!);
  const perSecond = Array.from({ length: Math.floor((times.at(-1) ?? 0) / BUCKET_MS) + 1 }, () => 0);
  for (const time of times) perSecond[Math.floor(time / BUCKET_MS)]!++;
  return {
    unavailableMs: Math.round(Math.max(...gaps)),
    confirmed: confirmed.size,
    lost: [...confirmed.keys()].filter((value) => !counts.has(value)).length,
    twice: [...counts.values()].filter((count) => count > 1).length,
    perSecond,
  };
}
