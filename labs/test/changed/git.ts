import { spawnSync } from 'node:child_process';

export interface Changes {
  /** The files of the working tree, and those that were deleted. */
  readonly paths: readonly string[];
  readonly changed: readonly string[];
}

/**
 * What differs from the last commit that `ref` and HEAD have in common, whether it is committed, staged or untracked.
 * A renamed file counts under both names.
 * @throws If `root` is not a git checkout, or `ref` is not a commit.
 */
export function changesSince(root: string, ref: string): Changes {
  const git = (...args: readonly string[]): string[] => {
    const { status, stdout, stderr, error } = spawnSync('git', args, {
      cwd: root,
      encoding: 'utf8',
      maxBuffer: 2 ** 28,
    });
    if (status === 0) return stdout.split('\0').filter((path) => path !== '');
    throw new Error(`Cannot compare with "${ref}". Expected a commit or branch. ${error?.message ?? stderr.trim()}`);
  };
  const base = git('merge-base', '--end-of-options', ref, 'HEAD')[0]!.trim();
  const changed = [
    ...git('diff', '--name-only', '--no-renames', '-z', base, '--'),
    ...git('ls-files', '--others', '--exclude-standard', '-z'),
  ];
  return { changed, paths: [...new Set([...git('ls-files', '-z'), ...changed])] };
}
