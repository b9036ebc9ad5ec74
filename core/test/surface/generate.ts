// `npm run released-exports`: generates `released.txt` from the releases in the git history.
import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { isTest, ROOT } from '../architecture/source-files.ts';
import { writeReleased } from './released.ts';
import { Surface, WORKSPACES } from './surface.ts';

const RELEASES = ['b5f3c82', '3dd8182', '3f08882', 'b052cdd', 'f02b1aa8', '81e2b7d0', 'bb545f9c', 'a6f2e6e1'];
/** Its manual also promised deep imports. Later releases promise only their `index.ts` files. */
const WITH_DEEP_IMPORTS = '3f08882';

/** The path of every module, and every alias of one in the workspace's `exports`. */
function importPathsOf(root: string, workspace: string): string[] {
  const cwd = join(root, workspace);
  const files = globSync('**/*.{ts,tsx}', { cwd, exclude: ['**/*.test.ts'] });
  const aliases = Object.entries<string>(JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8')).exports ?? {});
  const paths = aliases.flatMap(([from, to]) => {
    if (!from.endsWith('*')) return from === '.' ? [] : [from];
    const prefix = to.slice('./'.length, -1);
    return files.filter((file) => file.startsWith(prefix)).map((file) => from.replace('*', file.slice(prefix.length)));
  });
  return [...files, ...paths].map((path) => posix.join(workspace, path));
}

const promised = new Map<string, Map<string, 'value' | 'type'>>();
for (const release of RELEASES) {
  const root = mkdtempSync(join(tmpdir(), 'mqlab-release-'));
  try {
    execFileSync('git', ['archive', '--output', join(root, 'release.tar'), release, ...WORKSPACES], { cwd: ROOT });
    execFileSync('tar', ['-xf', 'release.tar'], { cwd: root });
    const surface = new Surface(root);
    for (const path of WORKSPACES.flatMap((workspace) => importPathsOf(root, workspace))) {
      const file = release === WITH_DEEP_IMPORTS || path.endsWith('/index.ts') ? surface.fileOf(path) : undefined;
      if (file === undefined) continue;
      // The helpers of tests keep their paths, but not their exports.
      const names = isTest(path) ? [] : surface.exportsOf(file);
      promised.set(path, new Map([...(promised.get(path) ?? []), ...names]));
    }
  } finally {
    rmSync(root, { recursive: true });
  }
}
writeReleased(promised);
