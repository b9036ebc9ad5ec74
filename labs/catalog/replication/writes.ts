/**
 * One run: a producer writes to a partition with three replicas while its leader or the controllers fail. The log is
 * then read.
 *
 * Invariant: the producer uses client defaults unless the scenario overrides them. Records are judged only by the
 * responses that the producer received.
 */
import { sleep } from '@mqlab/core/ports/clock.ts';
import type { PlanOperation } from '@mqlab/reports/run-data.ts';
import fc from 'fast-check';
import { finalRead, healAll } from '../../kit/application/finish-run.ts';
import { freshTopic } from '../../kit/application/send-flights.ts';
import type { ProducerSettings } from '../../kit/drivers/driver.ts';
import type { NodeFaultLimits } from '../../kit/faults/node-faults.ts';
import { describeFault, type Fault, type FaultKind, faultsArbitrary } from '../../kit/faults/plan.ts';
import { FaultSchedule } from '../../kit/faults/schedule.ts';
import type { Recorder } from '../../kit/history/history.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { Target } from '../../kit/targets/target.ts';

export interface WritesPlan {
  readonly records: number;
  /** The interval between records. */
  readonly pauseMs: number;
  readonly faults: readonly Fault[];
}

export interface WritesLimits {
  readonly kinds: readonly FaultKind[];
  readonly cluster: NodeFaultLimits;
  readonly msMax: number;
  readonly faultsMin?: number;
  readonly faultsMax: number;
  readonly durationMs: number;
}

export interface WritesSetup {
  readonly producer: ProducerSettings;
  /** All sends must be acknowledged before the faults end. */
  readonly mustGoOn?: boolean;
}

const TOPIC = 'orders';
/** For external clusters. Other targets get this from the cluster settings. */
const SHAPE = { replicas: 3, configs: { 'min.insync.replicas': '2' } } as const;
export const DRAIN_MS_MAX = 60_000;
export const TWO_LOST = 'nobody was the active controller for a while';
const SLOWER = { sim: 1, local: 4, external: 4 } as const;

export function writesPlans({
  kinds,
  cluster,
  msMax,
  faultsMin = 1,
  faultsMax,
  durationMs,
}: WritesLimits): fc.Arbitrary<WritesPlan> {
  return fc.record({
    records: fc.integer({ min: 1, max: 12 }),
    pauseMs: fc.integer({ min: 10, max: 100 }),
    faults: faultsArbitrary({
      kinds,
      apps: ['p1'],
      msMax,
      countMin: faultsMin,
      countMax: faultsMax,
      durationMsMax: durationMs,
      cluster,
    }).map((faults) => faults.map((fault) => ({ ...fault, durationMs }))),
  });
}

export function describeWrites({ records, pauseMs, faults }: WritesPlan): readonly PlanOperation[] {
  return [
    { kind: 'operation', text: `p1 sends ${records} records, one every ${pauseMs} ms` },
    ...faults.map(describeFault),
  ];
}

export async function runWrites(plan: WritesPlan, context: RunContext, setup: WritesSetup): Promise<void> {
  const { target, recorder, client } = context;
  const slower = SLOWER[target.kind];
  const app = target.app('p1');
  const driver = app.client(client);
  const admin = await driver.admin();
  await freshTopic(admin, context, TOPIC, 1, target.kind === 'external' ? SHAPE : {});
  await admin.close();
  const faults = plan.faults.map(({ durationMs = 0, ...fault }) => ({ ...fault, durationMs: durationMs * slower }));
  const producer = await driver.producer({ lingerMs: 0, ...setup.producer });
  const sends: Promise<boolean>[] = [];
  const send = (value: string): Promise<boolean> => {
    const record = { topic: TOPIC, key: null, value, partition: 0 };
    const call = recorder.invoke('p1', { type: 'send', ...record });
    const answered = producer.send(record).then((answer) => {
      if (answer.outcome !== 'ok') recorder[answer.outcome](call, answer.error);
      else {
        const offset = answer.offset === undefined ? {} : { offset: answer.offset };
        recorder.ok(call, { type: 'send', ...record, ...offset });
      }
      return answer.outcome === 'ok';
    });
    sends.push(answered);
    return answered;
  };
  // A new idempotent producer needs an id, and its broker may have to ask the controller for a block of them.
  if (setup.mustGoOn === true) await send('first');
  const schedule = new FaultSchedule(faults, target, recorder, {
    partition: { topic: TOPIC, partition: 0 },
    holds: () => sends.length < plan.records,
  });
  for (let at = 0; at < plan.records; at++) {
    void send(`v${at}`);
    await sleep(target.clock, plan.pauseMs * slower);
  }
  // Let the faults run to their end, so their effects are visible.
  const lastMs = Math.max(0, ...faults.map(({ at, durationMs }) => ('ms' in at ? at.ms : 0) + durationMs));
  const all = Promise.all(sends);
  let early: readonly boolean[] | null = null;
  void all.then((answers) => {
    early = answers;
  });
  if (target.nodes.some(({ isBroker }) => !isBroker)) await noteLost(target, recorder, lastMs);
  else await sleep(target.clock, Math.max(0, lastMs - plan.records * plan.pauseMs * slower));
  const wentOn = (early as readonly boolean[] | null)?.every(Boolean) ?? false;
  await schedule.stop();
  await healAll(target, recorder);
  const answers = await all;
  if (setup.mustGoOn === true ? wentOn : answers.length >= plan.records) recorder.note('kit', { type: 'drained' });
  await producer.close();
  await finalRead(target, recorder, [TOPIC], { client: 'mqlab' });
}

/** Records whether the cluster has no active controller during the faults. Losing one costs only an election. */
async function noteLost(target: Target, recorder: Recorder, lastMs: number): Promise<void> {
  const { clock } = target;
  const until = clock.monotonic() + lastMs;
  let isNoted = false;
  while (clock.monotonic() < until) {
    await sleep(clock, 50);
    if (isNoted || (await target.controller()) !== null) continue;
    isNoted = true;
    recorder.reach(TWO_LOST);
  }
}
