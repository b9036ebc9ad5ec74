// A slow database call keeps a consumer from polling, so the group removes it and its payments are charged again.
import { defineLab, type LabOutcome, type LabRecord } from 'mqlab';

export default defineLab({
  title: 'A batch that outlasts max.poll.interval.ms',
  parameters: {
    interval: { about: 'The value of max.poll.interval.ms.', unit: 'ms', min: 1000, max: 300_000, default: 3000 },
    'call-time': { about: 'How long the slow database call takes.', unit: 'ms', min: 1, max: 300_000, default: 5000 },
  },
  topics: { orders: { partitions: 2 } },
  records: ['alice', 'alice', 'dave', 'dave'].map((key) => ({ key, value: { amount: 10 } })),
  faults: ['slow-store'],
  faultMs: (parameters) => parameters['call-time'],
  maxFaults: 1,
  checks: ['no-duplicates', 'no-loss', 'no-rewind'],

  // The whole batch must be done before the next poll.
  async bug({ consumer, store, parameters }) {
    consumer.configure({ 'max.poll.interval.ms': parameters.interval });
    // #excerpt slow-loop
    while (consumer.running) {
      const records = await consumer.poll();
      for (const record of records) await store.apply(record);
      await consumer.commit(records);
    }
    // #end
  },

  // The loop keeps polling while a payment runs. Paused partitions return nothing, so at most one batch waits.
  async fix({ consumer, store, parameters }) {
    let waiting: LabRecord[] = [];
    let done: LabRecord[] = [];
    let payment: Promise<void> | undefined;
    const pay = async (record: LabRecord): Promise<void> => {
      await store.apply(record);
      done.push(record);
      payment = undefined;
    };
    consumer.configure({
      'max.poll.interval.ms': parameters.interval,
      // The next owner starts at the committed offset, so finish and commit first.
      async onRevoked(partitions) {
        const isKept = (record: LabRecord) => partitions.every(({ partition }) => partition !== record.partition);
        await payment;
        await consumer.commit(done);
        [waiting, done] = [waiting.filter(isKept), done.filter(isKept)];
      },
    });
    // #excerpt background
    while (consumer.running) {
      const records = await consumer.poll();
      waiting.push(...records);
      if (waiting.length > 0) payment ??= pay(waiting.shift()!);
      if (waiting.length > 0) consumer.pause();
      else consumer.resume();
      const finished = done.splice(0);
      if (!(await consumer.commit(finished))) done.push(...finished);
    }
    // #end
  },

  // A member notices the missed deadline with its next heartbeat, up to a second late.
  expect: ({ 'call-time': callMs, interval }) => ({
    bug: callMs > interval + 1000 ? 'fail' : callMs > interval - 500 ? 'either' : 'pass',
  }),
});

/** Only a crash may repeat a payment. */
function isChargedOnce({ applied, faults }: LabOutcome): true | string {
  const again = applied.find(({ id }, at) => applied.findIndex((each) => each.id === id) < at);
  return again === undefined || faults.includes('crash') || `${again.id} was applied more than once.`;
}

/** In the practice task, a crash exposes a commit that comes too early. */
export const practice = { faults: ['slow-store', 'crash'], checks: [isChargedOnce, 'no-loss', 'no-rewind'] };
