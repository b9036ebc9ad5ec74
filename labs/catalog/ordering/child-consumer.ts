/** The consumer as a child process with real threads. Its events reach the history through its journal file. */
import { closeSync, openSync, readSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { runChild } from '../../kit/application/child-app.ts';
import type { Answer } from '../../kit/drivers/driver.ts';
import type { ProcessSettings } from './app/main.ts';
import type { JournalLine } from './app/process-journal.ts';
import type { ConsumerMain } from './consumers.ts';
import type { RecordingJournal } from './recording-journal.ts';
import { REAL_PACE, readerSettings } from './settings.ts';

const READ_INTERVAL_MS = 3;
const CHUNK_BYTES = 64 * 1024;
const MAIN = fileURLToPath(new URL('./app/main.ts', import.meta.url));

/** The callbacks of the commits in flight, by their number in the journal. */
type Commits = Map<number, (answer: Answer) => void>;

export const childConsumer: ConsumerMain = async ({ plan, setup, context }, life, journal) => {
  if (setup.store !== 'plain') throw new Error('Real processes support only the plain store');
  const directory = scratchDirectory('ordering');
  const settings: ProcessSettings = {
    bootstrap: context.target.bootstrap,
    client: context.client,
    reader: readerSettings(plan, REAL_PACE),
    dispatcher: setup.dispatcher,
    policy: setup.policy,
    workers: plan.workers,
    queueRecordsMax: plan.queueRecordsMax,
    journal: join(directory, life.name),
    workMs: plan.records.map(({ units }) => units * REAL_PACE.unitMs),
  };
  writeFileSync(settings.journal, '');
  const tail = new Tail(settings.journal);
  const commits: Commits = new Map();
  const read = (): void => {
    for (const text of tail.read()) record(JSON.parse(text) as JournalLine, journal, commits);
  };
  const timer = setInterval(read, READ_INTERVAL_MS);
  await runChild(life, [MAIN, JSON.stringify(settings)], () => {
    clearInterval(timer);
    read();
    tail.close();
    removeScratch(directory);
  });
};

function record(line: JournalLine, journal: RecordingJournal, commits: Commits): void {
  switch (line.type) {
    case 'polled':
      return journal.polled(line.records);
    case 'committing':
      commits.set(line.commit, journal.committing(line.at, line.generation));
      return;
    case 'committed':
      commits.get(line.commit)!(line.answer);
      commits.delete(line.commit);
      return;
    case 'assigned':
      return journal.assigned(line.partitions, line.generation);
    case 'revoked':
      return journal.revoked(line.partitions, line.generation);
    case 'reach':
      return journal.reach(line.goal);
    case 'effect':
      return journal.worked(line.worker, line.job, 'made');
  }
}

/** Reads a growing file line by line. */
class Tail {
  readonly #file: number;
  readonly #chunk = Buffer.alloc(CHUNK_BYTES);
  #rest = Buffer.alloc(0);

  constructor(path: string) {
    this.#file = openSync(path, 'r');
  }

  /** Returns the complete lines added since the last call. */
  read(): string[] {
    const lines: string[] = [];
    for (;;) {
      const count = readSync(this.#file, this.#chunk);
      if (count === 0) return lines;
      const bytes = Buffer.concat([this.#rest, this.#chunk.subarray(0, count)]);
      const end = bytes.lastIndexOf(10) + 1;
      if (end > 0) lines.push(...bytes.toString('utf8', 0, end - 1).split('\n'));
      this.#rest = bytes.subarray(end);
    }
  }

  close(): void {
    closeSync(this.#file);
  }
}
