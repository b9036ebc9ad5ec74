// Every duplicate needs a cause. Each bug stands beside the correct service that is closest to it.
import { describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { summaryLines } from '../../../service/report/summary.ts';
import type { ServiceResult } from '../../../service/result.ts';
import { HistoryCollector } from '../../../service/saved/collector.ts';
import { historyText, parseHistory } from '../../../service/saved/format.ts';
import { judgeAgain } from '../../../service/saved/judge-again.ts';
import type { Consumer, ConsumerRecord } from '../kafka/consumer.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { charge, chargeAgain, consuming, type Handler, type Order, ordersIn, retry, subscribing } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

const QUEUE = { broker: 'rabbitmq' };

function check(script: Script, faults: string, more: ServiceCheck = {}): Promise<ServiceResult> {
  return simulate(script, { ...SHORT_WAITS, expect: 'at-least-once', faults, ...more });
}

/** The verdict, followed by the cause of each violation and warning. */
function gistOf({
  verdict,
  violations,
  warnings,
}: Pick<ServiceResult, 'verdict' | 'warnings'> & { violations: readonly { causeId: string }[] }): string[] {
  return [
    verdict,
    ...violations.map(({ causeId }) => causeId),
    ...warnings.map(({ kind, causeId }) => `${kind} ${causeId}`),
  ];
}

const warnsOf = (cause: string): string[] => ['pass', `avoidable-duplicate ${cause}`];

/** Runs `onRebalance` before it handles the first poll with a new assignment. */
function rebalancing(handle: Handler, onRebalance: (consumer: Consumer) => unknown): Script {
  return async (service) => {
    let isNew = false;
    const consumer = service.consumer({ heartbeatMs: 300, onRevoked: () => (isNew = true) });
    for (;;) {
      const records = await consumer.poll();
      for (const order of ordersIn(...records)) await handle(service, order, undefined);
      if (records.length > 0) await consumer.commit().catch(() => {});
      if (isNew) await onRebalance(consumer);
      isNew = false;
    }
  };
}

function rewind(consumer: Consumer): void {
  for (const partition of [0, 1]) consumer.seek({ topic: 'orders', partition, offset: 0 });
}

describe('work below the committed offset', () => {
  test.for([
    ['adds rows', chargeAgain],
    ['is idempotent', charge],
  ] as const)('is avoidable if a consumer that %s seeks to the beginning after a rebalance', async ([, handle]) => {
    const result = await check(rebalancing(handle, rewind), 'evict');
    expect(gistOf(result)).toEqual(warnsOf('below-commit'));
    expect(result.warnings[0]!.count).toBeGreaterThan(10);
    expect(result.warnings[0]!.story!.at(-1)!.text).toMatch(
      /processed again, although the group had committed offset \d+/,
    );
  });

  test('is found in a store whose requests mqlab does not see', async () => {
    const file: string[] = [];
    const script = rebalancing(async (_, { id }) => file.push(id), rewind);
    expect(gistOf(await check(script, 'evict', { dependencies: {}, effects: () => file }))).toEqual(
      warnsOf('below-commit'),
    );
  });

  test('is avoidable if a consumer commits an older offset when it shuts down', async () => {
    const script: Script = async (service) => {
      const consumer = service.consumer();
      let first: ConsumerRecord | undefined;
      let isStopping = false;
      service.onSignal(['SIGTERM'], () => (isStopping = true));
      while (!isStopping) {
        const records = await consumer.poll();
        first ??= records[0];
        for (const order of ordersIn(...records)) await charge(service, order);
        await consumer.commit();
      }
      await consumer.commit(first && [first]);
    };
    expect(gistOf(await check(script, 'downtime'))).toEqual(warnsOf('below-commit'));
  });

  test.for(['lost-response', 'retriable-error'])(
    'is not avoidable if the client retries a commit after a newer one, under %s',
    async (fault) => {
      let reordered = 0;
      // As librdkafka does when it closes: the final commit goes first, and the retry of the failed one follows.
      const script: Script = async (service) => {
        const consumer = service.consumer();
        let failed: ConsumerRecord[] | undefined;
        for (;;) {
          const records = await consumer.poll();
          for (const order of ordersIn(...records)) await charge(service, order);
          if (records.length === 0) continue;
          const beganMs = service.now();
          await consumer.commit(records);
          if (failed !== undefined) {
            reordered++;
            return consumer.commit(failed);
          }
          if (service.now() - beganMs >= 50) failed = records;
        }
      };
      expect(gistOf(await check(script, `${fault},duplicate,downtime`))).toEqual(['pass']);
      expect(reordered).toBeGreaterThan(0);
    },
  );

  test.for(['evict', 'zombie', 'join', 'kill-after', 'new-group', 'lost-response'])(
    'is not what a consumer does that resumes at the committed offset, under %s',
    async (fault) => {
      const script = rebalancing(chargeAgain, () => {});
      expect(gistOf(await check(script, fault))).toEqual(['pass']);
    },
  );

  test('is not the batch to which a consumer returns because its commit seems to have failed', async () => {
    const script: Script = async (service) => {
      const [consumer, seen] = [service.consumer(), new Set<string>()];
      for (;;) {
        const records = await consumer.poll();
        for (const order of ordersIn(...records)) await charge(service, order);
        const beganMs = service.now();
        await consumer.commit();
        // The client has had to retry.
        if (service.now() - beganMs < 50 || records.length === 0 || seen.has(records[0]!.value!)) continue;
        seen.add(records[0]!.value!);
        for (const record of records.toReversed()) consumer.seek(record);
      }
    };
    const result = await check(script, 'lost-response');
    expect(result.runs.map(({ fault }) => fault)).toContain('lost-response@OffsetCommit#1');
    expect(gistOf(result)).toEqual(['pass']);
  });

  test('is not the first read of a second group', async () => {
    const file: string[] = [];
    const script: Script = (service) =>
      Promise.all([
        consuming((_, { id }) => service.db.claim('seen', { id: `billing ${id}` }))(service),
        service.sleep(300).then(() =>
          consuming(async (_, { id }) => (await service.db.claim('seen', { id: `mail ${id}` })) && file.push(id), {
            groupId: 'mail',
          })(service),
        ),
      ]);
    expect(gistOf(await check(script, 'duplicate', { effects: () => file }))).toEqual(['pass']);
  });

  test('is named before "not idempotent" under exactly-once', async () => {
    const script: Script = async (service) => {
      const consumer = service.consumer();
      for (;;) {
        const records = await consumer.poll();
        for (const record of records) {
          const isDone = await chargeAgain(service, ordersIn(record)[0]!).then(
            () => true,
            () => false,
          );
          if (isDone) await consumer.commit([record]);
          else {
            rewind(consumer);
            break;
          }
        }
      }
    };
    const result = await check(script, 'dependency-error', { expect: 'exactly-once' });
    expect(gistOf(result)).toEqual(['fail', 'below-commit']);
    expect(result.violations[0]!.fix).toContain('avoidable-duplicate');
  });
});

describe('work after the acknowledgement', () => {
  const buffering = (keepsFinished: boolean): Script => {
    return async (service) => {
      const finished: Order[] = [];
      await subscribing(async (_, order) => {
        await retry(service, () =>
          chargeAgain(service, order).catch(async (error) => {
            if (keepsFinished)
              for (const each of finished.splice(0)) await retry(service, () => chargeAgain(service, each));
            throw error;
          }),
        );
        finished.push(order);
      })(service);
    };
  };

  test('is avoidable on RabbitMQ if a failed call makes the service repeat acknowledged messages', async () => {
    expect(gistOf(await check(buffering(true), 'dependency-error', QUEUE))).toEqual(warnsOf('repeated-after-commit'));
  });

  test('is not the retry of a call whose response was lost, a redelivery or a copy', async () => {
    expect(gistOf(await check(buffering(false), 'lost-response,kill-after,duplicate', QUEUE))).toEqual(['pass']);
  });

  test('is not a batch that is retried whole before its commit', async () => {
    const script: Script = async (service) => {
      const consumer = service.consumer();
      for (;;) {
        const orders = ordersIn(...(await consumer.poll()));
        await retry(service, async () => {
          for (const order of orders) await chargeAgain(service, order);
        });
        await consumer.commit();
      }
    };
    const result = await check(script, 'dependency-error,lost-response');
    expect(gistOf(result)).toEqual(['pass']);
    expect(result.effects[0]!.observed).toBe('at least once');
  });
});

describe('a repeat without any fault', () => {
  const everyFifthTwice: Handler = async (service, order) => {
    await chargeAgain(service, order);
    if (/[05]$/.test(order.id)) await chargeAgain(service, order);
  };

  test('is a warning under at-least-once, and the cause under exactly-once', async () => {
    expect(gistOf(await check(consuming(everyFifthTwice), 'kill-before'))).toEqual(warnsOf('repeated-work'));
    const strict = await check(consuming(everyFifthTwice), 'kill-before', { expect: 'exactly-once' });
    expect(gistOf(strict)).toEqual(['fail', 'repeated-work']);
  });

  test('is avoidable if a consumer requeues a message whose work has succeeded', async () => {
    const script: Script = async (service) => {
      const [channel, seen] = [service.channel(), new Set<string>()];
      await channel.declare('orders');
      await channel.consume('orders');
      for (;;) {
        for (const delivery of await channel.poll()) {
          const order = ordersIn(delivery)[0]!;
          await chargeAgain(service, order);
          if (/[05]$/.test(order.id) && !seen.has(order.id)) channel.reject(delivery, true);
          else channel.ack(delivery);
          seen.add(order.id);
        }
      }
    };
    expect(gistOf(await check(script, 'duplicate', QUEUE))).toEqual(warnsOf('needless-redelivery'));
  });
});

describe('a clean stop', () => {
  const onTimer = (stop: 'close' | 'exit' | 'unhandled', handle: Handler = chargeAgain): Script => {
    return async (service) => {
      const consumer = service.consumer({ autoCommitMs: 5000 });
      let isStopping = false;
      if (stop !== 'unhandled') service.onSignal(['SIGTERM'], () => (isStopping = true));
      while (!isStopping)
        for (const order of ordersIn(...(await consumer.poll()))) await handle(service, order, undefined);
      if (stop === 'close') await consumer.close();
    };
  };

  test('must commit the finished work', async () => {
    expect(gistOf(await check(onTimer('exit'), 'sigterm'))).toEqual(warnsOf('uncommitted-on-shutdown'));
    expect(gistOf(await check(onTimer('close'), 'sigterm,downtime,leave'))).toEqual(['pass']);
  });

  test('is not a crash, after which a client repeats its commit interval', async () => {
    const result = await check(onTimer('unhandled'), 'sigterm,kill-after');
    expect(gistOf(result)).toEqual(['pass']);
    expect(result.effects[0]!.observed).toBe('at least once');
  });

  test('may leave work that is idempotent', async () => {
    expect(gistOf(await check(onTimer('exit', charge), 'sigterm'))).toEqual(['pass']);
  });
});

describe('a service whose commits miss the partition that it reads', () => {
  type Target = (record: ConsumerRecord) => ConsumerRecord;
  const committing =
    (targetOf: Target, groupId?: string): Script =>
    async (service) => {
      const consumer = service.consumer();
      for (;;) {
        for (const record of await consumer.poll()) {
          for (const order of ordersIn(record)) await chargeAgain(service, order);
          await consumer.commit([targetOf(record)], groupId);
        }
      }
    };

  test.for<[string, Script, string]>([
    ['topic', committing((each) => ({ ...each, topic: 'clicks' })), 'were for clicks-0'],
    ['partition', committing((each) => ({ ...each, partition: each.partition + 2 })), 'were for orders-2'],
    ['group', committing((each) => each, 'audit'), 'were for orders-0 in the group audit'],
  ])('is told which other %s gets them, also from the saved history', async ([, script, text]) => {
    const collector = new HistoryCollector();
    const options = { ...SHORT_WAITS, faults: 'kill-before' };
    const result = await simulate(script, { ...options, expect: 'at-least-once' }, { collector });
    const again = judgeAgain(parseHistory(historyText(collector.saved(null)), 'history'));
    for (const each of [result, again]) {
      expect(gistOf(each)).toEqual(warnsOf('stray-commits'));
      expect(each.warnings[0]!.text).toContain(text);
    }
    const { violations } = await simulate(script, options);
    expect(violations).toMatchObject([{ causeId: 'stray-commits', cause: expect.stringContaining(text) }]);
  });

  test('is told so if it commits only its first partition', async () => {
    const script = committing((each) => ({ ...each, partition: 0 }));
    const { warnings } = await check(script, 'kill-before');
    const text = expect.stringContaining('It reads orders-1 in the group billing, and its commits were for orders-0.');
    expect(warnings).toContainEqual(expect.objectContaining({ causeId: 'stray-commits', text }));
  });

  test('passes if it also commits in its own group', async () => {
    const script: Script = async (service) => {
      const consumer = service.consumer();
      for (;;) {
        const records = await consumer.poll();
        for (const order of ordersIn(...records)) await chargeAgain(service, order);
        for (const groupId of ['audit', undefined]) await consumer.commit(records, groupId);
      }
    };
    expect(gistOf(await check(script, 'kill-before'))).toEqual(['pass']);
  });
});

describe('a service that never commits', () => {
  const never: Script = async (service) => {
    const consumer = service.consumer();
    for (;;) for (const order of ordersIn(...(await consumer.poll()))) await chargeAgain(service, order);
  };

  test('has a bug, and not a setup error', async () => {
    expect(gistOf(await check(never, 'dependency-error'))).toEqual(warnsOf('never-commits'));
    expect(gistOf(await check(never, 'kill-before', { expect: 'exactly-once' }))).toEqual(['fail', 'never-commits']);
  });

  test('gets a story without the other messages that it reads again', async () => {
    const { warnings } = await check(never, 'dependency-error');
    const ids = warnings[0]!.story!.flatMap(({ text }) => text.match(/order-\d+/g) ?? []);
    expect(new Set(ids).size).toBe(1);
  });

  test('may do so on purpose', async () => {
    expect(gistOf(await check(never, 'kill-before', { ignore: ['no-commit'] }))).toEqual(['pass']);
  });

  test('is stuck on RabbitMQ', async () => {
    const script: Script = async (service) => {
      const channel = service.channel();
      await channel.declare('orders');
      await channel.consume('orders', { prefetch: 1000 });
      for (;;) for (const order of ordersIn(...(await channel.poll()))) await charge(service, order);
    };
    expect(gistOf(await check(script, 'kill-before', QUEUE))).toEqual(['fail', 'never-settled']);
  });
});

describe('the warning', () => {
  const script = rebalancing(chargeAgain, rewind);

  test('fails a strict check unless it is accepted, and is printed with its story', async () => {
    const result = await check(script, 'evict', { strict: true });
    expect(result.verdict).toBe('fail');
    expect(summaryLines(result, '').join('\n')).toMatch(
      /avoidable-duplicate: \d+ messages were[\s\S]* \d\. .* fetched order-/,
    );
    const accepted = await check(script, 'evict', {
      strict: true,
      accept: [{ kind: 'avoidable-duplicate', reason: 'Known' }],
    });
    expect(accepted).toMatchObject({ verdict: 'pass', warnings: [], accepted: [{ status: 'occurred' }] });
  });

  test('is the same in a saved history', async () => {
    const collector = new HistoryCollector();
    const { warnings } = await simulate(
      script,
      { ...SHORT_WAITS, expect: 'at-least-once', faults: 'evict' },
      { collector },
    );
    const judged = judgeAgain(parseHistory(historyText(collector.saved(null)), 'history'));
    expect(judged.warnings).toHaveLength(1);
    expect(warnings).toMatchObject(judged.warnings);
  });
});
