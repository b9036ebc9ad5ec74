/**
 * Finds out how this machine can create a network namespace, or why it cannot. It tries once per process.
 *
 * Invariant: a service runs without isolation only if the user has agreed, with the option `isolate` or on a terminal.
 */
import { spawnSync } from 'node:child_process';
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import { SETUP } from './routes.ts';
import { TRIAL } from './unix-sockets.ts';

export interface Recipe {
  /** Runs the command that follows in a new namespace. It needs `env`. */
  readonly create: readonly string[];
  /** Runs the command that follows in the namespace of a process. */
  enter(pid: number, cwd: string): string[];
  readonly env: NodeJS.ProcessEnv;
  /** It has a mount namespace too. A container's security profile may forbid that. */
  readonly hidesSockets: boolean;
}

type Choice = Pick<ServiceCheck, 'isolate'>;

const PROBE_MS_MAX = 60_000;
const PACKAGES = { unshare: 'util-linux', nsenter: 'util-linux', ip: 'iproute2' };
/** In a user namespace, root would lose access to the files of other users. */
const AS_ROOT = { create: [], enter: [] };
/** The service keeps its user id, from which clients derive a login and a home directory. */
const AS_USER = { create: ['--map-current-user', '--keep-caps'], enter: ['--user', '--preserve-credentials'] };
const RISK = 'Without isolation, it can reach any real server whose address is in its code or configuration.';

let probed: Recipe | string | undefined;
let hasAgreed = false;

export function isIsolated({ isolate }: Choice): boolean {
  return isolate !== false && recipeFor({ isolate: 'auto' }) !== undefined;
}

/** Undefined for a check without isolation. @throws CheckSetupError if it is required, and not available. */
export function recipeFor({ isolate }: Choice): Recipe | undefined {
  if (isolate === false) return undefined;
  probed ??= probe();
  if (typeof probed !== 'string') return probed;
  if (isolate === 'auto' || (isolate === undefined && hasAgreed)) return undefined;
  throw new CheckSetupError(
    `The service was not started: mqlab cannot isolate it, because ${probed}.\n${RISK} To agree to that, add --isolate auto, or "isolate: auto" to mqlab.yaml.`,
  );
}

/** Where the default is not available, lets the user agree to run without it, for the life of this process. */
export async function seekAgreement({ isolate }: Choice, ask: (question: string) => Promise<boolean>): Promise<void> {
  const reason = isolate === undefined ? whyUnavailable({ isolate }) : undefined;
  if (reason !== undefined)
    hasAgreed = await ask(`mqlab cannot isolate the service, because ${reason}.\n${RISK}\nStart the service?`);
}

/** Why the service is not isolated here, unless the user has turned that off. */
export function whyUnavailable({ isolate }: Choice): string | undefined {
  return isolate === false || isIsolated({}) ? undefined : (probed as string);
}

/** Call it before the service starts. @throws CheckSetupError if isolation is required, and not available. */
export function announceIsolation(options: ServiceCheck): void {
  if (recipeFor(options) !== undefined || options.isolate !== 'auto') return;
  const notice = `The service is not isolated, and can reach any address, because ${whyUnavailable(options)}.`;
  options.onProgress?.({ tried: 0, total: 0, text: notice, notice });
}

function probe(): Recipe | string {
  if (process.platform !== 'linux') return 'only Linux has network namespaces';
  // NODE_OPTIONS may load an agent that is meant for the service.
  const env = { ...process.env, NODE_OPTIONS: '', PATH: `${process.env.PATH ?? '/usr/bin:/bin'}:/usr/sbin:/sbin` };
  const options = { env, encoding: 'utf8', timeout: PROBE_MS_MAX } as const;
  const paths: Record<string, string> = {};
  for (const [name, source] of Object.entries(PACKAGES)) {
    paths[name] = spawnSync('/bin/sh', ['-c', `command -v ${name}`], options).stdout?.trim();
    if (!paths[name]) return `the program ${name} is not installed. It is in the package ${source}`;
  }
  const [unshare, nsenter] = [paths.unshare!, paths.nsenter!];
  let problem = '';
  for (const flags of process.getuid!() === 0 ? [AS_ROOT, AS_USER] : [AS_USER]) {
    for (const hidesSockets of [true, false]) {
      const mount = hidesSockets ? ['--mount', '--propagation=slave'] : [];
      const create = [unshare, '--net', ...mount, ...flags.create, ...SETUP];
      const trial = [nsenter, '--net=/proc/self/ns/net', '/bin/sh', '-c', hidesSockets ? TRIAL : ':'];
      const { status, stderr, error } = spawnSync(unshare, [...create.slice(1), ...trial], options);
      // Entering a mount namespace resets the working directory, which the second program restores.
      const enter: Recipe['enter'] = (pid, cwd) => [
        ...[nsenter, '--net', ...flags.enter, `--target=${pid}`],
        ...(hidesSockets ? ['--mount', '--', unshare, `--wd=${cwd}`, '--'] : ['--']),
      ];
      if (status === 0) return { create, enter, env, hidesSockets };
      problem = error?.message ?? (stderr.trim().split('\n')[0] || `exit code ${status}`);
    }
  }
  return /map-current-user|keep-caps/.test(problem)
    ? 'it needs the program unshare from util-linux 2.35 or newer'
    : `this system does not let you create a user and network namespace (${problem})`;
}
