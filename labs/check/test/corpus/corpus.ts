// Checks one service of the corpus: builds it, starts its store, runs `mqlab check` and compares the verdict.

import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Missing } from '@mqlab/bench/common/toolchains/build.ts';
import { adviceIn } from '../../service/report/advice.ts';
import { historyText, parseHistory } from '../../service/saved/format.ts';
import { judgeAgain } from '../../service/saved/judge-again.ts';
import { buildPrograms, type Launcher } from '../harness/programs.ts';
import { type SharedRabbitmq, startSharedRabbitmq, whyNoRabbitmq } from '../harness/rabbitmq.ts';
import { type CheckOutcome, runCheck } from '../harness/run-check.ts';
import type { Service } from './rows/row.ts';
import { withAotCache } from './spring-cache.ts';
import { OF_ONE_JOB, type OpenStore, Stores, whyNoProgram, whyNoStore } from './stores.ts';

export interface CorpusResult extends CheckOutcome {
  readonly name: string;
  readonly expected: Service['expected'];
  readonly asExpected: boolean;
  /** What was expected and did not happen. */
  readonly mismatch: string | null;
}

export interface CheckOptions {
  /** Ignores the repeats and the cause, which a race can change on a busy machine. */
  readonly allowsRaces?: boolean;
  /** Adds the row's `quick` flags. */
  readonly quick?: boolean;
  /** Leaves out `--effects` and `--reset`, where mqlab can read the store itself. */
  readonly state?: boolean;
  /** Gives a service on RabbitMQ its own server, even if its row can share one. */
  readonly ownServer?: boolean;
  /** For a row whose store can be divided. */
  readonly jobs?: number;
  readonly flags?: readonly string[];
  readonly onOutput?: (text: string) => void;
  /** The `mqlab.js` of an installed package or of another checkout. */
  readonly launcher?: string | undefined;
  /** An earlier release saves no history. */
  readonly ignoresHistory?: boolean;
  /** Runs before the check, for example to fill the store. */
  readonly prepare?: (store: OpenStore) => Promise<void>;
}

const DEFAULTS = join(import.meta.dirname, '../defaults');

export class Corpus {
  readonly stores = new Stores();
  readonly #directory: string;
  readonly #launchers = new Map<string, Promise<Launcher | Missing>>();
  readonly #virtualHosts: number;
  #rabbitmq: Promise<SharedRabbitmq> | undefined;

  /**
   * @param directory Receives one subdirectory per check.
   * @param planned A row for each call of `check` on RabbitMQ. The shared server creates their virtual hosts at its start.
   */
  constructor(directory: string, planned: readonly Service[] = []) {
    this.#directory = directory;
    this.#virtualHosts = planned.filter(({ rabbitmq }) => rabbitmq === 'shared').length;
  }

  /** Builds the service and returns its command line. */
  async command({ language, command, store, flags, isFromDefaults, rabbitmq }: Service): Promise<string[] | Missing> {
    const missing =
      (rabbitmq && whyNoRabbitmq()) ??
      (store && whyNoStore(store)) ??
      (flags.includes('--send') ? whyNoProgram('curl') : null);
    if (missing !== null) return { missing };
    const [program, ...args] = command;
    if (program === undefined) return [];
    const root = isFromDefaults ? DEFAULTS : import.meta.dirname;
    const key = join(root, language);
    if (!this.#launchers.has(key)) {
      const built = buildPrograms(root, language);
      this.#launchers.set(key, language === 'spring' && !isFromDefaults ? built.then(withAotCache) : built);
    }
    const launcher = await this.#launchers.get(key)!;
    return 'missing' in launcher ? launcher : [...launcher(program), ...args];
  }

