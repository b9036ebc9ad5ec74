// The shop sends a timeout for each order, whose value is its delay. When it is due, the consumer cancels the order.
import { defineLab, type LabOutcome, type LabRecord } from 'mqlab';

export const dueAt = (timeout: LabRecord): number => timeout.timestamp + timeout.value;

/** No order is canceled early, or more than `lateMsMax` late. */
export function onTime({ records, effects }: LabOutcome, lateMsMax = 1000): true | string {
  for (const { id, value, sentAtMs } of records) {
    const first = effects.find((effect) => effect.id === id);
    const lateMs = first === undefined ? 0 : Math.round(first.appliedAtMs - sentAtMs - value);
    if (lateMs < 0) return `${id} was canceled ${-lateMs} ms early.`;
    if (lateMs > lateMsMax) return `${id} was canceled ${lateMs} ms late.`;
  }
  return true;
}

export default defineLab({
  title: 'Delayed messages',
  // Seconds stand for minutes. Kafka's default of max.poll.interval.ms is five minutes.
  parameters: {
    delay: { about: 'How long an order may stay unpaid.', unit: 'ms', min: 1000, max: 60_000, default: 10_000 },
    'max.poll.interval.ms': { about: 'The longest wait between two polls.', min: 2000, max: 300_000, default: 8000 },
  },
  topics: { timeouts: {} },
  settings: (parameters) => ({ 'max.poll.interval.ms': parameters['max.poll.interval.ms'] }),
  records: ({ delay }) => ['order-17', 'order-18'].map((key) => ({ key, value: delay, delayMs: 250 })),
  checks: ['no-loss', 'no-duplicates', onTime],

  // A consumer that does not poll in time leaves its group, although its heartbeats continue until then.
  async bug({ consumer, store, clock }) {
    while (consumer.running) {
      // #excerpt sleep
      for (const timeout of await consumer.poll()) {
        await clock.sleep(Math.max(0, dueAt(timeout) - clock.now()));
        await store.apply(timeout);
        await consumer.commit(timeout);
      }
      // #end
    }
  },

  // A paused partition returns no records, so the consumer can keep polling. The topic has one partition.
  async fix({ consumer, store, clock }) {
    let resumeAt = 0;
    while (consumer.running) {
      // #excerpt pause
      if (clock.now() >= resumeAt) consumer.resume();
      for (const timeout of await consumer.poll()) {
        resumeAt = dueAt(timeout);
        if (clock.now() < resumeAt) {
          consumer.pause();
          consumer.seek(timeout);
          break;
        }
        await store.apply(timeout);
        await consumer.commit(timeout);
      }
      // #end
    }
  },

  expect: ({ delay, 'max.poll.interval.ms': interval }) => ({
    bug: delay > interval + 1500 ? 'fail' : delay < interval - 500 ? 'pass' : 'either',
  }),
});

/** In the practice task, a crash may repeat a cancellation, and delay it by a rebalance. */
export const practice = {
  faults: ['crash'],
  faultMs: 1000,
  maxFaults: 1,
  checks: ['no-loss', (outcome: LabOutcome) => onTime(outcome, 30_000)],
};

/** Without faults, each order is canceled once, and on time. */
export function practiceGoal(outcome: LabOutcome): true | string {
  const again = outcome.applied.find(({ id }, at, all) => all.findIndex((each) => each.id === id) < at);
  return again === undefined ? onTime(outcome) : `${again.id} was canceled twice.`;
}
