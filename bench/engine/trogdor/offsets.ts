/**
 * Reads the progress of the agents' clients from the cluster. Trogdor reports only totals, which include the time that
 * a task takes to start and to stop. With `acks=all`, the high watermark counts the acknowledged records.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { AdminCalls } from '@mqlab/core/client/admin/admin-calls.ts';
import { listGroupOffsetsEach } from '@mqlab/core/client/admin/group-positions.ts';
import { listOffsetsEach, type OffsetQuery } from '@mqlab/core/client/admin/log-ends.ts';
import { partValue } from '@mqlab/core/client/admin/parts.ts';
import { securedPorts } from '@mqlab/core/client/client-security.ts';
import { keyOf } from '@mqlab/core/client/consumer/topic-partition.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { sum } from '@mqlab/core/support/lists.ts';
import { CLIENT_ID, type Target } from '../generator.ts';
import type { Partition } from './layout.ts';
import type { Sample } from './measurement.ts';
import { CLIENT_TIMEOUT_MS, COMMIT_INTERVAL_MS } from './specs.ts';

export interface Assignment {
  readonly groupId: string;
  readonly partitions: readonly Partition[];
}

/** Trogdor's consumer commits only between polls, which take up to 50 ms. */
const COMMIT_DELAY_MS = COMMIT_INTERVAL_MS + 50;

/** Its methods reject with a ClientError if the cluster does not respond in time. */
export class Offsets {
  readonly #calls: AdminCalls;
  readonly #queries: readonly OffsetQuery[];

  constructor({ bootstrap, security, topics }: Target) {
    this.#calls = new AdminCalls(securedPorts(realPorts(), security), {
      'bootstrap.servers': bootstrap,
      'client.id': CLIENT_ID,
      'default.api.timeout.ms': CLIENT_TIMEOUT_MS,
      'request.timeout.ms': CLIENT_TIMEOUT_MS,
    });
    this.#queries = topics.flatMap(({ topic, partitions }) =>
      Array.from({ length: partitions }, (_, partition) => ({ topic, partition, at: 'latest' as const })),
    );
  }

  /** The number of records in all topics. */
  async written(): Promise<number> {
    return sum([...(await this.#highWatermarks()).values()]);
  }

  /** A consumer commits its position as soon as it has one, also before its first record. */
  async notCommitted<Each extends Assignment>(assignments: readonly Each[]): Promise<Each[]> {
    const committed = await this.#committed(assignments);
    return assignments.filter(({ groupId, partitions }) => partitions.some((each) => committed(groupId, each) < 0));
  }

  async sample(assignments: readonly Assignment[]): Promise<Sample> {
    const ends = await this.#highWatermarks();
    const atMs = performance.now();
    // Without this wait, records that were received but not yet committed would count as lag.
    if (assignments.length > 0) await sleep(COMMIT_DELAY_MS);
    const committed = await this.#committed(assignments);
    let [consumed, lag] = [0, 0];
    for (const { groupId, partitions } of assignments) {
      for (const partition of partitions) {
        const end = ends.get(keyOf(partition))!;
        const position = Math.min(end, committed(groupId, partition));
        consumed += position;
        lag += end - position;
      }
    }
    return { atMs, written: sum([...ends.values()]), consumed, lag };
  }

  close(): void {
    this.#calls.close();
  }

  async #highWatermarks(): Promise<Map<string, number>> {
    const results = await listOffsetsEach(this.#calls, this.#queries, { waitForLeader: true });
    return new Map([...results.keys()].map((key) => [key, partValue(results, key).offset]));
  }

  /** The returned function gives -1 if the group has not committed an offset. */
  async #committed(assignments: readonly Assignment[]): Promise<(groupId: string, partition: Partition) => number> {
    const groupIds = assignments.map(({ groupId }) => groupId);
    const results = await listGroupOffsetsEach(this.#calls, groupIds, {});
    return (groupId, partition) => partValue(results, groupId).get(keyOf(partition))?.offset ?? -1;
  }
}
