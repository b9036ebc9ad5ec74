import { EventEmitter, once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, test, vi } from 'vitest';
import { skipped } from '../../../../core/test/foreign/harness.ts';
import { installedPackage } from '../../../package/test/installed.ts';
import { type CheckOptions, Corpus } from './corpus.ts';
import type { Service } from './rows/row.ts';
import { SERVICES } from './services.ts';

const CHECK_MS_MAX = 20 * 60_000;
const enabled = process.env.MQLAB_CHECK_CORPUS !== '0';
if (!enabled) console.warn('skipped: the corpus: MQLAB_CHECK_CORPUS is 0');

/** A check with every fault takes longest, and a JVM or a RabbitMQ restarts slowly. Those checks start first. */
const cost = ({ quick, faults, language, rabbitmq }: Service): number =>
  ((quick ?? faults) === undefined || rabbitmq === 'own' ? 3 : 0) + ({ spring: 2, java: 1 }[language as string] ?? 0);
const services = SERVICES.filter(({ isInCi }) => isInCi).toSorted((a, b) => cost(b) - cost(a));
/** A false FAIL for a real client shows only under every fault at its full length. */
const correct = ['spring-inbox', 'python-store-after-write', 'go-amqp-auto-ack-fixed'].map(
  (name) => SERVICES.find((each) => each.name === name)!,
);

/** Every second check is isolated, which must not change its verdict. */
const flagsOf = (index: number): string[] => (index % 2 === 0 ? [] : ['--isolate', 'false']);

/** A job mostly waits for the service's timers, so several run at once. */
const JOBS_MAX = 7;
vi.setConfig({ maxConcurrency: JOBS_MAX });
const freed = new EventEmitter();
let jobsFree = JOBS_MAX;
/** The installed package starts faster than the sources. Without it, the checks run from this checkout. */
let launcher: string | undefined;

async function checkInTurn(corpus: Corpus, service: Service, options: CheckOptions) {
  const { jobs = 1 } = options;
  while (jobsFree < jobs) await once(freed, 'jobs');
  jobsFree -= jobs;
  try {
    return await corpus.check(service, { ...options, launcher });
  } finally {
    jobsFree += jobs;
    freed.emit('jobs');
  }
}

describe.skipIf(!enabled)('mqlab check', { concurrent: true }, () => {
  let directory: string;
  let corpus: Corpus;
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'mqlab-corpus-'));
    corpus = new Corpus(directory, [...correct, ...services]);
    const installed = await installedPackage(inject('runDirectory'));
    if ('launcher' in installed) launcher = installed.launcher;
    // Build first, so that no compiler competes with a check.
    for (const service of [...correct, ...services]) await corpus.command(service);
  }, CHECK_MS_MAX);
  afterAll(async () => {
    await corpus.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test.for(correct)(
    'passes the correct sample service $name in a default check with two jobs',
    { timeout: CHECK_MS_MAX },
    async (service, { skip }) => {
      const result = await checkInTurn(corpus, service, {
        state: true,
        jobs: 2,
        flags: flagsOf(correct.indexOf(service)),
      });
      if ('missing' in result) return skip(skipped(service.name, result.missing) && result.missing);
      expect(result.mismatch, readFileSync(result.log, 'utf8')).toBeNull();
      expect(result.faults!.tried).toBeGreaterThan(20);
    },
  );

  test.for(services)(
    'gives the verdict "$expected" for the sample service $name',
    { timeout: CHECK_MS_MAX },
    async (service, { skip }) => {
      const result = await checkInTurn(corpus, service, {
        quick: true,
        allowsRaces: true,
        flags: flagsOf(services.indexOf(service)),
      });
      if ('missing' in result) return skip(skipped(service.name, result.missing) && result.missing);
      expect(result.mismatch, readFileSync(result.log, 'utf8')).toBeNull();
    },
  );
});
