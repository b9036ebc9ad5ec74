import { expect, test } from 'vitest';
import type { ServiceCheck } from '../options.ts';
import { settingsOf } from '../setup/settings.ts';
import { Conversation } from './conversation.ts';
import { DeadLetters } from './dead-letters.ts';
import { Messages } from './messages.ts';

/** Whether the first of three messages counts as a dead letter after the service has written it to the topic. */
async function isDeadLetter(topic: string, behavior: string, more: Partial<ServiceCheck>): Promise<boolean> {
  const settings = settingsOf({ command: 'app', topic: 'orders', message: '{"id":"{id}","sku":"tea"}', ...more });
  const conversation = new Conversation(await Messages.open(settings), 1, ['orders']);
  const deadLetters = new DeadLetters(settings, conversation);
  const batch = [0, 0, 0].map((partition) => conversation.messages.next(partition));
  conversation.batch = new Set(batch);
  deadLetters.isBaseline = behavior.includes('without faults');
  if (behavior.includes('failure')) conversation.noteFailedCall([batch[behavior.includes('another') ? 1 : 0]!]);
  if (behavior.includes('is read')) conversation.traits.fetchedTopics.add(topic);
  const records: { text: string }[] = [];
  for (const message of behavior.includes('every') ? batch : batch.slice(0, 1)) {
    deadLetters.onProduce({ name: 'Instance 1', service: '', isSignaled: false }, topic, message);
    message.forwardedTo.add(topic);
    records.push({ text: behavior.includes('the id') ? message.id : JSON.stringify({ original: message.value }) });
    await deadLetters.read(() => ({ read: async () => records }));
  }
  return batch[0]!.deadLetter === topic;
}

test.for([
  ['sixin', 'a copy after a failure', {}, true],
  ['sixin', 'a copy after a failure', { expect: 'topic *=exactly-once' }, true],
  ['sixin', 'a copy after a failure', { expect: 'topic sixin=at-least-once' }, false],
  ['sixin', 'a copy after a failure, and is read', {}, false],
  ['sixin', "a copy after another message's failure", {}, false],
  ['alerts', 'only the id after a failure', {}, false],
  ['orders.DLT', 'a copy after a failure, and is read', {}, true],
  ['orders.DLT', 'a copy after a failure', { expect: 'orders=exactly-once' }, true],
  ['ordersDLQ', 'one message without faults', {}, true],
  ['midlthread', 'one message without faults', {}, false],
  ['dlt-ledger', 'every message without faults', {}, false],
  ['parked', 'every message without faults', { deadLetterTopic: 'parked' }, true],
] as const)('a topic %s that gets %s, with %j, holds dead letters: %s', async ([topic, behavior, more, expected]) => {
  expect(await isDeadLetter(topic, behavior, more)).toBe(expected);
});
