/** A user changes a naive payment service only as each result says. */
import { expect, test } from 'vitest';
import { whatToDo } from '../../../service/report/opening.ts';
import { headline } from '../../../service/report/wording.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { consuming, type Handler, invoice, retry, subscribing } from '../parts.ts';
import { simulate } from '../simulate.ts';

function paying(advice: string): Handler {
  return (service, order) => {
    const work = async (): Promise<void> => {
      const key = advice.includes('Idempotency-Key') ? { idempotencyKey: order.id } : {};
      if ((await service.http.post('/pay', order, key)) !== 200) throw new Error('Not paid');
      if (advice.includes('unique key')) await service.db.claim('ledger', order);
      else await service.db.insert('ledger', { order_id: order.id });
    };
    return retry(service, work, () => !/retry|requeue/.test(advice));
  };
}

const FAULTS = ['dependency-error', 'lost-response', 'kill-after', 'duplicate'];

test.for([
  ['Kafka', consuming, {}],
  ['RabbitMQ', subscribing, { broker: 'rabbitmq' }],
] as const)('on %s, the fix for a lost payment leads to one payment per message', async ([, loop, broker]) => {
  const first = await simulate(loop(paying('')), { ...SHORT_WAITS, ...broker, faults: ['dependency-error'] });
  const second = await simulate(loop(paying(first.violations[0]!.fix)), { ...SHORT_WAITS, ...broker, faults: FAULTS });
  expect(second.verdict).toBe('pass');
  expect(new Set(second.effects.map(({ observed }) => observed))).toEqual(new Set(['exactly once']));
  expect(headline(second)).not.toContain('repeated');
});

test('a pass that paid twice says so in its headline, and its next step ends the duplicates', async () => {
  const first = await simulate(consuming(paying('retry, unique key')), { ...SHORT_WAITS, faults: FAULTS });
  expect([first.verdict, headline(first)]).toEqual(['pass', expect.stringContaining('but repeated POST /pay')]);
  const step = whatToDo(first)!;
  const options = { ...SHORT_WAITS, faults: FAULTS, expect: [/--expect '(.*?)'/.exec(step)![1]!] };
  const second = await simulate(consuming(paying(`retry, unique key. ${step}`)), options);
  expect(headline(second)).toContain('exactly once');
});

test('two bugs that lose different effects each get a cause and a fix', async () => {
  const script = subscribing(
    async (service, order, channel) => {
      await service.db.claim('ledger', order).catch(() => {});
      await invoice()(service, order, channel);
    },
    { confirms: false },
  );

  const { violations } = await simulate(script, { ...SHORT_WAITS, broker: 'rabbitmq' });
  expect(violations).toMatchObject([
    {
      cause: expect.stringMatching(/without confirms.*For ledger: a call failed/),
      fix: expect.stringContaining('For ledger: wait for the call'),
    },
  ]);
});
