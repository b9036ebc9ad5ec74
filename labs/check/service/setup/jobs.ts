/**
 * Gives each job of `--jobs` its own options, with its number in place of `{job}`.
 *
 * Invariant: two jobs never share a database or a port. `../search/apart.ts` checks what the addresses cannot show.
 */
import type { ServiceCheck } from '../options.ts';
import { CheckSetupError } from '../result.ts';
import type { Settings } from '../rig/setup.ts';
import { givenOrDefault } from './option-table.ts';

const PLACEHOLDER = /(?<!\$)\{job\}/g;
/** The options that lead to the state of a job. */
const KEYS = [
  ...(['dependencies', 'readers', 'sqlite', 'command', 'services', 'env'] as const),
  ...(['effects', 'reset', 'seed', 'setup', 'send'] as const),
];

/** A replay runs one fault, so it needs one job. */
function jobCountOf(options: ServiceCheck): number {
  return options.replay === undefined ? givenOrDefault(options, 'jobs') : 1;
}

export function optionsOfJob(options: ServiceCheck, job: number): ServiceCheck {
  if (!usesJobs(options)) return options;
  const filled = (value: unknown): unknown => {
    if (typeof value === 'string') return value.replace(PLACEHOLDER, String(job));
    if (typeof value === 'function') return () => value(job);
    if (Array.isArray(value)) return value.map(filled);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, filled(each)]));
  };
  // A `setup` that is not a command is a message.
  const keys = KEYS.filter((key) => key in options && (key !== 'setup' || typeof options.setup === 'string'));
  return { ...options, ...Object.fromEntries(keys.map((key) => [key, filled(options[key])])) };
}

/** Otherwise `{job}` in a command or a variable is the service's own text, such as a log format. */
function usesJobs({ jobs, dependencies, sqlite }: ServiceCheck): boolean {
  return jobs !== undefined || JSON.stringify([dependencies, sqlite]).search(PLACEHOLDER) >= 0;
}

/**
 * @param settingsOf Validates options.
 * @throws CheckSetupError if two jobs would share something.
 */
export function settingsOfJobs(options: ServiceCheck, settingsOf: (own: ServiceCheck) => Settings): Settings[] {
  const all = Array.from({ length: Math.max(1, jobCountOf(options)) }, (_, at): Settings => {
    const settings = settingsOf(optionsOfJob(options, at + 1));
    const fill = (text: string): string => (usesJobs(options) ? text.replace(PLACEHOLDER, String(at + 1)) : text);
    const services = settings.services.map((service) => {
      const templates = Object.entries(service.templates ?? {}).map(([name, text]) => [name, fill(text)]);
      return { ...service, templates: Object.fromEntries(templates) };
    });
    return { ...settings, services, job: at + 1 };
  });
  const problem = all.length > 1 ? sharingOf(all[0]!, all[1]!) : undefined;
  if (problem !== undefined) throw new CheckSetupError(`--jobs ${all.length}: ${problem} Or use --jobs 1.`);
  return all;
}

function sharingOf(first: Settings, second: Settings): string | undefined {
  const isSame = (of: (settings: Settings) => unknown): boolean =>
    JSON.stringify(of(first)) === JSON.stringify(of(second));
  if (first.port !== undefined || Object.keys(first.dependencyPorts ?? {}).length > 0)
    return `only one job can have the port of ${first.port === undefined ? '--dependency-port' : '--port'}. Pass the address to the service.`;
  // Each job has its own proxy for an HTTP or mail server. In a store, a request names its index or bucket.
  const shared = first.dependencies.find(
    ({ product }, at) =>
      !['http', 'smtp'].includes(product) &&
      isSame(({ dependencies }) => [dependencies[at]!.addresses, dependencies[at]!.database]),
  );
  if (shared !== undefined)
    return `every job would use the same ${shared.name}, but each needs its own database. Create one for each job, and put {job} in the database name or the port of --dependency ${shared.name}=ADDRESS, such as shop_{job}. The jobs are numbered from 1.`;
  const file = first.sqlite.find((path) => second.sqlite.includes(path));
  if (file !== undefined)
    return `every job would use the database ${file}. Put {job} in its name, both in --sqlite and where the service reads it.`;
  const flag = first.effects === undefined ? first.reset !== undefined && '--reset' : '--effects';
  if (flag && isSame(({ services, dependencies, sqlite }) => [services, dependencies, sqlite]))
    return `every job would write where ${flag} looks. Put {job} in that address or file name, both in ${flag} and where the service reads it.`;
  return undefined;
}
