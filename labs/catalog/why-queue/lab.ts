// A checkout needs three services. Each can be down for a while.
import { defineLab, type LabOutcome, type LabProgram } from 'mqlab';

/** How long each service works on an order. */
export const WORK_MS = { stock: 200, points: 300, mail: 450 };

/** Every customer gets a confirmation. */
export function answered({ records, accepted }: LabOutcome): true | string {
  const failed = records.find(({ id }) => !accepted.some((order) => order.id === id));
  return failed === undefined || `The customer who ordered ${failed.id} got an error.`;
}

/** A service with its own consumer group. After an error it exits, and gets the order again when it restarts. */
export const service = (name: string, workMs: number): LabProgram => ({
  topic: 'orders',
  async run({ consumer, store, clock }) {
    while (consumer.running) {
      for (const order of await consumer.poll()) {
        await clock.sleep(workMs);
        await store.apply(order, name);
        await consumer.commit(order);
      }
    }
  },
});

export default defineLab({
  title: 'What a queue is for, and what it costs',
  parameters: {
    downtime: { about: 'How long a service is down.', unit: 'ms', min: 100, max: 60_000, default: 5000 },
    retries: { about: 'The retries of a direct call, one second apart.', min: 0, max: 20, default: 0 },
  },
  // After an error, a customer gives up.
  records: [{ key: 'order-17', delayMs: 1000, once: true }],
  effects: Object.keys(WORK_MS),
  faults: ['store-outage'],
  faultMs: ({ downtime }) => downtime,
  maxFaults: 1,
  checks: [answered, 'no-loss'],

  // The checkout waits for every service, and fails with any of them.
  bug: {
    async producer({ source, store, clock, parameters }) {
      while (source.running) {
        for (const order of await source.poll()) {
          const call = (name: string, retries = parameters.retries): Promise<void> =>
            store.apply(order, name).catch(async (error) => {
              if (retries === 0) throw error;
              await clock.sleep(1000);
              return call(name, retries - 1);
            });
          try {
            // #excerpt calls
            for (const [name, workMs] of Object.entries(WORK_MS)) {
              await clock.sleep(workMs);
              await call(name);
            }
            await source.accept(order);
            // #end
          } catch {
            // The customer gets an error page.
          }
        }
      }
    },
  },

  // The checkout waits only for the broker. The services take the order from there when they can.
  fix: {
    async producer({ source, producer }) {
      while (source.running) {
        for (const order of await source.poll()) {
          // #excerpt queue
          await producer.send('orders', order);
          await source.accept(order);
          // #end
        }
      }
    },
    programs: Object.fromEntries(Object.entries(WORK_MS).map(([name, workMs]) => [name, service(name, workMs)])),
  },

  // Retries that outlast the downtime hide it, while the customer waits.
  expect: ({ downtime, retries }) => ({
    bug: retries * 1000 > downtime ? 'pass' : retries * 1200 < downtime ? 'fail' : 'either',
  }),
});

/** While a service is down, its work waits outside the checkout's process, which is p1. */
function isDecoupled({ effects }: LabOutcome): true | string {
  const held = effects.find(({ process, sentAtMs, appliedAtMs }) => process === 'p1' && appliedAtMs - sentAtMs > 3000);
  return held === undefined || `The checkout held ${held.id} until ${held.effect} was back.`;
}

/** In the practice task, retries in the checkout are no way out. */
export const practice = { checks: [answered, 'no-loss', isDecoupled] };
