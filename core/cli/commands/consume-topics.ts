import { Admin } from '../../client/admin/admin.ts';
import type { Consumer } from '../../client/consumer/consumer.ts';
import { keyOf, type TopicPartition } from '../../client/consumer/topic-partition.ts';
import { realPorts } from '../../ports/real/ports.ts';
import { UsageError } from '../../support/usage-error.ts';
import { note } from '../kit/output.ts';

/**
 * Assigns partitions to a consumer without a group: those of one topic or of all matching topics, including partitions
 * that are added later.
 *
 * Invariant: an added partition is read from the beginning, because all its records are newer than this consumer. The
 * assignment changes only between polls.
 */
const REFRESH_MS = 3_000;
const RETRY_MS = 100;
/** Maximum wait for a topic that does not exist yet. */
const ABSENT_MS_MAX = 60_000;
/** Minimum time allowed for connecting, however short `--timeout-ms` is. */
const ANSWER_MS_MIN = 2_000;

export class FollowedTopics {
  readonly #consumer: Consumer;
  readonly #settings: Readonly<Record<string, string>> & { readonly 'bootstrap.servers': string };
  readonly #wanted: string | RegExp;
  readonly #known = new Map<string, TopicPartition>();
  #admin: Admin | null = null;
  #found: TopicPartition[] | null = null;
  #refreshAtMs = Number.POSITIVE_INFINITY;

  constructor(
    consumer: Consumer,
    settings: Readonly<Record<string, string>> & { readonly 'bootstrap.servers': string },
    wanted: string | RegExp,
  ) {
    this.#consumer = consumer;
    this.#settings = settings;
    this.#wanted = wanted;
  }

  /** Assigns all existing partitions, or only the given one. Rejects if the topic does not appear in time. */
  async begin(
    place: { readonly partition: number; readonly offset?: string } | null,
    patienceMs: number,
  ): Promise<void> {
    const timeoutMs = Math.min(ABSENT_MS_MAX, Math.max(patienceMs, ANSWER_MS_MIN));
    this.#admin = new Admin(realPorts(), {
      'client.id': 'console-consumer',
      'default.api.timeout.ms': timeoutMs,
      ...this.#settings,
    });
    const partitions = await this.#existing(performance.now() + Math.min(patienceMs, ABSENT_MS_MAX));
    if (place === null) {
      for (const each of partitions) this.#known.set(keyOf(each), each);
      this.#consumer.assign(partitions);
      this.#refreshAtMs = performance.now() + REFRESH_MS;
      return;
    }
    const only = partitions.find(({ partition }) => partition === place.partition);
    if (only === undefined)
      throw new UsageError(`--partition ${place.partition}: expected an integer from 0 to ${partitions.length - 1}`);
    this.#consumer.assign([only]);
    if (place.offset === 'earliest') this.#consumer.seekToBeginning([only]);
    else if (place.offset === 'latest') this.#consumer.seekToEnd([only]);
    else if (place.offset !== undefined) this.#consumer.seek(only, Number(place.offset));
  }

  async #existing(deadlineMs: number): Promise<TopicPartition[]> {
    for (let isTold = false; ;) {
      const partitions = await this.#look();
      if (partitions.length > 0 || this.#wanted instanceof RegExp) return partitions;
      const leftMs = deadlineMs - performance.now();
      if (leftMs <= 0) throw new Error(`topic ${this.#wanted} does not exist`);
      if (!isTold && leftMs > ANSWER_MS_MIN) note(`topic ${this.#wanted} does not exist; waiting for it`);
      isTold = true;
      await new Promise((resolve) => setTimeout(resolve, Math.min(RETRY_MS, leftMs)));
    }
  }

  async #look(): Promise<TopicPartition[]> {
    const admin = this.#admin!;
    const wanted = this.#wanted;
    const names =
      typeof wanted === 'string' ? [wanted] : (await admin.listTopics()).filter((name) => wanted.test(name));
    try {
      const topics = names.length === 0 ? [] : await admin.describeTopics(names);
      return topics.flatMap(({ name, partitions }) =>
        partitions.map(({ index }) => ({ topic: name, partition: index })),
      );
    } catch (error) {
      if (error instanceof Error && 'kind' in error && error.kind === 'UNKNOWN_TOPIC_OR_PARTITION') return [];
      throw error;
    }
  }

  /** Call between polls. Assigns added partitions and refreshes the metadata periodically. */
  advance(): void {
    const added = this.#found?.filter((each) => !this.#known.has(keyOf(each))) ?? [];
    this.#found = null;
    if (added.length > 0) {
      for (const each of added) this.#known.set(keyOf(each), each);
      this.#consumer.assign([...this.#known.values()]);
      this.#consumer.seekToBeginning(added);
    }
    if (performance.now() < this.#refreshAtMs) return;
    this.#refreshAtMs = Number.POSITIVE_INFINITY;
    this.#look()
      .then(
        (found) => {
          this.#found = found;
        },
        () => {}, // The next refresh retries. The current assignment is unaffected.
      )
      .finally(() => {
        this.#refreshAtMs = performance.now() + REFRESH_MS;
      });
  }

  close(): void {
    void this.#admin?.close();
  }
}
