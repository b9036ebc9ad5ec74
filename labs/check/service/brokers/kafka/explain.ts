/** Says why a service that has connected to Kafka does not consume its topic, or may not accept a record. */
import type { RigView } from '../../rig/broker.ts';
import type { Message } from '../../rig/messages.ts';
import type { Problem } from '../../symptom.ts';

/** Whether the service's first fetch left out the messages that were already there. */
function isSkippingBacklog({ latest, conversation }: RigView): boolean {
  return conversation.firstDeliveryAtMs === null && [...latest!.positions.values()].some((offset) => offset > 0);
}

export function whyNotConsuming(service: string, rig: RigView): Problem {
  const { settings } = rig;
  const { topic } = settings;
  const { apis, groups, requestedTopics } = rig.conversation.traits;
  if (apis.has('ShareGroupHeartbeat'))
    return {
      text: `${service} uses a share group, which mqlab check does not support.`,
      symptom: { type: 'share-group' },
    };
  if (isSkippingBacklog(rig))
    return {
      text: `${service} started at an offset that it has stored itself. Clear its stored offsets with --reset.`,
      symptom: { type: 'stored-offsets' },
    };
  if (topic === undefined)
    return { text: `${service} connected to Kafka, but read no topic. For a producer, use --send.` };
  const others = [...requestedTopics].filter((name) => name !== topic && name !== settings.effectsTopic);
  const hint = others.length > 0 ? `It asked for ${others.slice(0, 5).join(', ')}. Is --topic right?` : '';
  if (groups.size === 0 || !requestedTopics.has(topic)) {
    return {
      text: `${service} connected to Kafka, but never subscribed to ${topic}. ${hint || 'Is --topic right?'}`,
      symptom: { type: 'not-subscribed', topic, others },
    };
  }
  return {
    text: `${service} joined group ${[...groups].join(', ')}, but never fetched from ${topic}. ${hint}`,
    symptom: { type: 'not-fetching', topic, others },
  };
}

export function describe({ key, headers }: Message): { details: string; advice: string } {
  const names = headers.map((each) => each.key).join(', ');
  return {
    details: `, with the key ${key} and ${names === '' ? 'no headers' : `the headers ${names}`}`,
    advice: '--key, --key-format and --header change the rest of the record.',
  };
}
