/**
 * Identifies the release by version and commit, such as `0.5.0+2ad2f7c`. The commit is semver build metadata.
 *
 * The commit is read from the first of these places that has one:
 * - the manifest, where the build of the package and of the playground records it;
 * - `.archive-commit`, which `git archive` fills in. npm installs from GitHub and GitLab through such an archive;
 * - git, in a checkout. `.changed` is appended if the sources are modified.
 *
 * Invariant: the commit of a repository that merely contains mqlab is never reported.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

const COMMIT_LENGTH = 7;
/** A git hook sets these, and they point to the repository of the hook. */
const REPOSITORY_VARIABLE = /^GIT_(DIR|WORK_TREE|COMMON_DIR|INDEX_FILE|OBJECT_DIRECTORY)$/;

export interface Manifest {
  readonly version: string;
  /** Empty if unknown. */
  readonly commit: string;
}

/** @param workspace The directory of a workspace, with a trailing slash. */
export function manifestOf(workspace: URL): Manifest {
  const manifest = JSON.parse(readFileSync(new URL('package.json', workspace), 'utf8')) as Partial<Manifest>;
  const commit = manifest.commit ?? archivedCommit(workspace) ?? checkedOutCommit(workspace);
  return { ...manifest, version: manifest.version!, commit };
}

export function releaseName({ version, commit }: Manifest): string {
  return commit === '' ? version : `${version}+${commit}`;
}

function archivedCommit(workspace: URL): string | undefined {
  const file = new URL('../.archive-commit', workspace);
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  return /^[0-9a-f]{40}/.test(text) ? text.slice(0, COMMIT_LENGTH) : undefined;
}

function checkedOutCommit(workspace: URL): string {
  // Loaded here, because every start of the broker imports this module.
  const { spawnSync } = createRequire(import.meta.url)('node:child_process') as typeof import('node:child_process');
  const cwd = fileURLToPath(new URL('../', workspace));
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !REPOSITORY_VARIABLE.test(name)));
  const git = (...args: string[]) => spawnSync('git', args, { cwd, env, encoding: 'utf8' });
  // The repository is mqlab's if it has the same root, and its commit contains mqlab.
  const { status, stdout } = git('rev-parse', '--show-prefix', 'HEAD', 'HEAD:core/cli/mqlab.js');
  const [prefix, commit] = status === 0 ? stdout.split('\n') : [];
  if (prefix !== '' || commit === undefined) return '';
  const isSame = git('diff', '--quiet', 'HEAD', '--', '*.ts').status === 0;
  return commit.slice(0, COMMIT_LENGTH) + (isSame ? '' : '.changed');
}
