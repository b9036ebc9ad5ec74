/** Runs one check of an exercise with the engine of `mqlab check`. */
import { availableParallelism } from 'node:os';
import { ACK, queueNamed } from '../../check/service/broker-terms.ts';
import { checkAndCollect } from '../../check/service/check-service.ts';
import type { ServiceCheck } from '../../check/service/options.ts';
import { CheckSetupError, type ServiceResult } from '../../check/service/result.ts';
import type { Rig } from '../../check/service/rig/rig.ts';
import { SqliteCopy } from '../../check/service/stores/sqlite/copy.ts';
import { type Check, type Exercise, isOnRabbitmq } from './catalog.ts';
import { withDatabases } from './database/database.ts';
import { addTicketFaults } from './faults/list.ts';
import { rowsIn } from './rows.ts';
import { withShops } from './sale/shop.ts';

export interface Checked extends ServiceResult {
  /** The service has sent an offset commit or an acknowledgement, whether or not a fault has hit one. */
  readonly hasCommitted: boolean;
}

const ENV = { NODE_NO_WARNINGS: '1', KAFKAJS_NO_PARTITIONER_WARNING: '1' };
const JOBS = 4;
const STUCK_SECONDS = 10;
/** A random plan is as long as the checker's outage. */
const PLAN_SECONDS = 4;

/**
 * @param stem The path of the service's databases, without their ending. None of them may exist yet.
 * @param given The command, the broker, and how to report.
 * @param redis The URL of a Redis to use in place of the installed one.
 */
export async function runCheck(
  exercise: Exercise,
  check: Check,
  stem: string,
  given: ServiceCheck,
  redis?: string,
): Promise<Checked> {
  // Each job would start its own RabbitMQ, which takes longer than it saves.
  const hasOwnServer = isOnRabbitmq(exercise) && given.broker === undefined;
  const jobs = Math.min(
    given.jobs ?? (hasOwnServer ? 1 : Math.min(JOBS, 2 * availableParallelism())),
    check.faults.length,
  );
  const run = (count: number, path: string): Promise<Checked> => {
    const checkWith = (added: ServiceCheck): Promise<Checked> =>
      withDatabases(databasesOf(count, path), given.cwd ?? '.', () =>
        checkOn(count, exercise, { ...added, ...check, env: { ...added.env, ...check.env } }, path, given),
      );
    return exercise.hasRedis
      ? withShops(databasesOf(count, path), redis, given.lang ?? 'en', checkWith)
      : checkWith({});
  };
  try {
    return await run(jobs, stem);
  } catch (error) {
    if (jobs === 1 || !(error instanceof CheckSetupError)) throw error;
    // A service may exit only because another job's instance has its port or its file.
    if (error.symptom !== undefined && error.symptom.type !== 'exited') throw error;
    return run(1, `${stem}-alone`);
  }
}

function databasesOf(jobs: number, stem: string): string[] {
  return Array.from({ length: jobs }, (_, at) => `${stem}-${at + 1}.db`);
}

async function checkOn(
  jobs: number,
  { table, deadLetterTopic, deadLetterQueue }: Exercise,
  { overlapping, ...check }: Check,
  stem: string,
  given: ServiceCheck,
): Promise<Checked> {
  addTicketFaults();
  const copies = databasesOf(jobs, stem).map((file) => new SqliteCopy(file));
  const options: ServiceCheck = {
    isolate: 'auto',
    ...check,
    ...given,
    jobs,
    ...(overlapping && { faults: [...check.faults, 'random'], outage: PLAN_SECONDS }),
    // The option `deadLetterQueue` would stand for a policy, and excuse a queue without a dead-letter exchange.
    deadLetterTopic,
    env: { ...ENV, ...check.env, DATABASE_FILE: `${stem}-{job}.db` },
    effects:
      table === undefined
        ? undefined
        : async (job = 1) => (await rowsIn(copies[job - 1]!, table, ['id'])).map(({ id }) => id),
    // Every check starts empty. With a reset, the ids count from order-1.
    reset: () => {},
    strict: true,
    stuckTimeout: check.stuckTimeout ?? STUCK_SECONDS,
  };
  const rigs: Rig[] = [];
  try {
    const result = await checkAndCollect(options, undefined, {
      onRig: (rig) => rigs.push(rig),
      isBrief: true,
      ownsStores: true,
      plansMax: 1,
      // An exercise lists its faults.
      skipsRecovery: true,
      unseenEffect: 'effects',
      // The rule for early acknowledgements needs a kill, which a check without crashes must not have.
      combined: [...(overlapping ?? []), ...(check.faults.includes('kill-pending') ? ['hold-then-kill'] : [])],
      // Only a bad record has a value that is not a string.
      isDeadLetter: ({ topic, key, value, original }) =>
        (deadLetterQueue === undefined
          ? topic === deadLetterTopic && key === original.key
          : topic === queueNamed(deadLetterQueue)) &&
        typeof original.value !== 'string' &&
        value === String(original.value ?? ''),
    });
    const apis = rigs.flatMap(({ conversation }) => [...conversation.traits.apis]);
    return { ...result, hasCommitted: apis.some((api) => api === ACK || api.endsWith('OffsetCommit')) };
  } finally {
    for (const copy of copies) copy.close();
  }
}
