/**
 * One run of a user's lab: produce the records, run the application under faults until it is done, and read the topics
 * and the store.
 */
import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead, healAll } from '../../application/finish-run.ts';
import { sendInOrder } from '../../application/recorded-send.ts';
import { freshTopic } from '../../application/send-flights.ts';
import type { AdminDriver } from '../../drivers/driver.ts';
import type { Encoded, Side } from '../file/definition.ts';
import { LabFileError } from '../file/lab-error.ts';
import { shown } from '../file/program.ts';
import { COMMIT_ERROR, groupOf } from './consumer.ts';
import { Consumers } from './consumers.ts';
import type { Run } from './process.ts';
import { StoreData } from './store.ts';
import { toKafka } from './wire.ts';

/** The names under which the history has the final store, the stalls, and the commits that no call has made. */
export const NOTES = { store: 'final-store', stall: 'stall', autoCommit: 'auto' } as const;
/** The goal of every run: a lab whose application does nothing proves nothing. */
export const HAS_EFFECT = 'effect';
/** The goal of `no-rewind`, which sees only the application's own commits. */
export const HAS_COMMIT = 'commit';
const LOOK_MS = 250;

/** @returns The number of fault points until the work was done. */
export async function runUserPlan(run: Run, side: Side): Promise<number> {
  const { setup, target, recorder, activity, client } = run;
  const driver = target.app('p1').client(client);
  const admin = await driver.admin();
  for (const { name, partitions } of setup.topics) await freshTopic(admin, run, name, partitions);
  const producer = await driver.producer({ lingerMs: 0 });
  const sent: Encoded[] = [];
  let senders = 0;
  const send = async (records: typeof setup.records): Promise<void> => {
    senders++;
    for (const record of records) {
      activity.advance(record.delayMs);
      if (record.delayMs > 0) await sleep(target.clock, record.delayMs);
      await sendInOrder(producer, recorder, 'p1', [toKafka(setup.topics[0]!.name, record)]);
      sent.push(record);
    }
    senders--;
  };
  // The latest record with an effect, or else the first.
  const resend = (delayMs: number): void => {
    const record = sent.find(({ id }) => id === [...activity.handled].at(-1)) ?? sent[0];
    if (record !== undefined) send([{ ...record, delayMs }]).catch(run.fail);
  };
  const records = setup.records.slice(0, run.plan.records);
  const delayed = records.findIndex(({ delayMs }) => delayMs > 0);
  await send(delayed < 0 ? records : records.slice(0, delayed));

  const data = new StoreData(target.clock);
  const consumers = new Consumers(run, side, data, resend);
  await consumers.start();
  activity.advance();
  if (delayed >= 0) send(records.slice(delayed)).catch(run.fail);
  const isHandled = (): boolean => senders === 0 && records.every(({ id }) => activity.handled.has(id));
  const points = await untilDone(run, consumers, admin, isHandled);
  const stalls = stuckProcesses(run, consumers);
  consumers.members.end();
  await healAll(target, recorder);
  // An application may keep its offsets elsewhere, so lag alone is a stall only if the lab says so.
  if (!isHandled() || setup.checks.includes('no-stall')) stalls.push(...(await lagging(run, admin)));
  for (const text of stalls) recorder.note(NOTES.stall, { type: 'store', text });
  if (stalls.length === 0) recorder.note('kit', { type: 'drained' });
  await readResults(run, data);
  return points;
}