  async check(service: Service, options: CheckOptions = {}): Promise<CorpusResult | Missing> {
    const command = await this.command(service);
    if ('missing' in command) return command;
    const { name, expected, checks = 1 } = service;
    const directory = mkdtempSync(join(this.#directory, `${name}-`));
    const broker = await this.#brokerFlags(service, options);
    const jobs = OF_ONE_JOB.includes(service.store) ? 1 : (options.jobs ?? 1);
    const store = service.store && (await this.stores.open(service.store, directory, !service.isListed, jobs));
    try {
      if (store !== undefined) await options.prepare?.(store);
      for (let left = checks; ; left--) {
        const flags = [...broker, ...flagsOf(service, store, options), ...(jobs > 1 ? ['--jobs', String(jobs)] : [])];
        const outcome = await runCheck(flags, command, directory, options.onOutput, options.launcher);
        const mismatch =
          mismatchOf(outcome, service, options) ??
          (options.ignoresHistory ? null : historyMismatchOf(outcome, directory));
        if (left === 1 || mismatch !== null)
          return { name, expected, asExpected: mismatch === null, mismatch, ...outcome };
      }
    } finally {
      await store?.close();
    }
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.stores.close(), this.#rabbitmq?.then((server) => server.stop())]);
  }

  async #brokerFlags({ rabbitmq }: Service, { ownServer }: CheckOptions): Promise<string[]> {
    if (rabbitmq === undefined) return [];
    if (rabbitmq === 'own' || ownServer) return ['--broker', 'rabbitmq'];
    this.#rabbitmq ??= startSharedRabbitmq(this.#virtualHosts);
    return ['--broker', (await this.#rabbitmq).nextUrl()];
  }
}

function flagsOf(service: Service, store: OpenStore | undefined, options: CheckOptions): string[] {
  const flags = [...service.flags, ...(store?.flags ?? [])];
  if (service.config !== undefined) flags.push('--config', join(import.meta.dirname, 'config', service.config));
  if (store?.scripts !== undefined && service.isListed && (!options.state || service.store === 'ledger')) {
    flags.push('--reset', store.scripts.reset);
    if (!flags.some((flag) => flag.startsWith('--effects'))) flags.push('--effects', store.scripts.effects);
  }
  const faults = (options.quick ? service.quick : undefined) ?? service.faults;
  if (faults !== undefined) flags.push(`--faults=${faults}`);
  if (options.quick) flags.push(...(service.quickTimeouts ?? ['--outage', '3', '--late-timeout', '8']));
  return [...flags, ...(options.flags ?? [])];
}

function historyMismatchOf(outcome: CheckOutcome, directory: string): string | null {
  if (outcome.verdict === 'error') return null;
  const file = join(directory, 'check-history.json');
  // Without its digest, it must also pass the checks of its structure and content.
  const unsealed = historyText(parseHistory(readFileSync(file, 'utf8'), file));
  const [live, saved] = [outcome, judgeAgain(parseHistory(unsealed, file))].map(({ verdict, violations }) =>
    JSON.stringify([verdict, violations.map(({ story, causeId, fix }) => [story, causeId, fix])]),
  );
  return live === saved ? null : 'the same result from the saved history';
}

/** The cause depends on the fault that finds the bug, so it is compared only under the `quick` faults. */
function mismatchOf(outcome: CheckOutcome, service: Service, { quick, allowsRaces }: CheckOptions): string | null {
  const { verdict, violations, exitCode, effects = [], faults, deadLetters } = outcome;
  const { expected, cause, advice } = service;
  if (service.output?.test(readFileSync(outcome.log, 'utf8')) === false) return `the output ${service.output}`;
  if (expected === 'error') return exitCode === 2 ? null : 'exit code 2';
  if (expected === 'pass') {
    if (verdict !== 'pass' || exitCode !== 0) return 'pass';
    const avoidable = (outcome.warnings ?? []).filter(({ kind }) => kind === 'avoidable-duplicate');
    if (avoidable.some(({ causeId }) => causeId !== service.avoidable)) return 'no avoidable duplicate';
    const omitted = outcome.runs?.find((each) => each.outcome === 'untried' && each.reason === undefined);
    if (omitted !== undefined) return `a run of ${omitted.fault}, or a reason against it`;
    if (faults!.tried === 0) return 'at least one fault';
    if (service.hasDeadLetters && deadLetters === 0) return 'dead letters';
    const names = effects.map(({ name }) => name).toSorted();
    const isSame = service.effects === undefined || names.join() === service.effects.toSorted().join();
    return isSame ? null : `the effects ${service.effects}, not ${names}`;
  }
  const [violation] = violations;
  if (verdict !== 'fail' || exitCode !== 1 || violations.some(({ kind }) => kind !== expected)) return expected;
  if (allowsRaces && violation!.causeId !== cause) return null;
  if (!allowsRaces && violation!.attempts > 0 && violation!.reproduced === 0) return 'a violation that is reproduced';
  if (!quick) return null;
  if (cause !== undefined && violation!.causeId !== cause) return `the cause ${cause}`;
  const isAdvised = advice === undefined || adviceIn(violation!.fix) === advice;
  return isAdvised ? null : `the advice ${advice}`;
}
