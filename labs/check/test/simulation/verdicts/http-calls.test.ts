/** What a result says about a service whose only effect is an HTTP call. */
import { expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { whatToDo } from '../../../service/report/opening.ts';
import { duplicateLines } from '../../../service/report/wording.ts';
import { SHORT_WAITS } from '../pairs.ts';
import { consuming, ordersIn, retry } from '../parts.ts';
import type { Script } from '../script.ts';
import { simulate } from '../simulate.ts';

const check = (script: Script, options: ServiceCheck) => simulate(script, { ...SHORT_WAITS, ...options });
const mailing = (hasKey: boolean) =>
  consuming((service, order) =>
    retry(service, async () => {
      const status = await service.http.post('/mail', order, hasKey ? { idempotencyKey: order.id } : {});
      if (status !== 200) throw new Error('Not sent');
    }),
  );

test('a pass names the duplicates that it allowed, and the flag that forbids them', async () => {
  const result = await check(mailing(false), { faults: ['duplicate'] });
  expect(whatToDo(result)).toContain("--expect 'POST /mail=exactly-once'");
  expect(whatToDo(result)).toContain('duplicates in POST /mail');
});

test('the fix for a duplicate call is an Idempotency-Key', async () => {
  const result = await check(mailing(false), { faults: ['duplicate'], expect: 'exactly-once' });
  expect(result.violations).toMatchObject([
    { causeId: 'no-deduplication', fix: expect.stringContaining('send the id as an Idempotency-Key') },
  ]);
  expect(duplicateLines(result)).toEqual([]);
});

test('a pass that depends on an Idempotency-Key says so', async () => {
  const result = await check(mailing(true), { faults: ['duplicate'], expect: 'exactly-once' });
  expect(duplicateLines(result)).toEqual([expect.stringContaining('the API must honor that header')]);
});

test('a pass without any repeat mentions neither', async () => {
  const result = await check(mailing(true), { faults: ['slow-call'] });
  expect([result.verdict, duplicateLines(result)]).toEqual(['pass', []]);
});

test('a story does not call a request pending after the service has given it up', async () => {
  const impatient: Script = async (service) => {
    const consumer = service.consumer();
    for (;;) {
      const orders = ordersIn(...(await consumer.poll()));
      for (const order of orders) await service.http.post('/mail', order, { timeoutMs: 1000 }).catch(() => {});
      if (orders.length > 0) await consumer.commit();
    }
  };
  const [violation] = (await check(impatient, { faults: ['hold-then-kill'] })).violations;
  const story = violation!.story.map(({ text }) => text).join('\n');
  expect(story).toMatch(/without a response.*SIGKILL/s);
  expect(story).not.toContain('pending');
});