/** Done means that two looks in a row find nothing left to do. Returns the fault points until the work was done. */
async function untilDone(
  run: Run,
  consumers: Consumers,
  admin: AdminDriver,
  isHandled: () => boolean,
): Promise<number> {
  const { target, recorder, activity } = run;
  const autoCommits = new Set<string>();
  let [points, quietAt]: (number | undefined)[] = [];
  while (!activity.isOver) {
    await sleep(target.clock, LOOK_MS);
    if (recorder.overflowed)
      throw new LabFileError(`${shown(run.setup.program.path)}: the application makes too many calls to record`);
    if (consumers.processes.some(({ usesAutoCommit }) => usesAutoCommit))
      await noteAutoCommits(run, admin, autoCommits);
    if (!isHandled()) continue;
    const operations = recorder.operations.length;
    if ((points === undefined || consumers.isQuiet) && (await lagging(run, admin)).length > 0) continue;
    points ??= consumers.points;
    if (consumers.isQuiet && quietAt === recorder.operations.length) return consumers.points;
    quietAt = consumers.isQuiet ? operations : undefined;
  }
  return points ?? consumers.points;
}

/** One sentence for each partition that has lag. A last commit that a fault has dropped counts as made. */
async function lagging({ setup, recorder }: Run, admin: AdminDriver): Promise<string[]> {
  const found: string[] = [];
  const dropped = recorder.operations.flatMap(({ data, error }) =>
    data.type === 'commit' && error === COMMIT_ERROR ? data : [],
  );
  for (const { name } of setup.topics.filter(({ consumers }) => consumers > 0)) {
    const committed = await admin.committed(groupOf(name), name);
    for (const { partition, end } of await admin.offsets(name)) {
      const offset = committed.find((each) => each.partition === partition)?.offset ?? 0;
      const isDropped = dropped.some((at) => at.topic === name && at.partition === partition && at.offset === end);
      if (offset < end && !isDropped)
        found.push(`The committed offset of ${name}-${partition} stays at ${offset} of ${end}.`);
    }
  }
  return found;
}

/** Auto-commit has no call to record, so a story shows it when its offset is first seen. */
async function noteAutoCommits({ setup, recorder }: Run, admin: AdminDriver, known: Set<string>): Promise<void> {
  for (const { name } of setup.topics.filter(({ consumers }) => consumers > 0)) {
    for (const { partition, offset } of await admin.committed(groupOf(name), name)) {
      const text = `commit ${name}-${partition}@${offset}`;
      if (!known.has(text) && offset > 0) recorder.note(NOTES.autoCommit, { type: 'store', text });
      known.add(text);
    }
  }
}

/**
 * One sentence for each process that still makes calls, but no longer polls.
 *
 * @throws LabFileError if one waits for something that is not a call of its context.
 */
function stuckProcesses({ setup, target }: Run, { processes }: Consumers): string[] {
  return processes
    .filter(({ polledAtMs }) => polledAtMs !== null && target.clock.monotonic() - polledAtMs > setup.idleMs / 2)
    .map(({ calls, instance, life }) => {
      if (calls > 0) return `${life.name} no longer polls. It hangs in a loop at ${instance.place}.`;
      throw new LabFileError(
        `${instance.place}: the application hangs. It awaits a promise that never settles, and no call of its consumer, producer, store or clock is in flight`,
      );
    });
}

async function readResults({ setup, target, recorder, activity, client }: Run, data: StoreData): Promise<void> {
  const { topics, checks } = setup;
  recorder.note(NOTES.store, { type: 'store', text: JSON.stringify(data) });
  await finalRead(
    target,
    recorder,
    topics.map(({ name }) => name),
    { client },
  );
  // The log decides, because a process can crash before it gets the acknowledgement.
  for (const { data: read } of [...recorder.operations]) {
    if (read.type !== 'final-read' || !topics.some(({ name, deadLetters }) => deadLetters && name === read.topic))
      continue;
    for (const { value } of read.records) recorder.note('kit', { type: 'dead-letter', value });
  }
  if (recorder.operations.some(({ data: { type } }) => type === 'commit')) recorder.reach(HAS_COMMIT);
  const countsEffects = checks.some((check) => typeof check === 'string' && check !== 'no-stall');
  if (activity.handled.size > 0 || !countsEffects) recorder.reach(HAS_EFFECT);
}
