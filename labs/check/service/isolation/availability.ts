/** Finds out how this machine can create a network namespace, or why it cannot. It tries once per process. */
import { spawnSync } from 'node:child_process';
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import { SETUP } from './routes.ts';

export interface Recipe {
  /** Runs the command that follows in a new namespace. It needs `env`. */
  readonly create: readonly string[];
  /** With a `--target`, runs a command in that process's namespace. */
  readonly enter: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

type Choice = Pick<ServiceCheck, 'isolate'>;

const PROBE_MS_MAX = 60_000;
const PACKAGES = { unshare: 'util-linux', nsenter: 'util-linux', ip: 'iproute2' };
/** In a user namespace, root would lose access to the files of other users. */
const AS_ROOT = { create: [], enter: [] };
/** The service keeps its user id, from which clients derive a login and a home directory. */
const AS_USER = { create: ['--map-current-user', '--keep-caps'], enter: ['--user', '--preserve-credentials'] };

let probed: Recipe | string | undefined;

/** @throws CheckSetupError if isolation is required, and not available. */
export function isIsolated(choice: Choice): boolean {
  return recipeFor(choice) !== undefined;
}

/** Undefined for a check without isolation. @throws CheckSetupError if it is required, and not available. */
export function recipeFor({ isolate }: Choice): Recipe | undefined {
  if (!isolate) return undefined;
  probed ??= probe();
  if (typeof probed !== 'string') return probed;
  if (isolate === 'auto') return undefined;
  throw new CheckSetupError(
    `--isolate is not available, because ${probed}.\nThe service was not started. To continue without isolation on such a machine, use --isolate auto.`,
  );
}

/** Why `auto` does not isolate the service here. */
export function whyUnavailable(choice: Choice): string | undefined {
  return choice.isolate === 'auto' && !isIsolated(choice) ? (probed as string) : undefined;
}

/** Call it before the service starts. @throws CheckSetupError if isolation is required, and not available. */
export function announceIsolation(options: ServiceCheck): void {
  if (isIsolated(options) || !options.isolate) return;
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
  let problem = '';
  for (const flags of process.getuid!() === 0 ? [AS_ROOT, AS_USER] : [AS_USER]) {
    const create = [paths.unshare!, '--net', ...flags.create, ...SETUP];
    const trial = [paths.nsenter!, '--net=/proc/self/ns/net', '/bin/sh', '-c', ':'];
    const { status, stderr, error } = spawnSync(create[0]!, [...create.slice(1), ...trial], options);
    if (status === 0) return { create, enter: [paths.nsenter!, '--net', ...flags.enter], env };
    problem = error?.message ?? (stderr.trim().split('\n')[0] || `exit code ${status}`);
  }
  return /map-current-user|keep-caps/.test(problem)
    ? 'it needs the program unshare from util-linux 2.35 or newer'
    : `this system does not let you create a user and network namespace (${problem})`;
}
