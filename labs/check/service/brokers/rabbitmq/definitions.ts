/** Reads the file of `--definitions`, and creates its topology. RabbitMQ exports such a file, and AMQP cannot list it. */
import type { ConfirmChannel } from 'amqplib';
import * as v from 'valibot';
import { readTextIfAny } from '../../discovery/text-file.ts';
import { CheckSetupError } from '../../result.ts';
import type { Admin } from './admin.ts';
import { ROOT_START } from './namespace/names.ts';
import { BUILT_IN_EXCHANGES, type Topology } from './topology.ts';

const flag = (fallback: boolean) => v.optional(v.boolean(), fallback);
// An empty table can be exported as an empty list.
const table = v.optional(
  v.union([
    v.pipe(
      v.strictTuple([]),
      v.transform(() => ({})),
    ),
    v.record(v.string(), v.unknown()),
  ]),
  {},
);
const inHost = { vhost: v.optional(v.string()), arguments: table };
const declared = { ...inHost, name: v.string(), durable: flag(true), auto_delete: flag(false) };
const listOf = <T extends v.ObjectEntries>(entries: T) => v.optional(v.array(v.object(entries)), []);
const FILE = v.object({
  queues: listOf({ ...declared, type: v.optional(v.string()) }),
  exchanges: listOf({ ...declared, type: v.string(), internal: flag(false) }),
  bindings: listOf({
    ...inHost,
    source: v.string(),
    destination: v.string(),
    destination_type: v.picklist(['queue', 'exchange']),
    routing_key: v.optional(v.string(), ''),
  }),
  policies: listOf({ vhost: inHost.vhost, name: v.string() }),
});

export type Definitions = v.InferOutput<typeof FILE>;

/**
 * Leaves out what an application has created for as long as it runs.
 * @param vhost Selects one, if the file has several.
 * @throws CheckSetupError
 */
export function readDefinitions(path: string, vhost: string): Definitions {
  const reject = (problem: string): never =>
    fail(`--definitions ${path}: ${problem}. Expected a file that rabbitmqctl export_definitions has written.`);
  const text = readTextIfAny(path) ?? reject('no such file');
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    // The parser's message would quote the file, which has password hashes.
    reject('it is not JSON');
  }
  const { output, issues } = v.safeParse(FILE, json, { abortEarly: true });
  if (issues !== undefined) reject(`${v.getDotPath(issues[0]) ?? 'its content'} is missing or has the wrong type`);
  const file = output as Definitions;
  const hosts = [...new Set([...file.queues, ...file.exchanges, ...file.bindings].map((each) => each.vhost))];
  if (hosts.length === 0) reject('it has no queue, exchange or binding');
  const chosen = hosts.length === 1 ? hosts[0] : vhost;
  if (!hosts.includes(chosen))
    fail(
      `--definitions ${path} has the virtual hosts ${hosts.join(', ')}, and the check uses ${vhost}. Export only one, as the management UI can.`,
    );
  const isChosen = (each: { vhost?: string | undefined }): boolean => (each.vhost ?? chosen) === chosen;
  const isLasting = (each: Definitions['queues'][number]): boolean =>
    isChosen(each) && !each.auto_delete && !['amq.', ROOT_START].some((start) => each.name.startsWith(start));
  const [queues, exchanges] = [file.queues.filter(isLasting), file.exchanges.filter(isLasting)];
  const names = {
    queue: new Set(queues.map(({ name }) => name)),
    exchange: new Set([...exchanges.map(({ name }) => name), ...Object.keys(BUILT_IN_EXCHANGES)]),
  };
  const bindings = file.bindings.filter(
    (each) => isChosen(each) && names.exchange.has(each.source) && names[each.destination_type].has(each.destination),
  );
  return { queues, exchanges, bindings, policies: file.policies.filter(isChosen) };
}

/** @throws CheckSetupError */
export async function createDefinitions(definitions: Definitions, admin: Admin, topology: Topology): Promise<void> {
  const create = (what: string, work: (channel: ConfirmChannel) => Promise<unknown>): Promise<unknown> =>
    admin.run(work).catch(({ message }: Error) => fail(`--definitions: cannot create ${what}. ${message}`));
  for (const { name, type, durable, internal, arguments: table } of definitions.exchanges) {
    await create(`the exchange ${name} of the type ${type}`, (channel) =>
      channel.assertExchange(name, type, { durable, internal, arguments: table }),
    );
    topology.exchanges.set(name, { type, table });
  }
  for (const { name, type, durable, arguments: given } of definitions.queues) {
    const { 'x-queue-type': queueType = type, ...rest } = given as Record<string, unknown>;
    // RabbitMQ 4 also exports the default type, with which a declaration without one would conflict on RabbitMQ 3.
    const table = queueType === 'quorum' || queueType === 'stream' ? { ...rest, 'x-queue-type': queueType } : rest;
    await create(`the queue ${name}`, (channel) => channel.assertQueue(name, { durable, arguments: table }));
    topology.queues.set(name, { isDurable: durable, isExclusive: false, isAutoDelete: false, table });
  }
  for (const binding of definitions.bindings) {
    const { source: exchange, destination: to, routing_key: routingKey, arguments: table } = binding;
    const isToExchange = binding.destination_type === 'exchange';
    await create(`the binding from ${exchange} to ${to}`, (channel) =>
      channel[isToExchange ? 'bindExchange' : 'bindQueue'](to, exchange, routingKey, table),
    );
    topology.bind({ exchange, routingKey, table, to, ...(isToExchange && { isToExchange }) });
  }
}

function fail(message: string): never {
  throw new CheckSetupError(message);
}
