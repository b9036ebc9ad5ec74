/** Reads the file of `--definitions`, and creates its topology. RabbitMQ exports such a file, and AMQP cannot list it. */
import type { ConfirmChannel } from 'amqplib';
import * as v from 'valibot';
import { readNamedText } from '../../discovery/text-file.ts';
import { CheckSetupError } from '../../result.ts';
import type { Table } from './fields.ts';
import { ROOT_START } from './namespace/names.ts';
import type { Policy } from './server-defaults.ts';
import { BUILT_IN_EXCHANGES } from './topology.ts';
import type { VirtualHost } from './virtual-host.ts';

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
const RULE = v.object({
  pattern: v.optional(v.string()),
  'apply-to': v.optional(v.string(), 'all'),
  priority: v.optional(v.number(), 0),
  definition: table,
});
const named = { vhost: inHost.vhost, name: v.string() };
const queueType = { default_queue_type: v.fallback(v.optional(v.string()), undefined) };
const hostSettings = { ...queueType, metadata: v.fallback(v.optional(v.object(queueType)), undefined) };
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
  policies: listOf({ ...named, ...RULE.entries }),
  parameters: listOf({ ...named, component: v.optional(v.string()), value: v.optional(v.unknown()) }),
  vhosts: listOf({ name: v.string(), ...hostSettings }),
  // The export of one virtual host has its settings at the top.
  ...hostSettings,
});

type File = v.InferOutput<typeof FILE>;

export interface Definitions extends Pick<File, 'queues' | 'exchanges' | 'bindings'> {
  /** Undefined if the file has no such list. */
  readonly policies: readonly Policy[] | undefined;
  /** The default of the virtual host. */
  readonly queueType: string | undefined;
}

/**
 * Leaves out what an application has created for as long as it runs.
 * @param vhost Selects one, if the file has several.
 * @throws CheckSetupError
 */
export function readDefinitions(path: string, vhost: string): Definitions {
  const reject = (problem: string): never =>
    fail(`--definitions ${path}: ${problem}. Expected a file that rabbitmqctl export_definitions has written.`);
  const text = readNamedText(`--definitions ${path}`, path, 'json');
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    // The parser's message would quote the file, which has password hashes.
    reject('it is not JSON');
  }
  const { output, issues } = v.safeParse(FILE, json, { abortEarly: true });
  if (issues !== undefined) reject(`${v.getDotPath(issues[0]) ?? 'its content'} is missing or has the wrong type`);
  const file = output as File;
  const policies = policiesIn(file);
  const topology = [...file.queues, ...file.exchanges, ...file.bindings];
  const owned = topology.length > 0 ? topology : [...policies, ...file.vhosts.map(({ name }) => ({ vhost: name }))];
  const hosts = [...new Set(owned.map((each) => each.vhost))];
  if (hosts.length === 0) reject('it has no queue, exchange or binding');
  const chosen = hosts.length === 1 ? hosts[0] : vhost;
  if (!hosts.includes(chosen))
    fail(
      `--definitions ${path} has the virtual hosts ${hosts.join(', ')}, and the check uses ${vhost}. Export only one, as the management UI can.`,
    );
  const isChosen = (each: { vhost?: string | undefined }): boolean => (each.vhost ?? chosen) === chosen;
  const isLasting = (each: Definitions['queues'][number]): boolean =>
    isChosen(each) && !each.auto_delete && !['amq.', ROOT_START].some((start) => each.name.startsWith(start));
  const [queues, exchanges] = [file.queues.filter(isLasting).map(withType), file.exchanges.filter(isLasting)];
  const names = {
    queue: new Set(queues.map(({ name }) => name)),
    exchange: new Set([...exchanges.map(({ name }) => name), ...Object.keys(BUILT_IN_EXCHANGES)]),
  };
  const bindings = file.bindings.filter(
    (each) => isChosen(each) && names.exchange.has(each.source) && names[each.destination_type].has(each.destination),
  );
  const host = file.vhosts.find(({ name }) => name === (chosen ?? vhost)) ?? file;
  const hasPolicies = policies.length > 0 || 'policies' in (json as object);
  const queueType = host.metadata?.default_queue_type ?? host.default_queue_type;
  return { queues, exchanges, bindings, policies: hasPolicies ? policies.filter(isChosen) : undefined, queueType };
}

/** An operator policy is exported as a runtime parameter, whose value can be a list of pairs. */
function policiesIn({ policies, parameters }: File): Policy[] {
  const objectOf = (value: unknown): Table =>
    Array.isArray(value) ? Object.fromEntries(value.filter(Array.isArray)) : { ...(value as Table) };
  const ofOperator = parameters
    .filter(({ component }) => component === 'operator_policy')
    .map(({ vhost, name, value }) => {
      const rule = v.safeParse(RULE, { ...objectOf(value), definition: objectOf(objectOf(value).definition) });
      return { ...(rule.success ? rule.output : v.parse(RULE, {})), vhost, name, isOperator: true };
    });
  return [...policies.map((each) => ({ ...each, isOperator: false })), ...ofOperator];
}

/** RabbitMQ 4 also exports `classic` as an argument, with which a declaration without it would conflict on RabbitMQ 3. */
function withType(queue: File['queues'][number]): File['queues'][number] {
  const { 'x-queue-type': type, ...rest } = queue.arguments as Table;
  return { ...queue, type: typeof type === 'string' ? type : queue.type, arguments: rest };
}

/** @throws CheckSetupError */
export async function createDefinitions(definitions: Definitions, host: VirtualHost): Promise<void> {
  const { admin, topology, defaults } = host;
  const create = (what: string, work: (channel: ConfirmChannel) => Promise<unknown>): Promise<unknown> =>
    admin.run(work).catch(({ message }: Error) => fail(`--definitions: cannot create ${what}. ${message}`));
  for (const { name, type, durable, internal, arguments: given } of definitions.exchanges) {
    const table = { ...given, ...defaults.forExchange(name, given) };
    await create(`the exchange ${name} of the type ${type}`, (channel) =>
      channel.assertExchange(name, type, { durable, internal, arguments: table }),
    );
    topology.exchanges.set(name, { type, table });
  }
  for (const { name, durable, arguments: given } of definitions.queues) {
    const table = { ...given, ...defaults.forQueue(name, given, durable) };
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
