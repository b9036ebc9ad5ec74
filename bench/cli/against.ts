import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';

/** The commit that `--against` means. */
export async function commitOf(against: string): Promise<string> {
  const { resolveRevision } = await import('../revision/revision.ts');
  const commit = resolveRevision(against);
  if (commit !== null) return commit;
  throw new UsageError(`--against ${against}: not a revision of this repository (a branch, tag or commit is wanted)`);
}
