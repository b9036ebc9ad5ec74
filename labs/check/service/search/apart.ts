/** Checks after the runs without faults that the jobs are independent, and that each judges what the first one does. */
import { CheckSetupError } from '../result.ts';
import type { Rig } from '../rig/rig.ts';
import { judgedNames } from '../run/accounting.ts';
import type { Job } from './job.ts';

/**
 * Addresses that differ can still lead to one database, for example if the service ignores a part of its URL.
 * @throws CheckSetupError if one job finds most messages of another among its effects.
 */
export async function requireSeparateState(jobs: readonly Job[]): Promise<void> {
  for (const { rig, number } of jobs.length > 1 ? jobs : []) {
    const text = (await textsOf(rig)).join('\n');
    for (const other of jobs) {
      const foreign = other.rig.conversation.messages.find(text).filter((id) => !rig.conversation.messages.isUsed(id));
      if (foreign.length > other.feed.sent.length / 2)
        throw new CheckSetupError(
          `Jobs ${number} and ${other.number} share a database or a file: job ${number} reads the effects of ${foreign[0]}, which job ${other.number} was given. Put {job} in the address that the service really writes to, or use --jobs 1.`,
        );
    }
  }
}

async function textsOf({ sources, stores }: Rig): Promise<string[]> {
  const listed = await Promise.all(sources.map((each) => each.read().catch(() => [])));
  const stored = (stores?.latest.collections ?? []).flatMap(({ name, entries }) => [
    name,
    ...entries.flatMap(({ key, cells }) => [key, ...[...cells.values()].map(({ text }) => text)]),
  ]);
  return [...listed.flat().map(({ text }) => text), ...stored];
}

/** A job that does not judge an effect would pass the faults that damage it. */
export function whyUnusable({ rig, number }: Job, first: Job): string | undefined {
  const [missing] = judgedNames(first.rig).filter((name) => !judgedNames(rig).includes(name));
  return (
    missing &&
    `Faults on job ${number}: it did not find the effect ${missing}, as job 1 did. The other jobs took its share.`
  );
}

export function errorOfJob(error: unknown, { number }: Pick<Job, 'number'>): unknown {
  if (!(error instanceof CheckSetupError)) return error;
  const hint =
    'If the check works with --jobs 1, the jobs have something in common or lack it. Each needs its own databases with the same tables, its own files ({dir} or {job}) and its own port ({port}).';
  return new CheckSetupError(`${error.message}\nThis happened in job ${number}. ${hint}`, error);
}
