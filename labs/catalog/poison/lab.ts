// One event of an order keeps failing. Moving it out of the way is easy, but the order's next event must not overtake it.
import { defineLab, type LabContext, type LabMessage, type LabOutcome, type LabTransaction } from 'mqlab';

/** Tries an event in place, and says whether it succeeded. Meanwhile, its partition waits. */
async function handle({ store, clock, parameters }: LabContext, event: LabMessage): Promise<boolean> {
  for (let attempt = 0; attempt <= parameters.retries; attempt++) {
    if (attempt > 0) await clock.sleep(parameters.backoff);
    const error = await store.apply(event).catch((thrown) => thrown);
    if (error === undefined) return true;
  }
  return false;
}

const parkedIn = async (store: LabTransaction): Promise<LabMessage[]> => (await store.get('parked')) ?? [];

export default defineLab({
  title: 'Poison messages',
  parameters: {
    'fails-for': { about: 'How long the poison message fails.', unit: 'ms', min: 200, max: 60_000, default: 1000 },
    retries: { about: 'The retries in place, before the consumer moves on.', min: 0, max: 20, default: 0 },
    backoff: { about: 'The wait before each retry.', unit: 'ms', min: 200, max: 10_000, default: 2000 },
  },
  records: [
    { key: 'order-17', value: 'paid' },
    { key: 'order-17', value: 'canceled' },
    { key: 'order-18', value: 'paid' },
  ],
  faults: ['poison', 'crash'],
  faultMs: (parameters) => parameters['fails-for'],
  maxFaults: 2,
  checks: ['key-order', 'no-loss'],

  // A failed event goes to a retry topic, and from there to the dead-letter queue.
  bug: {
    topics: { orders: {}, retry: {}, dead: { deadLetters: true } },
    async consumer(context) {
      const { consumer, producer, clock, parameters } = context;
      const isRetry = consumer.topic === 'retry';
      while (consumer.running) {
        // #excerpt retry
        for (const event of await consumer.poll()) {
          if (isRetry) await clock.sleep(parameters.backoff);
          if (!(await handle(context, event))) await producer.send(isRetry ? 'dead' : 'retry', event);
          await consumer.commit(event);
        }
        // #end
      }
    },
  },

  // A failed event is parked in a table, and so is every later event with its key. A worker retries them in order.
  fix: {
    async consumer(context) {
      const { consumer, store } = context;
      while (consumer.running) {
        // #excerpt park
        for (const event of await consumer.poll()) {
          const isBehind = (await parkedIn(store)).some(({ key }) => key === event.key);
          if (isBehind || !(await handle(context, event)))
            await store.transaction(async (tx) => tx.set('parked', [...(await parkedIn(tx)), event]));
          await consumer.commit(event);
        }
        // #end
      }
    },
    programs: {
      async worker(context) {
        const { store, clock, parameters } = context;
        while (context.running) {
          await clock.sleep(parameters.backoff);
          for (const events of Map.groupBy(await parkedIn(store), ({ key }) => key).values()) {
            if (!(await handle(context, events[0]!))) continue;
            const isOther = ({ id }: LabMessage): boolean => id !== events[0]!.id;
            await store.transaction(async (tx) => tx.set('parked', (await parkedIn(tx)).filter(isOther)));
          }
        }
      },
    },
  },

  // Retries in place that outlast the failure never reach the retry topic. In one run, it can strike twice.
  expect: ({ retries, backoff, 'fails-for': failsFor }) => ({
    bug: retries * backoff > 2 * failsFor ? 'pass' : retries === 0 && backoff > failsFor ? ['key-order'] : 'either',
  }),
});

/** While an event of order-17 fails, order-18 does not wait for it. */
function isNotBlocked({ effects, faults }: LabOutcome): true | string {
  const at = effects.findIndex(({ key }) => key === 'order-18');
  const late = effects.slice(0, Math.max(0, at)).find(({ sentAtMs, appliedAtMs }) => appliedAtMs - sentAtMs > 1400);
  return faults.join() !== 'poison' || late === undefined || `${effects[at]!.id} had to wait for ${late.id}.`;
}

/** In the practice task, retries in place are no way out. */
export const practice = { checks: ['key-order', 'no-loss', isNotBlocked] };
