/**
 * One run: services join, and then process the messages that they receive.
 *
 * Invariant: nothing is sent until every member has its assignment, so delivery depends only on the groups. The run
 * ends when every group has caught up.
 */

import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { stringDeserializer } from '@mqlab/core/client/producer/serializers.ts';
import { ShareConsumer } from '@mqlab/core/client/share/share-consumer.ts';
import { sleep } from '@mqlab/core/ports/clock.ts';
import { finalRead } from '../../kit/application/finish-run.ts';
import { haveCaughtUp, Places } from '../../kit/application/group-progress.ts';
import { QUICK_GROUPS } from '../../kit/application/group-settings.ts';
import { joinGroup } from '../../kit/application/linked-clients.ts';
import { type Life, Members } from '../../kit/application/members.ts';
import { sendRecorded } from '../../kit/application/recorded-send.ts';
import type { PolledRecord } from '../../kit/drivers/driver.ts';
import type { RunContext } from '../../kit/lab.ts';
import type { AppProcess } from '../../kit/targets/target.ts';
import { readAsGroup, type SharedQueue, takeFromQueue, type Work } from './app/services.ts';
import type { ModelsPlan } from './plan.ts';

interface Member {
  /** For example `billing-1`, the first instance of `billing`. */
  readonly name: string;
  readonly group: string;
}

export interface Way {
  readonly members: readonly Member[];
  readonly partitions: number;
  /** Uses a share group instead of consumer groups. */
  readonly isShared?: boolean;
  /** Settings of the topic. */
  readonly topic?: Readonly<Record<string, string>>;
}

export const TOPIC = 'orders';
/** Fast joins and few internal partitions keep each run short. */
export const BROKER: Readonly<Record<string, string>> = {
  ...QUICK_GROUPS,
  'group.share.heartbeat.interval.ms': '1000',
  'group.share.min.heartbeat.interval.ms': '1000',
  'group.share.record.lock.duration.ms': '15000',
  'share.coordinator.state.topic.num.partitions': '1',
};
const WORK_UNIT_MS = { sim: 20, local: 60, external: 60 } as const;
const SETTLE_MS = { sim: 3_000, local: 2_000, external: 6_000 } as const;
const DRAIN_MS_MAX = 60_000;

export async function runModels(plan: ModelsPlan, context: RunContext, way: Way): Promise<void> {
  const { target, recorder, client } = context;
  const { clock } = target;
  const operator = target.app('operator');
  const admin = await operator.client(client).admin();
  await admin.createTopic(TOPIC, way.partitions, way.topic);
  const groups = [...new Set(way.members.map(({ group }) => group))];
  if (way.isShared === true) for (const group of groups) await readFromTheBeginning(operator, group);

  const workMs = new Map(plan.messages.map(({ work }, at) => [`v${at}`, work * WORK_UNIT_MS[target.kind]]));
  const places = new Places();
  const main = async (life: Life): Promise<void> => {
    const { group } = way.members.find(({ name }) => name === life.name)!;
    const work: Work = async ({ key, value }) => {
      await life.workFor(workMs.get(value)!);
      recorder.note(life.name, { type: 'effect', key, value, generation: -1, topic: TOPIC });
      await life.step();
    };
    if (way.isShared === true) return takeFromQueue(sharedQueue(life, group, context), work);
    const settings = { group, topics: [TOPIC], fromBeginning: true, autoCommit: false };
    return readAsGroup(await joinGroup(life, context, { ...settings, onAssigned: places.noteOf(life.name) }), work);
  };
  const members = new Members(context, {
    names: way.members.map(({ name }) => name),
    faults: plan.faults,
    main,
  });
  for (const { name } of way.members) members.start(name);
  await (way.isShared === true ? sleep(clock, SETTLE_MS[target.kind]) : places.until(clock, isPlaced));

  const producer = await target.app('p1').client(client).producer({ lingerMs: 0 });
  for (const [at, message] of plan.messages.entries()) {
    const record = { topic: TOPIC, key: `k${message.key}`, value: `v${at}` };
    await sendRecorded(producer, recorder, 'p1', record);
  }
  const isDone = (): Promise<boolean> =>
    way.isShared === true ? allAccepted(operator, groups[0]!) : haveCaughtUp(admin, [TOPIC], groups);
  await members.finish(isDone, DRAIN_MS_MAX);
  await producer.close();
  await finalRead(target, recorder, [TOPIC], { client });
  await admin.close();

  /** Whether every group has assigned all partitions and finished rebalancing. */
  function isPlaced(): boolean {
    return groups.every((group) => {
      const own = way.members.filter((member) => member.group === group).map(({ name }) => places.of(name));
      const isShared = Math.max(...own) <= Math.ceil(way.partitions / own.length);
      return isShared && own.reduce((sum, count) => sum + count, 0) === way.partitions;
    });
  }
}

/** A share group starts at the log end by default. Only a group config changes that, not a consumer setting. */
async function readFromTheBeginning({ ports, bootstrap }: AppProcess, group: string): Promise<void> {
  const admin = new Admin(ports, { 'bootstrap.servers': bootstrap });
  const changes = [{ name: 'share.auto.offset.reset', operation: 'set' as const, value: 'earliest' }];
  await admin.incrementalAlterConfigs([{ type: 'group', name: group, changes }]);
  await admin.close();
}

async function allAccepted({ ports, bootstrap }: AppProcess, group: string): Promise<boolean> {
  const admin = new Admin(ports, { 'bootstrap.servers': bootstrap });
  const positions = [...(await admin.listShareGroupOffsets(group)).values()];
  await admin.close();
  return positions.length > 0 && positions.every(({ lag }) => lag === 0);
}

/**
 * A share group member that records every call. It acquires one message at a time, so other members can take the rest.
 */
function sharedQueue(life: Life, group: string, { recorder }: RunContext): SharedQueue {
  const { ports, bootstrap } = life.app;
  const text = { keyDeserializer: stringDeserializer, valueDeserializer: stringDeserializer };
  const settings = {
    'bootstrap.servers': bootstrap,
    'group.id': group,
    'max.poll.records': 1,
    'share.acquire.mode': 'record_limit',
    'share.acknowledgement.mode': 'explicit',
  } as const;
  const consumer = new ShareConsumer<string, string>(ports, settings, text);
  consumer.subscribe([TOPIC]);
  const held = new Map<string, Parameters<typeof consumer.acknowledge>[0]>();
  return {
    take: async (maxWaitMs) => {
      life.isBusy = false;
      const taken = await consumer.poll(maxWaitMs);
      await life.goOn();
      if (taken.length === 0) return [];
      life.isBusy = true;
      const records = taken.map((record): PolledRecord => {
        const { topic, partition, offset, key, value } = record;
        held.set(value!, record);
        return { topic, partition, offset, key, value: value! };
      });
      recorder.note(life.name, { type: 'poll', records });
      await life.step();
      return records;
    },
    accept: async ({ value }) => {
      consumer.acknowledge(held.get(value)!);
      const call = recorder.invoke(life.name, { type: 'store', text: `accept ${value}`, value });
      await life.request(() => consumer.commitSync());
      recorder.ok(call);
    },
  };
}
