// The package, packed and installed outside the checkout. The test files of one run share it.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { required, runAsUser, systemNode } from './run-as-user.ts';

interface Installed {
  /** The result of `npm pack`. */
  readonly tarball: string;
  /** The project that depends on it. Only `package.interop.test.ts` writes there. */
  readonly app: string;
  readonly dist: string;
  /** Its `mqlab.js`. */
  readonly launcher: string;
}

type Outcome = Installed | { readonly missing: string } | { readonly error: string };

const ROOT = resolve(import.meta.dirname, '../../..');
const POLL_MS = 250;
export const INSTALL_MS_MAX = 600_000;
/** The Node.js on which grades run from the package. */
export const packageNode = required ?? process.execPath;
export const hasJest = process.env.MQLAB_JEST !== '0';

/**
 * The first caller installs the package, and the others wait for it.
 *
 * @param parent A directory that the caller deletes. A test gives `inject('runDirectory')`.
 * @returns Why it is missing, if nothing can be installed here and MQLAB_PACKAGE_NODE does not require it.
 */
export async function installedPackage(parent: string): Promise<Installed | { readonly missing: string }> {
  const directory = join(parent, 'package');
  const record = join(directory, 'outcome.json');
  if (claim(directory)) {
    const outcome = await install(directory).catch((error: Error) => ({ error: error.message }));
    writeFileSync(`${record}.partial`, JSON.stringify(outcome));
    renameSync(`${record}.partial`, record);
  }
  while (!existsSync(record)) await sleep(POLL_MS);
  const outcome: Outcome = JSON.parse(readFileSync(record, 'utf8'));
  if ('error' in outcome) throw new Error(outcome.error);
  return outcome;
}

/** The environment of a graded process. Node.js 20 would parse the extra certificates at every start. */
export function gradeEnv(): NodeJS.ProcessEnv {
  return { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
}

/** Only one process can create a directory. */
function claim(directory: string): boolean {
  try {
    mkdirSync(directory);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

async function install(directory: string): Promise<Outcome> {
  const app = join(directory, 'app');
  mkdirSync(app);
  writeFileSync(join(app, 'package.json'), '{ "private": true }');
  const packed = await runAsUser('npm', ['pack', '--pack-destination', directory], ROOT, systemNode);
  if (packed.code !== 0) return { error: packed.errors };
  const tarball = join(directory, readdirSync(directory).find((name) => name.endsWith('.tgz'))!);
  const source = process.env.MQLAB_GIT === '1' ? `git+file://${ROOT}` : tarball;
  const args = ['install', '--prefer-offline', '--no-audit', '--no-fund', source, ...(hasJest ? ['jest@30'] : [])];
  const { code, errors } = await runAsUser('npm', args, app);
  if (code !== 0)
    return required === undefined
      ? { missing: `nothing can be installed here: ${errors.split('\n')[0]}` }
      : { error: errors };
  const top = join(app, 'node_modules/mqlab');
  return { tarball, app, dist: join(top, 'dist'), launcher: join(top, 'core/cli/mqlab.js') };
}
