// @platformatic/kafka: with `groupProtocol: 'consumer'`, a consumer whose session has expired never joins again.
// It sends its old member epoch in every heartbeat, gets UNKNOWN_MEMBER_ID, and emits no `error` event.
import { Consumer, stringDeserializers } from '@platformatic/kafka';
import { defineLab } from 'mqlab';

async function consume({ brokers, name, store }, { exit }) {
  const consumer = new Consumer({
    clientId: name,
    bootstrapBrokers: brokers,
    groupId: 'billing',
    groupProtocol: 'consumer',
    retries: true,
    heartbeatStallTimeout: 90_000,
    deserializers: stringDeserializers,
  });
  if (exit) consumer.on('consumer:heartbeat:error', () => process.exit(1));
  consumer.on('consumer:heartbeat:stalled', () => store.set('stalled', true).then(() => process.exit(1)));
  const stream = await consumer.consume({ topics: ['orders'], mode: 'committed', fallbackMode: 'earliest' });
  for await (const message of stream) await store.apply(JSON.parse(message.value));
}

export default defineLab({
  title: 'Does a @platformatic/kafka consumer rejoin after its session has expired?',
  records: [0, 60_000].map((delayMs) => ({ key: 'alice', value: { amount: 10 }, delayMs })),
  faults: ['pause', 'outage'],
  maxFaults: 1,
  faultMs: 50_000, // The session timeout of the broker is 45 s.
  checks: ['no-stall', ({ store }) => !store.stalled || 'No heartbeat has succeeded for 90 s.'],

  bug: (context) => consume(context, { exit: false }),
  fix: (context) => consume(context, { exit: true }),
});
