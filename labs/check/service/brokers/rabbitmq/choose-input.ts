/** Chooses the queue that gets mqlab's messages, and the exchange and routing key with which they arrive. */

import { RABBITMQ } from '../../broker-terms.ts';
import { frameworkWith } from '../../frameworks/list.ts';
import { hasDeadLetterName } from '../../judge/dead-letter-topics.ts';
import { CheckSetupError } from '../../result.ts';
import type { Binding, Route, Topology } from './topology.ts';

interface InputOptions {
  readonly queue?: string | undefined;
  readonly exchange?: string | undefined;
  readonly routingKey?: string | undefined;
  readonly task?: string | undefined;
}

interface Input {
  readonly route: Route;
  /** The consumed queues that the route reaches. */
  readonly queues: readonly string[];
  /** For people. */
  readonly text: string;
}

/** Takes the place of a wildcard in a binding. */
const WORD = 'mqlab';

/**
 * @param consumed The queues that the service consumes.
 * @throws CheckSetupError if the choice is not clear, or if the options contradict the service's bindings.
 */
export function chooseInput(
  topology: Topology,
  consumed: readonly string[],
  options: InputOptions,
  service: string,
): Input {
  const candidates = options.queue === undefined ? candidatesOf(topology, consumed) : [options.queue];
  const given = { ...options, ...routeOfTask(topology, candidates, options) };
  const inputs = candidates.map((queue) => {
    const route = routeTo(queue, topology, given);
    const reached = topology.route(route).filter((each) => consumed.includes(each));
    return { queue, route, reached };
  });
  const matching = inputs.filter(({ queue, reached }) => reached.includes(queue));
  const choices = matching.length > 0 && (given.exchange ?? given.routingKey) !== undefined ? matching : inputs;
  const chosen = choices.find(({ queue, reached }) =>
    choices.every((each) => [queue, ...reached].includes(each.queue)),
  );
  if (chosen === undefined) {
    const names = choices.map(({ queue }) => queue).join(', ');
    throw new CheckSetupError(`${service} consumes the queues ${names}. Choose the one to publish to with --queue.`);
  }
  const { queue, route, reached } = chosen;
  const keys = topology.bindingsOf(queue).flatMap((each) => (each.exchange === route.exchange ? each.routingKey : []));
  if (!reached.includes(queue) && keys.length > 0)
    throw new CheckSetupError(
      `--routing-key ${route.routingKey}: the exchange ${route.exchange} does not route it to the queue ${queue}, which is bound with ${keys.map((key) => `"${key}"`).join(', ')}.`,
    );
  const queues = [...new Set([queue, ...reached])];
  const through = route.exchange === '' ? 'the default exchange' : `the exchange ${route.exchange}`;
  const isGuess = given.routingKey === undefined && (keys.length > 1 || keys.some((key) => /[*#]/.test(key)));
  const text = `The queue ${queues.join(' and the queue ')}, from ${through} with the routing key "${route.routingKey}".`;
  return { route, queues, text: isGuess ? `${text} For another key, add --routing-key.` : text };
}

/** The name of a task is its routing key if a binding selects that name, unless the user has given a key. */
export function routeOfTask(
  topology: Topology,
  queues: readonly string[],
  { task, exchange, routingKey }: InputOptions,
): Pick<Route, 'exchange' | 'routingKey'> | undefined {
  if (task === undefined || routingKey !== undefined) return undefined;
  const bindings = queues.flatMap((queue) => {
    const hasOtherWay = topology.bindingsOf(queue).some((each) => !isForRetries(each, topology));
    return topology
      .bindingsFor(queue, task)
      .filter((each) =>
        exchange === undefined ? !(hasOtherWay && isForRetries(each, topology)) : each.exchange === exchange,
      );
  });
  // A queue that takes every key, as for an audit log, is not where the task's handler is.
  const binding =
    bindings.find((each) => each.routingKey === task) ??
    bindings.find((each) => queues.length === 1 || /[^#*.]/.test(each.routingKey));
  return binding && { exchange: binding.exchange, routingKey: task };
}

/** The exchange through which retries return is not the way in. */
function isForRetries({ exchange }: Binding, { queues }: Topology): boolean {
  return [...queues.values()].some(({ table }) => table['x-dead-letter-exchange'] === exchange);
}

/** Leaves out the queues for replies, dead letters and retries, unless there are no others. */
function candidatesOf(topology: Topology, consumed: readonly string[]): readonly string[] {
  const isReply = (queue: string): boolean =>
    queue.startsWith('amq.rabbitmq.') ||
    (topology.queues.get(queue)?.isExclusive === true && topology.bindingsOf(queue).length === 0);
  const reaches = (from: string, to: string): boolean => topology.reach([from], routeTo(from, topology, {})).has(to);
  const isDownstream = (queue: string): boolean =>
    consumed.some((each) => reaches(each, queue) && !reaches(queue, each));
  const isNamed = (queue: string): boolean => hasDeadLetterName(queue) || /retry/i.test(queue);
  const isOfFramework = (queue: string): boolean => frameworkWith('secondary', RABBITMQ, queue) !== undefined;
  return [isReply, isOfFramework, isDownstream, isNamed].reduce(
    (left, isSecondary) => (left.every(isSecondary) ? left : left.filter((each) => !isSecondary(each))),
    consumed,
  );
}

function routeTo(queue: string, topology: Topology, { exchange, routingKey }: InputOptions): Route {
  const routeOf = (binding: Binding): Route => ({
    exchange: binding.exchange,
    routingKey: routingKey ?? keyFor(binding, topology),
    headers: Object.fromEntries(Object.entries(binding.table).filter(([name]) => !name.startsWith('x-'))),
  });
  const routes = topology
    .bindingsOf(queue)
    .filter((each) => each.exchange === (exchange ?? each.exchange))
    .toSorted((a, b) => Number(isForRetries(a, topology)) - Number(isForRetries(b, topology)))
    .map(routeOf);
  const direct = { exchange: exchange ?? '', routingKey: routingKey ?? queue, headers: {} };
  return routes.find((each) => topology.route(each).includes(queue)) ?? routes[0] ?? direct;
}

function keyFor({ exchange, routingKey }: Binding, topology: Topology): string {
  if ((topology.typeOf(exchange) ?? 'topic') !== 'topic') return routingKey;
  return routingKey.replace(/(?<=^|\.)[*#](?=\.|$)/g, WORD);
}
