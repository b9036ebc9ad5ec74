// Checks one service of the corpus: builds it, starts its store, runs `mqlab check` and compares the verdict.
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { Missing } from '@mqlab/bench/toolchains/build.ts';
import { buildPrograms, type Language, type Launcher } from '../../harness/programs.ts';
import { type CheckOutcome, runCheck } from '../../harness/run-check.ts';
import type { Service } from './services.ts';
import { Stores, whyNoProgram, whyNoStore } from './stores.ts';

export interface CorpusResult extends CheckOutcome {
  readonly name: string;
  readonly expected: Service['expected'];
  readonly asExpected: boolean;
}

export class Corpus {
  readonly #directory: string;
  readonly #stores = new Stores();
  readonly #launchers = new Map<Language, Promise<Launcher | Missing>>();

  /** @param directory Receives one subdirectory per check. */
  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Builds the service and returns its command line. */
  async command({ language, command, store, flags }: Service): Promise<string[] | Missing> {
    const missing = (store && whyNoStore(store)) ?? (flags.includes('--send') ? whyNoProgram('curl') : null);
    if (missing !== null) return { missing };
    if (!this.#launchers.has(language)) this.#launchers.set(language, buildPrograms(import.meta.dirname, language));
    const launcher = await this.#launchers.get(language)!;
    return 'missing' in launcher ? launcher : [...launcher(command[0]), ...command.slice(1)];
  }

  async check(
    service: Service,
    extraFlags: readonly string[] = [],
    onOutput?: (text: string) => void,
  ): Promise<CorpusResult | Missing> {
    const command = await this.command(service);
    if ('missing' in command) return command;
    const { name, expected } = service;
    const directory = mkdtempSync(join(this.#directory, `${name}-`));
    const store = service.store && (await this.#stores.open(service.store, directory));
    try {
      const flags = [...service.flags];
      if (store !== undefined) {
        flags.push(...store.flags, '--reset', store.reset);
        if (!flags.some((flag) => flag.startsWith('--effects'))) flags.push('--effects', store.effects);
      }
      const outcome = await runCheck([...flags, ...extraFlags], command, directory, onOutput);
      return { name, expected, asExpected: matches(outcome, expected), ...outcome };
    } finally {
      await store?.close();
    }
  }

  close(): Promise<void> {
    return this.#stores.close();
  }
}

function matches({ verdict, violations, exitCode }: CheckOutcome, expected: Service['expected']): boolean {
  if (expected === 'pass') return verdict === 'pass' && exitCode === 0;
  const kinds = new Set(violations.map(({ kind }) => kind));
  return verdict === 'fail' && exitCode === 1 && kinds.size === 1 && kinds.has(expected);
}
