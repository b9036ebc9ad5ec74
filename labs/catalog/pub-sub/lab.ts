// An event bus inside one process. Its mail subscriber can be slow or down, and its audit subscriber must not wait.
import { defineLab, type LabMessage, type LabOutcome, type LabProducerContext } from 'mqlab';

export type Handler = (event: LabMessage) => Promise<void>;
interface Bus {
  subscribe(topic: string, handler: Handler): void;
  publish(topic: string, event: LabMessage): Promise<void>;
  close(): Promise<void>;
}

/** Calls a topic's subscribers in turn. The context has `parameters.capacity` and `clock.sleep(ms)`. */
function createBus(_context: LabProducerContext): Bus {
  const subscribers: { topic: string; handler: Handler }[] = [];
  return {
    subscribe: (topic, handler) => subscribers.push({ topic, handler }),
    // #excerpt loop
    async publish(topic, event) {
      for (const { handler } of subscribers.filter((each) => each.topic === topic)) await handler(event);
    },
    async close() {},
    // #end
  };
}

/** Gives each subscriber a bounded queue of deliveries. Each waits for the one before it, and leaves when it is done. */
export function createQueuedBus({ parameters, clock }: LabProducerContext): Bus {
  const subscribers: { topic: string; handler: Handler; queue: Promise<void>[] }[] = [];
  const retrying = (handler: Handler, event: LabMessage): Promise<void> =>
    handler(event).catch(() => clock.sleep(1000).then(() => retrying(handler, event)));
  return {
    subscribe: (topic, handler) => subscribers.push({ topic, handler, queue: [] }),
    // #excerpt queues
    async publish(topic, event) {
      for (const { handler, queue } of subscribers.filter((each) => each.topic === topic)) {
        while (queue.length >= parameters.capacity) await queue[0];
        const previous = queue.at(-1) ?? Promise.resolve();
        queue.push(previous.then(() => retrying(handler, event)).then(() => void queue.shift()));
      }
    },
    async close() {
      for (const { queue } of subscribers) await queue.at(-1);
    },
    // #end
  };
}

/** The application. It notes in each event when the process started, and when the event was published. */
export async function shop({ source, store, producer, clock }: LabProducerContext, bus: Bus): Promise<void> {
  for (const topic of ['orders', 'refunds']) bus.subscribe(topic, (event) => store.apply(event, 'mail'));
  bus.subscribe('orders', (event) => producer.send('audit', event));
  const startedAt = clock.now();
  while (source.running) {
    for (const event of await source.poll()) {
      await bus.publish('orders', { ...event, value: { startedAt, publishedAt: clock.now() } });
      await source.accept(event);
    }
  }
  await bus.close();
}

/** The publisher and audit run ahead of mail until its queue is full, and no further. */
function isolatedAndBounded({ records, effects: mails, topics, parameters }: LabOutcome): true | string {
  for (const [at, { id }] of records.entries()) {
    const audit = topics.audit!.find((each) => each.id === id);
    if (audit === undefined || !mails.some((each) => each.id === id)) return `${id} did not reach every subscriber.`;
    const mailedAt = (back: number): number => mails[at - back]?.appliedAtMs ?? 0;
    const dueAt = Math.max(audit.value.startedAt, mailedAt(parameters.capacity));
    if (audit.timestamp > dueAt + 5000) return `Audit had to wait for ${id}, although no queue was full.`;
    if (audit.value.publishedAt < mailedAt(parameters.capacity + 2) - 50)
      return `publish did not wait for ${id}, although mail was more than ${parameters.capacity} events behind.`;
  }
  return true;
}

export default defineLab({
  title: 'Publish-subscribe inside one process',
  parameters: { capacity: { about: 'How many events a subscriber may fall behind.', min: 2, max: 20, default: 3 } },
  records: ({ capacity }) => Array.from({ length: capacity + 4 }, () => ({ key: 'order-17' })),
  effects: ['mail'],
  topics: { audit: { output: true } },
  faults: ['slow-store', 'store-outage', 'restart'],
  maxFaults: 2,
  checks: ['no-loss', 'no-duplicates', 'key-order', isolatedAndBounded],
  bug: { producer: (context) => shop(context, createBus(context)) },
  fix: { producer: (context) => shop(context, createQueuedBus(context)) },
});
