/**
 * Maps Kafka's partitions to the integers that the learner's program knows.
 *
 * Invariant: a number is never reused. Topics are keyed by id, and the entries of deleted topics stay.
 */
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import type { TopicImage } from '@mqlab/core/controller/image.ts';
import { AtomicFile, readText } from '@mqlab/core/log/checkpoint-files.ts';
import type { Files } from '@mqlab/core/ports/files.ts';
import { MESSAGES, type Report } from './messages.ts';

export interface MappedPartition {
  readonly number: number;
  /** No record is longer. A program's fetch has no byte limit, so this decides how many records are safe to request. */
  recordLengthMax: number;
}

interface MappedTopic {
  readonly name: string;
  readonly partitions: MappedPartition[];
}

const RECORD_LENGTH_INITIAL = 512;

export class PartitionMap {
  /** Resolves when all changes so far are durable. Callers that await it resume in order. */
  saved: Promise<void> = Promise.resolve();
  readonly #file: AtomicFile;
  readonly #report: Report;
  readonly #topics: Record<string, MappedTopic>;
  #count: number;

  constructor(files: Files, directory: string, report: Report) {
    this.#file = new AtomicFile(files, directory, 'partitions.json');
    this.#report = report;
    try {
      this.#topics = JSON.parse(readText(files, this.#file.path) ?? '{}');
      this.#count = Object.values(this.#topics).reduce((sum, { partitions }) => sum + partitions.length, 0);
    } catch {
      throw new UsageError(`${this.#file.path} is corrupt. Use a new --data-dir`);
    }
  }

  /** Numbers the topic's partitions on their first use. */
  partitionsOf(topic: TopicImage): readonly MappedPartition[] {
    const { partitions } = (this.#topics[topic.topicId] ??= { name: topic.name, partitions: [] });
    if (partitions.length < topic.partitions.length) {
      while (partitions.length < topic.partitions.length)
        partitions.push({ number: this.#count++, recordLengthMax: RECORD_LENGTH_INITIAL });
      this.#save();
      const numbers = partitions.map(({ number }) => number);
      this.#report(MESSAGES.mapped(topic.name, numbers));
    }
    return partitions;
  }

  allowLength(partition: MappedPartition, length: number): void {
    if (length <= partition.recordLengthMax) return;
    partition.recordLengthMax = 2 ** Math.ceil(Math.log2(length));
    this.#save();
  }

  #save(): void {
    this.saved = this.saved.then(() => this.#file.write(`${JSON.stringify(this.#topics)}\n`));
    // The requests that await it report a failure.
    this.saved.catch(() => {});
  }
}
