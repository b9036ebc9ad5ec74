// The usual @platformatic/kafka consumer, unmodified. It needs `npm install @platformatic/kafka` in your project.
// Run it with `mqlab lab run FILE`. Then try `--sweep commit=auto,manual --sweep mode=latest,committed`.
import { Consumer, stringDeserializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function consume({ brokers, name, store }, { commit, mode }) {
  const consumer = new Consumer({
    clientId: name,
    bootstrapBrokers: brokers,
    groupId: 'billing',
    sessionTimeout: 10_000,
    deserializers: stringDeserializers,
  });
  const autocommit = commit === 'auto'; // It commits what was fetched, and not what was processed.
  const stream = await consumer.consume({ topics: ['orders'], mode, fallbackMode: 'earliest', autocommit });
  // If the client gives up, the exception ends the process, which then restarts.
  for await (const message of stream) {
    await store.apply(JSON.parse(message.value));
    if (!autocommit) await message.commit();
  }
}

export default defineLab({
  title: 'Does a @platformatic/kafka consumer lose a record?',
  parameters: {
    commit: { about: 'Who commits the offsets.', choices: ['auto', 'manual'], default: 'auto' },
    mode: {
      about: 'Where the stream starts. The default of the client is latest.',
      choices: ['latest', 'committed'],
      default: 'committed',
    },
  },
  // Without a producer, mqlab sends the records. The value of each is its JSON, with its id.
  records: ['alice', 'bob'].map((key) => ({ key, value: { amount: 10 } })),
  faults: ['crash', 'lost-response'],
  checks: ['no-loss'],

  bug: (context) => consume(context, context.parameters),
  fix: (context) => consume(context, { commit: 'manual', mode: 'committed' }),
  expect: ({ commit, mode }) => ({ bug: commit === 'manual' && mode === 'committed' ? [] : ['no-loss'] }),
});
