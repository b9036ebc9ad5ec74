/**
 * Sends at a steady rate, kills and later restarts the leader, and then reads everything.
 *
 * Invariant: the procedure is the same for every system. Each acknowledged message is checked by its number, never by
 * count.
 */
import { type Clock, sleep } from '@mqlab/core/ports/clock.ts';

/** Three nodes with one replicated queue or partition, and a client that recovers automatically. */
export interface Cluster {
  readonly clock: Clock;
  /** Resolves on acknowledgement, after any retries. Rejects if the client gives up. */
  send(value: string): Promise<void>;
  killLeader(): Promise<void>;
  startAgain(): Promise<void>;
  /** Reads all messages with a new client. */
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
  /** Acknowledgements in each second. */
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
      // Open-loop load: sends follow the clock and do not wait for responses.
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
