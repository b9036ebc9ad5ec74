import { expect, test } from 'vitest';
import { judgeAgain } from './judge-again.ts';
import { kept } from './test/kept.ts';

const KAFKA_WORDS = /Kafka|offset|partition|topic|commit|the record|rebalance|group/i;

/** By history, the step that explains the violation. Ids are shortened to `M`. */
const STEPS: Readonly<Record<string, string>> = {
  'auto-ack': 'It uses automatic acknowledgement, so RabbitMQ deleted M at once.',
  'early-ack': 'It acknowledged M.',
  'multiple-ack': 'Instance 1 acknowledged a later message with multiple=true, which covered M.',
  'skipped-redelivery': 'Instance 2 got M from queue orders, marked as redelivered.',
  rejected: 'RabbitMQ dropped M, because queue orders has no dead-letter exchange.',
  'unbound-dlx': 'RabbitMQ dropped M, because the dead-letter exchange of queue orders routes it to no queue.',
  'delivery-limit': 'M reached the delivery limit of queue orders, and was removed.',
  expired: 'M expired in queue orders.',
  exclusive: 'M was published while queue orders did not exist.',
  purged: 'The service purged or deleted queue orders, with M in it.',
  'transient-queue': 'The restart deleted queue orders, with M in it.',
  'transient-message': 'After the restart, M was no longer in queue orders.',
  'no-confirms': 'Instance 1 published M to queue orders (without publisher confirms).',
  'ignored-nack': 'The basic.publish for M got a basic.nack.',
  'not-mandatory': 'No queue was bound for the basic.publish for M, so RabbitMQ dropped the message.',
  'ignored-return': 'No queue was bound for the basic.publish for M, so RabbitMQ returned the message.',
  'no-recovery': 'RabbitMQ requeued M, whose channel had closed.',
  'stale-ack': 'RabbitMQ closed a channel of Instance 1 (PRECONDITION_FAILED - unknown delivery tag 2).',
  'ignored-cancel': 'RabbitMQ cancelled the consumer of Instance 1 (basic.cancel).',
  'requeue-loop': 'The message M was text that cannot be parsed.',
  'never-settled': 'M was still unacknowledged after 8 s.',
};

test.for(Object.entries(STEPS))('the story of amqp-%s names its decisive step, and no Kafka term', ([name, step]) => {
  const { story, cause, fix } = judgeAgain(kept(`amqp-${name}`)).violations[0]!;
  const lines = story.map(({ text }) => text.replace(/order-\d+/g, 'M'));
  expect(lines).toContain(step);
  expect([...lines, cause, fix].join('\n')).not.toMatch(KAFKA_WORDS);
});

test('the rounds of a requeue loop are one step of its story', () => {
  const { story } = judgeAgain(kept('amqp-delivery-limit')).violations[0]!;
  expect(story.slice(3, 7).map(({ text }) => text.replace(/order-\d+/g, 'M'))).toEqual([
    'Instance 1 rejected M with requeue.',
    'It got M from queue orders, marked as redelivered.',
    'It sent "POST /" to downstream (result: 503).',
    'The last 3 steps were repeated 2 more times.',
  ]);
});

test('a story places a stored message in a queue, and not in its exchange', () => {
  const saved = JSON.stringify(kept('amqp-transient-message')).replaceAll('queue orders', 'exchange shop (paid)');
  const { story } = judgeAgain(JSON.parse(saved)).violations[0]!;
  expect(story.at(-2)!.text).toMatch(/was no longer in the durable queue bound to exchange shop \(paid\)\.$/);
});
