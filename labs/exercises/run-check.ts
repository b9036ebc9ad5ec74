/** Runs one check of an exercise with the engine of `mqlab check`. */
import { DatabaseSync } from 'node:sqlite';
import { queueNamed } from '../check/service/broker-terms.ts';
import { checkAndCollect } from '../check/service/check-service.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import type { ServiceResult } from '../check/service/result.ts';
import { SqliteCopy } from '../check/service/stores/sqlite/copy.ts';
import type { Check, Exercise } from './catalog.ts';
import { addTicketFaults } from './faults/list.ts';

const ENV = { NODE_NO_WARNINGS: '1', KAFKAJS_NO_PARTITIONER_WARNING: '1' };
const STUCK_SECONDS = 10;
/** A random plan is as long as the checker's outage. */
const PLAN_SECONDS = 4;

/**
 * @param file The service's database, which must not exist yet.
 * @param given The command, the broker, and how to report.
 */
export async function runCheck(
  { table, deadLetterTopic, deadLetterQueue }: Exercise,
  { overlapping, ...check }: Check,
  file: string,
  given: ServiceCheck,
): Promise<ServiceResult> {
  addTicketFaults();
  const copy = new SqliteCopy(file);
  const options: ServiceCheck = {
    ...check,
    ...given,
    ...(overlapping && { faults: [...check.faults, 'random'], outage: PLAN_SECONDS }),
    // The option `deadLetterQueue` would stand for a policy, and excuse a queue without a dead-letter exchange.
    deadLetterTopic,
    env: { ...ENV, ...check.env, DATABASE_FILE: file },
    effects: table === undefined ? undefined : () => idsIn(copy, table),
    // Every check starts empty. With a reset, the ids count from order-1.
    reset: () => {},
    strict: true,
    stuckTimeout: STUCK_SECONDS,
  };
  try {
    return await checkAndCollect(options, undefined, {
      isBrief: true,
      plansMax: 1,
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
  } finally {
    copy.close();
  }
}

/** Reads a copy of the database, so that the service never waits for a lock. */
async function idsIn(copy: SqliteCopy, table: string): Promise<string[]> {
  await copy.refresh();
  if (copy.pages.length === 0) return [];
  const database = new DatabaseSync(copy.path);
  try {
    if (database.prepare('SELECT 1 FROM sqlite_master WHERE name = ?').all(table).length === 0) return [];
    return (database.prepare(`SELECT id FROM ${table}`).all() as { id: unknown }[]).map(({ id }) => String(id));
  } finally {
    database.close();
  }
}
