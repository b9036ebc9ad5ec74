// The shortcuts to a bus that does not wait, and what even the fix cannot promise.
import { defineLab, type LabMessage, type LabOutcome, type LabProducerContext } from 'mqlab';
import lab, { createQueuedBus, type Handler, shop } from './lab.ts';

/** A bus that starts all handlers of an event at once. `publish` waits for them, or only `close` does. */
function concurrent(context: LabProducerContext, waits: boolean): Promise<void> {
  const subscribers: { topic: string; handler: Handler }[] = [];
  const started: Promise<void>[] = [];
  const retrying = (handler: Handler, event: LabMessage): Promise<void> =>
    handler(event).catch(() => context.clock.sleep(1000).then(() => retrying(handler, event)));
  return shop(context, {
    subscribe: (topic, handler) => subscribers.push({ topic, handler }),
    async publish(topic, event) {
      for (const each of subscribers) if (each.topic === topic) started.push(retrying(each.handler, event));
      if (waits) await Promise.all(started);
    },
    close: async () => void (await Promise.all(started)),
  });
}

function auditNeverWaits({ topics }: LabOutcome): true | string {
  const late = topics.audit!.find(({ timestamp, value }) => timestamp > value.startedAt + 5000);
  return late === undefined || `Audit had to wait for ${late.id}.`;
}

const SLOW = { faults: ['slow-store'], maxFaults: 1 } as const;

export default defineLab({
  ...lab,
  targets: ['sim'],
  variants: {
    bug: { title: 'call the subscribers in turn', claims: ['C194'] },
    fix: { title: 'a bounded queue per subscriber', claims: ['C194', 'C195'] },
    'await-all': {
      ...SLOW,
      title: 'call the subscribers concurrently, and wait for all',
      claims: ['C194'],
      producer: (context) => concurrent(context, true),
      expect: 'fail',
    },
    'fire-and-forget': {
      ...SLOW,
      title: 'call the subscribers without waiting',
      claims: ['C195'],
      producer: (context) => concurrent(context, false),
      checks: ['key-order'],
      expect: ['key-order'],
    },
    unbounded: {
      ...SLOW,
      title: 'an unbounded queue per subscriber',
      claims: ['C196'],
      producer: (context) => shop(context, createQueuedBus({ ...context, parameters: { capacity: Infinity } })),
      expect: 'fail',
    },
    full: {
      ...SLOW,
      title: 'a bounded queue per subscriber, and one is full',
      claims: ['C194', 'C196'],
      like: 'fix',
      checks: [auditNeverWaits],
      expect: 'fail',
    },
    crash: {
      title: 'a bounded queue per subscriber, and the process crashes',
      claims: ['C197'],
      like: 'fix',
      faults: ['crash'],
      checks: ['no-loss'],
      expect: ['no-loss'],
    },
  },
});
