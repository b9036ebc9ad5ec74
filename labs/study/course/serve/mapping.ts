/**
 * Maps Kafka's partitions and groups to the integers and names that the learner's program knows.
 *
 * Invariant: the program cannot delete anything, so the number or name of what was deleted is never reused.
 */

import type { TopicImage } from '@mqlab/core/controller/image-content.ts';
import { AtomicFile, readText } from '@mqlab/core/log/checkpoint-files.ts';
import type { Files } from '@mqlab/core/ports/files.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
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

export class Mapping {
  /** Resolves when all changes so far are durable. Callers that await it resume in order. */
  saved: Promise<void> = Promise.resolve();
  readonly #file: AtomicFile;
  readonly #report: Report;
  /** By topic id, including deleted topics. */
  readonly #topics: Record<string, MappedTopic>;
  readonly #groupDeletions: Map<string, number>;
  #count: number;

  constructor(files: Files, directory: string, report: Report) {
    this.#file = new AtomicFile(files, directory, 'mapping.json');
    this.#report = report;
    const text = readText(files, this.#file.path);
    try {
      const { topics = {}, groupDeletions } = JSON.parse(text ?? '{}');
      this.#topics = topics;
      this.#groupDeletions = new Map(groupDeletions);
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

  /** `billing` becomes `billing#1` after its first deletion. No two groups get the same name. */
  nameOf(group: string): string {
    const deletions = this.#groupDeletions.get(group) ?? 0;
    return deletions === 0 && !group.includes('#') ? group : `${group}#${deletions}`;
  }

  deleteGroup(group: string): void {
    this.#groupDeletions.set(group, (this.#groupDeletions.get(group) ?? 0) + 1);
    this.#save();
  }

  #save(): void {
    const text = (): string => JSON.stringify({ topics: this.#topics, groupDeletions: [...this.#groupDeletions] });
    this.saved = this.saved.then(() => this.#file.write(`${text()}\n`));
    // The requests that await it report a failure.
    this.saved.catch(() => {});
  }
}
