/** A published message, for `--capture`. */
import type { Publication } from '../../rig/publication.ts';
import type { Content } from './frames.ts';
import { propertyNamed, specifiedName } from './properties.ts';
import type { Route, Topology } from './topology.ts';

export function publicationOf(
  { exchange, routingKey }: Omit<Route, 'headers'>,
  { properties: { headers, isPersistent, expiration, userId, others, ...ids }, body }: Content,
  destinations: readonly (readonly [destination: string, queue: string])[],
  topology: Topology,
): Publication {
  // Such a queue has another name in each instance.
  const isTemporary = (queue: string): boolean =>
    queue.startsWith('amq.') ||
    topology.queues.get(queue)?.isExclusive === true ||
    topology.queues.get(queue)?.isAutoDelete === true;
  const routeTo = (queue: string): object =>
    exchange === '' ? { queue } : { ...(!isTemporary(queue) && { queue }), exchange, routingKey };
  const isPlain = ([name, value]: [string, unknown]): boolean => typeof value === 'string' && !propertyNamed(name);
  const typed = Object.entries(headers).filter((each) => !isPlain(each));
  // The reply queue of a direct reply ends with its caller.
  const given = Object.entries({
    ...others,
    ...ids,
    ...(others.replyTo.startsWith('amq.') && { replyTo: 'mqlab-replies' }),
  });
  const leftOut = [expiration && 'expiration', userId && 'user_id'].filter(Boolean).join(' and ');
  return {
    routes: new Map(destinations.map(([destination, queue]) => [destination, routeTo(queue)])),
    body,
    headers: Object.fromEntries(Object.entries(headers).filter(isPlain)) as Record<string, string>,
    properties: {
      ...Object.fromEntries(given.flatMap(([name, value]) => (value ? [[specifiedName(name), value]] : []))),
      ...(typed.length > 0 && { headers: Object.fromEntries(typed) }),
    },
    notes: [
      ...(isPersistent
        ? []
        : [
            "The producer's message is transient, so a restart of RabbitMQ may lose it. A check sends persistent ones.",
          ]),
      ...(leftOut === '' ? [] : [`A check sends the message without its ${leftOut}.`]),
    ],
  };
}
