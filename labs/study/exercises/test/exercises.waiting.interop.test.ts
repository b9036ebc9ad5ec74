// Every grade runs from the installed package, on MQLAB_PACKAGE_NODE.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Missing } from '@mqlab/bench/common/toolchains/build.ts';
import amqp from 'amqplib';
import { afterAll, beforeAll, expect, inject, test, vi } from 'vitest';
import { skipped } from '../../../../core/test/foreign/harness.ts';
import { type SharedRabbitmq, startSharedRabbitmq, whyNoRabbitmq } from '../../../check/test/harness/rabbitmq.ts';
import { INSTALL_MS_MAX, installedPackage, packageNode } from '../../../package/test/installed.ts';
import { isOnRabbitmq } from '../catalog.ts';
import { ATTEMPTS, type Attempt } from './attempts.ts';
import { CHECK_MS_MAX, dependenciesOf, type Outcome, submit } from './submit.ts';

const EXIT_CODES: Readonly<Record<string, number>> = { pass: 0, 'no effect': 2 };
/** A machine that is too busy to start a process in time causes these. They are not verdicts. */
const NO_VERDICT = ['no grade', 'error', 'inconclusive'];
const WITH_JOBS = /^(early-commit|double-charge|dual-write) node (starter|solution)$/;
/** The step that a story must have, because it is the cause. */
const CAUSES: Readonly<Record<string, RegExp>> = {
  'flash-sale node remembers a buyer for a day': /had expired, including buyers:item-\d+/,
  'dual-write node starter': /had already written order-\d+ to the table orders/,
  'double-charge node wrong-offset-key-parallel-calls': /\(Idempotency-Key: ([^)]+)\).*\(Idempotency-Key: (?!\1\))/,
};
const START_INTERVAL_MS = 3000;

// A grade mostly waits for the service's timers.
vi.setConfig({ maxConcurrency: 9 });

/** The checks that wait longest start first. */
const cost = ({ language, expected: [grade] }: Attempt): number =>
  Number(language === 'java') + ({ pass: 4, 'no-commit': 4, stuck: 3, lost: 2, 'no effect': -2 }[grade!] ?? 0);
const attempts = ATTEMPTS.filter(({ isInCi }) => isInCi).toSorted((a, b) => cost(b) - cost(a));

let nextStartAtMs = 0;
let rabbitmq: SharedRabbitmq | undefined;
/** A second try finds its virtual host as the first one has left it. */
const urls = new Map<Attempt, string>();

function urlFor(attempt: Attempt): string | undefined {
  if (!isOnRabbitmq(attempt.exercise)) return undefined;
  if (!urls.has(attempt)) urls.set(attempt, rabbitmq!.nextUrl());
  return urls.get(attempt);
}

async function checkQueue(url: string, queue: string): Promise<void> {
  const connection = await amqp.connect(url);
  const channel = (await connection.createChannel()).on('error', () => {});
  await channel.checkQueue(queue).finally(() => connection.close());
}

/** Starting is the busiest part of a check, so two never start at once. A wrong verdict is not tried again. */
async function gradeOf(attempt: Attempt, tries = 2): Promise<Outcome | Missing> {
  const missing = isOnRabbitmq(attempt.exercise) ? whyNoRabbitmq() : null;
  if (missing !== null) return { missing };
  const installed = await installedPackage(inject('runDirectory'));
  if ('missing' in installed) return installed;
  const url = urlFor(attempt);
  nextStartAtMs = Math.max(performance.now(), nextStartAtMs + START_INTERVAL_MS);
  await sleep(Math.max(0, nextStartAtMs - performance.now()));
  // Many checks already share the cores, and each further job costs a start and a run without faults.
  const jobs = WITH_JOBS.test(attempt.title) ? undefined : 1;
  const outcome = await submit(attempt, { broker: url, jobs, launcher: installed.launcher, node: packageNode });
  const isUnjudged = 'grade' in outcome && NO_VERDICT.includes(outcome.grade);
  return isUnjudged && tries > 1 ? gradeOf(attempt, tries - 1) : outcome;
}

beforeAll(async () => {
  await installedPackage(inject('runDirectory'));
  for (const { exercise, language } of attempts) await dependenciesOf(exercise, language);
  // Beside running grades, the server would get little CPU time, and those that wait for it would hold up the others.
  if (whyNoRabbitmq() === null)
    rabbitmq = await startSharedRabbitmq(attempts.filter(({ exercise }) => isOnRabbitmq(exercise)).length);
}, INSTALL_MS_MAX + CHECK_MS_MAX);
afterAll(() => rabbitmq?.stop());

test.concurrent.for(attempts.map((each) => [each.title, each.expected.join(' or '), each] as const))(
  '%s: %s',
  { timeout: 2 * CHECK_MS_MAX },
  async ([title, , attempt], { skip }) => {
    const outcome = await gradeOf(attempt);
    if ('missing' in outcome) return skip(skipped(title, outcome.missing) && outcome.missing);
    const { grade, untested, exitCode, output } = outcome;
    expect(attempt.expected, output).toContain(grade);
    if (title in CAUSES) expect(output).toMatch(CAUSES[title]!);
    expect(exitCode).toBe(EXIT_CODES[grade] ?? 1);
    expect(untested).toEqual(attempt.needsRestart ? ['broker-restart'] : []);
    if (isOnRabbitmq(attempt.exercise)) {
      expect(output).not.toMatch(/Kafka|offset|partition|topic/);
      // The learner's next attempt may declare it with other arguments.
      await expect(checkQueue(urls.get(attempt)!, 'orders')).rejects.toThrow('NOT_FOUND');
    }
    // Feedback names no option of the checker, and no fix.
    expect(output).not.toMatch(/ --[a-z]|downstream|\w@\w+#|"(fix|cause)"/);
  },
);
