// A processor reads orders and writes one payment for each. Exactly-once needs its output and its offset in one commit.
// Try `--sweep offsets=consumer,transaction --sweep isolation.level=read_uncommitted,read_committed`.
import { defineLab, type LabContext } from 'mqlab';

/** The payment and the offset are two writes. After a crash between them, the new producer id hides the duplicate. */
async function plain({ consumer, producer }: LabContext): Promise<void> {
  // #excerpt plain
  while (consumer.running) {
    const orders = await consumer.poll();
    for (const order of orders) await producer.send('payments', order);
    await consumer.commit(orders);
  }
  // #end
}

/** An error ends the process. Its next incarnation aborts the open transaction, and resumes at the committed offset. */
async function transactional({ name, consumer, producer }: LabContext): Promise<void> {
  // #excerpt read-process-write
  producer.configure({ 'transactional.id': `payments-${name}` }); // The same after a restart.
  await producer.initTransactions();
  while (consumer.running) {
    const orders = await consumer.poll();
    if (orders.length === 0) continue;
    await producer.beginTransaction();
    for (const order of orders) await producer.send('payments', order);
    await producer.sendOffsetsToTransaction(orders);
    await producer.commitTransaction();
  }
  // #end
}

export default defineLab({
  title: 'Exactly-once consume-transform-produce',
  parameters: {
    offsets: {
      about: 'Who commits the offsets of the input.',
      choices: ['consumer', 'transaction'],
      default: 'consumer',
    },
    'isolation.level': {
      about: 'How the output topic is read. Kafka defaults to read_uncommitted.',
      choices: ['read_uncommitted', 'read_committed'],
      default: 'read_committed',
    },
  },
  // The first topic receives the records. The checks count the copies of each record in an output.
  topics: { orders: {}, payments: { output: true } },
  records: ['order-17', 'order-18'].map((key) => ({ key, value: { amount: 10 } })),
  // A paused processor is a zombie: its standby has taken over by the time that it resumes.
  faults: ['crash', 'pause', 'lost-response'],
  checks: ['no-duplicates', 'no-loss'],

  bug: {
    settings: ({ offsets, ...settings }) => settings,
    consumer: (context) => (context.parameters.offsets === 'consumer' ? plain(context) : transactional(context)),
  },
  fix: { settings: { 'isolation.level': 'read_committed', 'transaction.timeout.ms': 5000 }, consumer: transactional },

  // An aborted transaction stays in the log, and only read_committed skips it.
  expect: ({ offsets, 'isolation.level': isolation }) => ({
    bug: offsets === 'transaction' && isolation === 'read_committed' ? [] : ['no-duplicates'],
  }),
});

/** The practice task starts with these values of the parameters. */
export const practice = { settings: { 'isolation.level': 'read_committed' }, consumer: plain };
