import { UsageError } from '@mqlab/core/support/usage-error.ts';

/** Resolves `--against` to a commit hash. */
export async function commitOf(against: string): Promise<string> {
  const { resolveRevision } = await import('../internal/revision/revision.ts');
  const commit = resolveRevision(against);
  if (commit !== null) return commit;
  throw new UsageError(`--against ${against}: expected a branch, tag or commit of this repository`);
}
