/**
 * Stalls one of a service's writes to SQLite, which no proxy sees, so that a kill can hit its open transaction. The
 * database belongs to the check, so it may have triggers.
 */
import type { Scene } from '../../../check/service/faults/plugin.ts';
import type { Instance } from '../../../check/service/rig/instance.ts';
import { STEP_MS } from '../../../check/service/timing.ts';
import type { Database } from './database.ts';

/** The last row of an order at which a fault stalls. */
export const ROWS_MAX = 4;
const COUNTER = 'mqlab_rows';
/** Takes minutes if the counter is at 0. */
const STALL = `SELECT count(*) FROM (WITH RECURSIVE steps(step) AS (
  SELECT 1 FROM ${COUNTER} WHERE remaining = 0 UNION ALL SELECT step + 1 FROM steps WHERE step < 1e9) SELECT * FROM steps)`;

/** `finished` means that the order has fewer writes. */
type Result = 'killed' | 'finished' | 'skipped';

export interface Trial {
  /** Which write stalls, from 1. */
  readonly row: number;
  /** Starts an order. The result says whether the service is still working on it, has finished, or is overdue. */
  start(): () => 'working' | 'finished' | 'overdue';
  /** Kills the instance, and notes that in the history. */
  kill(instance: Instance, isInWrite: boolean): void;
}

/**
 * When it returns, no trigger is left, and no instance is in one.
 *
 * A service that is overdue may be in a stall that was not seen. The fault is then skipped.
 */
export async function killInWrite(scene: Scene, database: Database, { row, start, kill }: Trial): Promise<Result> {
  const { rig } = scene;
  let triggers: Map<string, string> = new Map();
  const isInjected = await database.inject((tables) => {
    triggers = triggersOf(tables, row);
    const created = [...triggers].map(([name, definition]) => `CREATE TRIGGER ${name} ${definition}`);
    return [`CREATE TABLE ${COUNTER} AS SELECT ${row} AS remaining`, ...created];
  });
  if (!isInjected) return 'skipped';
  const progress = start();
  let state: ReturnType<typeof progress> | 'stalled';
  do {
    state = progress();
    await rig.wait(STEP_MS / 2);
    if (await database.staysLocked(2 * STEP_MS)) state = 'stalled';
  } while (state === 'working');
  let isKilled = false;
  const killAll = (isInWrite: boolean): void => {
    for (const instance of rig.running) kill(instance, isInWrite);
    isKilled ||= isInWrite;
  };
  if (state === 'overdue') scene.skip(database.words.notSeen);
  if (state !== 'finished') killAll(state === 'stalled');
  const dropped = [...triggers.keys()].map((name) => `DROP TRIGGER IF EXISTS ${name}`);
  await database.heal([...dropped, `DROP TABLE IF EXISTS ${COUNTER}`], () => killAll(true));
  return state === 'overdue' ? 'skipped' : isKilled ? 'killed' : 'finished';
}

/** The definitions, by name. */
function triggersOf(tables: readonly string[], row: number): Map<string, string> {
  // An update before the first insert concerns an earlier order.
  const events = Object.entries({ INSERT: '1', UPDATE: `(SELECT remaining FROM ${COUNTER}) < ${row}` });
  return new Map(
    tables.flatMap((table, at) =>
      events.map(([event, when]) => [
        `${COUNTER}_${event}_${at}`,
        `BEFORE ${event} ON "${table.replaceAll('"', '""')}"
        WHEN ${when} BEGIN UPDATE ${COUNTER} SET remaining = remaining - 1; ${STALL}; END`,
      ]),
    ),
  );
}
