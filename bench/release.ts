/**
 * Identifies the release by version and commit, such as `0.1.0+b5f3c82`. Two commits of one version can produce
 * different histories.
 *
 * A checkout asks git, and appends `.changed` if the sources are modified. The installed package and the page have the
 * commit in their manifest.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const WORKSPACE = new URL('./', import.meta.url);

export interface Manifest {
  readonly version: string;
  /** Empty if unknown. */
  readonly commit: string;
}

/** The manifest of this workspace, with its commit. */
export function readManifest(): Manifest {
  const manifest = JSON.parse(readFileSync(new URL('package.json', WORKSPACE), 'utf8')) as Partial<Manifest>;
  return { ...manifest, version: manifest.version!, commit: manifest.commit ?? commitHere() };
}

let known: string | undefined;

export function thisRelease(): string {
  if (known === undefined) {
    const { version, commit } = readManifest();
    known = commit === '' ? version : `${version}+${commit}`;
  }
  return known;
}

/** The commit of a release, or null if it has none or its sources were modified. */
export function commitOf(release: string): string | null {
  return /\+([0-9a-f]{7,40})$/.exec(release)?.[1] ?? null;
}

function commitHere(): string {
  const git = (...args: string[]) => spawnSync('git', args, { cwd: fileURLToPath(WORKSPACE), encoding: 'utf8' });
  const [prefix, commit] = git('rev-parse', '--show-prefix', '--short=7', 'HEAD').stdout?.split('\n') ?? [];
  // The sources may have been copied into another repository, whose commit is irrelevant.
  if (prefix !== 'bench/' || !commit) return '';
  const isSame = git('diff', '--quiet', 'HEAD', '--', ':/core/*.ts', ':/labs/*.ts').status === 0;
  return isSame ? commit : `${commit}.changed`;
}
