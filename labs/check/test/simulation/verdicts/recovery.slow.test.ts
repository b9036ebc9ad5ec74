import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { AmqpError } from '../amqp/channel.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, consuming, ordersIn, retry } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

interface Case {
  readonly bug: string;
  readonly finds: readonly [kind: string, fault: string];
  readonly options: ServiceCheck;
  script(isBuggy: boolean): Script;
}

/** The process outlives its task. The fix starts the task again. */
function supervised(task: Script, restarts: boolean): Script {
  return async (service) => {
    do await task(service).catch(() => service.sleep(200));
    while (restarts);
    await service.every(1000, () => {});
  };
}

const rewinding: Script = async (service) => {
  const consumer = service.consumer({ heartbeatMs: 500 });
  try {
    for (;;) {
      const records = await consumer.poll();
      try {
        for (const order of ordersIn(...records)) await charge(service, order);
        await consumer.commit(records);
      } catch {
        await consumer.seekToCommitted();
      }
    }
  } finally {
    await consumer.close();
  }
};

/** @param survives Whether it connects again after an error of the declaration or of `basic.consume`. */
function resubscribing(survives: (error: unknown) => boolean): Script {
  return async (service) => {
    for (let isUp = true; isUp; await service.sleep(200)) {
      const channel = service.channel();
      try {
        await channel.declare('orders');
        await channel.consume('orders');
      } catch (error) {
        isUp = survives(error);
      }
      try {
        for (;;) {
          for (const delivery of await channel.poll()) {
            await charge(service, ordersIn(delivery)[0]!);
            channel.ack(delivery);
          }
        }
      } catch {
        channel.close();
      }
    }
    await service.every(1000, () => {});
  };
}

const isOfConnection = (error: unknown): boolean => error instanceof AmqpError && error.kind === 'connection';

const CASES: readonly Case[] = [
  {
    bug: 'loses its task when the commit fails, and then the lookup of its offsets',
    finds: ['stuck', 'evict@OffsetCommit#1/recovery'],
    options: { faults: ['evict'] },
    script: (isBuggy) => supervised(rewinding, !isBuggy),
  },
  {
    bug: 'continues at its position if it cannot return to its offsets',
    finds: ['lost', 'dependency-error@DB#1/recovery'],
    options: { faults: ['dependency-error'] },
    script: (isBuggy) => async (service) => {
      const consumer = service.consumer();
      for (;;) {
        const records = await consumer.poll();
        try {
          for (const order of ordersIn(...records)) await charge(service, order);
          await consumer.commit(records);
        } catch {
          await retry(
            service,
            () => consumer.seekToCommitted(),
            () => isBuggy,
          );
        }
      }
    },
  },
  {
    bug: 'starts at the end if it may not read its offsets after a rebalance',
    finds: ['lost', 'denied@OffsetCommit#1/recovery'],
    options: { faults: ['evict', 'denied'] },
    script: (isBuggy) => async (service) => {
      const consumer = service.consumer({ resetsOnError: isBuggy, offsetReset: isBuggy ? 'latest' : 'earliest' });
      for (;;) {
        const records = await consumer.poll();
        for (const order of ordersIn(...records)) await charge(service, order);
        await consumer.commit(records).catch((error: Error) => /MEMBER/.test(error.message) || Promise.reject(error));
      }
    },
  },
  {
    bug: 'takes a write for done if it cannot look it up after an error',
    finds: ['lost', 'server-error@DB#1/recovery'],
    options: { faults: ['server-error'] },
    script: (isBuggy) =>
      consuming((service, order) =>
        retry(service, () =>
          charge(service, order).catch(async (error: unknown) => {
            const rows = await service.db.select('charges', { where: { id: order.id } }).catch(() => undefined);
            if (rows === undefined ? !isBuggy : rows.length === 0) throw error;
          }),
        ),
      ),
  },
  ...(['connection-close@DB#1', 'cancel@idle'] as const).map(
    (fault): Case => ({
      bug: `gives up if its queue is unavailable after ${fault.split('@')[0]}`,
      finds: ['stuck', `${fault}/recovery`],
      options: { broker: 'rabbitmq', faults: fault.split('@')[0]! },
      script: (isBuggy) => resubscribing(isBuggy ? isOfConnection : () => true),
    }),
  ),
];

describe.for(CASES)('a service that $bug', ({ finds: [kind, fault], options, script }) => {
  const all = { ...SHORT_WAITS, existingGroup: options.broker === undefined || undefined, ...options } as ServiceCheck;

  test('fails, and its replay token fails again', async () => {
    const { violations } = await simulate(script(true), all);
    expect(violations).toMatchObject([{ kind, fault, cause: expect.stringContaining('recovering') }]);
    expect(violations[0]!.story.map(({ text }) => text).join()).toContain('During the recovery');
    expect(await simulate(script(true), { ...all, replay: violations[0]!.replay })).toMatchObject({ verdict: 'fail' });
  });

  test('passes if it retries or exits', async () => {
    const { verdict, warnings, runs } = await simulate(script(false), all);
    expect({ verdict, warnings }).toEqual({ verdict: 'pass', warnings: [] });
    expect(runs.find((each) => each.fault === fault)).toMatchObject({ outcome: 'pass' });
  });
});

test('a ROLLBACK fails too, and a service without a recovery of its own gets no further fault', async () => {
  const options = { faults: ['server-error', 'dependency-error', 'evict', 'denied'] };
  const variantsOf = async (work: Parameters<typeof consuming>[0]): Promise<string[]> => {
    const retrying = consuming((service, order) => retry(service, () => work(service, order, undefined)));
    const { verdict, runs } = await simulate(retrying, options);
    expect(verdict).toBe('pass');
    return runs.flatMap(({ fault, outcome }) => (fault.endsWith('/recovery') ? `${fault} ${outcome}` : []));
  };
  expect(await variantsOf(charge)).toEqual([]);
  expect(await variantsOf(({ db }, order) => db.transaction((sql) => sql.claim('charges', order)))).toEqual([
    'server-error@DB#1/recovery pass',
  ]);
});
