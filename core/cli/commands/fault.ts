import { Command } from 'commander';
import { isLoopbackName } from '../../ports/loopback.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { command, type Flag, flag } from '../kit/flags.ts';
import { sayJson } from '../kit/output.ts';

/**
 * `mqlab fault`: a client of the control API. Each subcommand sends one request and prints the response as JSON, with
 * one line per element of a list. The server validates the values.
 */
type Flags = Readonly<Record<string, string | undefined>>;
type Request = readonly [method: string, path: string, body?: object];

const CONTROL_URL = 'MQLAB_CONTROL_URL';
const NUMERIC = ['partition', 'broker', 'skip', 'times', 'error', 'ms', 'request'];

const BROKER_ACTIONS: Readonly<Record<string, string>> = {
  kill: 'Kill a broker with SIGKILL',
  'power-off': 'Kill a broker and discard the data that it has not fsynced',
  shutdown: 'Shut a broker down cleanly',
  start: 'Start a stopped broker with its data',
  restart: 'Shut a broker down cleanly and start it again',
  pause: 'Freeze a broker, as in a long GC pause',
  resume: 'Resume a paused broker',
  isolate: 'Stall all traffic of a broker',
};

const ruleFlags = (): Flag[] => [
  flag('--api <name>', 'Match requests of this API, such as Produce or OffsetCommit'),
  flag('--topic <name>', 'Match requests for this topic'),
  flag('--partition <n>', 'Match requests for this partition'),
  flag('--group <id>', 'Match requests for this group'),
  flag('--transactional-id <id>', 'Match requests with this transactional ID'),
  flag('--client-id <id>', 'Match requests with this client ID'),
  flag('--broker <id>', 'Match requests to this broker'),
  flag('--skip <n>', 'Let this many matching requests pass first (default: 0)'),
  flag('--times <n>', 'How often the rule fires: a number or "always" (default: 1)'),
  flag('--error <name>', 'For the action error: the name or code of a Kafka error'),
  flag('--ms <n>', 'For the action delay: the delay in milliseconds'),
  flag('--keep-open', 'For the action drop-response: leave the connection open, so that the client times out'),
];

export function faultCommand(): Command {
  const fault = new Command('fault').description(
    'Inject faults into a broker, cluster or proxy that has a --control-port',
  );
  const add = (
    usage: string,
    about: string,
    requestOf: (args: string[], flags: Flags) => Request,
    flags: Flag[] = [],
  ) => {
    const [name, ...names] = usage.split(' ');
    const control = flag('--control <url>', `URL or port of the control API (default: $${CONTROL_URL})`);
    const made = command({ name: name!, about, flags: [control, ...flags] });
    for (const each of names) made.argument(each);
    made.action(() => {
      const { control: url, ...given } = made.opts<Flags>();
      return send(baseUrl(url), requestOf(made.args, given));
    });
    fault.addCommand(made);
  };
  const rule = (id: string | undefined): string => (id === undefined ? '/rules' : `/rules/${part(id)}`);

  add(
    'add <action>',
    'Add a rule. The action is error, delay, hold, drop-request, drop-response or disconnect',
    ([action], { keepOpen, ...flags }) => ['POST', '/rules', { ...bodyOf(flags), action, close: keepOpen && false }],
    ruleFlags(),
  );
  add('list [rule]', 'List the rules and how often they fired', ([id]) => ['GET', rule(id)]);
  add('delete [rule]', 'Delete one rule, or all', ([id]) => ['DELETE', rule(id)]);
  add(
    'release <rule>',
    'Release the requests that a rule holds',
    ([id], flags) => ['POST', `${rule(id)}/release`, bodyOf(flags)],
    [flag('--request <id>', 'Release only this request')],
  );
  add(
    'requests',
    'List the latest client requests',
    (_, flags) => ['GET', `/requests?${new URLSearchParams(flags as Record<string, string>)}`],
    [
      flag('--api <name>', 'List only requests of this API'),
      flag('--after <id>', 'List only requests with a higher ID'),
    ],
  );
  add('brokers', 'List the brokers and their states', () => ['GET', '/brokers']);
  for (const [action, about] of Object.entries(BROKER_ACTIONS)) {
    add(`${action} <broker>`, about, ([id]) => ['POST', `/brokers/${part(id)}/${action}`]);
  }
  add('cut <broker> <other>', 'Stall the traffic between two brokers', (ids) => [
    'POST',
    '/links/cut',
    { between: ids.map((id) => wholeNumber('broker', id, 0)) },
  ]);
  add('heal [broker]', 'Restore the network of one broker, or of all', ([id]) => [
    'POST',
    id === undefined ? '/links/heal' : `/brokers/${part(id)}/heal`,
  ]);
  add('reset', 'Delete all rules, heal the network, and resume or start every broker', () => ['POST', '/reset']);
  add('partitions <topic>', 'List the leader and ISR of each partition', ([topic]) => [
    'GET',
    `/topics/${part(topic)}`,
  ]);
  add(
    'move-leader <topic> <partition>',
    'Move the leadership of a partition',
    ([topic, partition], flags) => ['POST', `/topics/${part(topic)}/${part(partition)}/move-leader`, bodyOf(flags)],
    [flag('--broker <id>', 'The new leader (default: another member of the ISR)')],
  );
  add('groups [group]', 'List the groups, or the members of one', ([id]) => [
    'GET',
    id === undefined ? '/groups' : `/groups/${part(id)}`,
  ]);
  add(
    'evict <group>',
    'Remove members from a group, which forces a rebalance',
    ([id], flags) => ['POST', `/groups/${part(id)}/evict`, flags],
    [flag('--member <id>', 'A member ID, group.instance.id or client ID (default: all members)')],
  );
  return fault;
}

const part = (text: string | undefined): string => encodeURIComponent(text!);

function bodyOf(flags: Flags): object {
  const isNumber = (name: string, value: string): boolean => NUMERIC.includes(name) && /^-?\d+$/.test(value);
  return Object.fromEntries(
    Object.entries(flags).map(([name, value]) => [name, isNumber(name, value!) ? Number(value) : value]),
  );
}

function baseUrl(given = process.env[CONTROL_URL]): string {
  if (given === undefined) throw new UsageError(`--control or ${CONTROL_URL} is required: the URL in the ready line`);
  const url = /^\d+$/.test(given) ? `http://127.0.0.1:${given}` : given;
  if (URL.canParse(url) && url.startsWith('http://') && isLoopbackName(new URL(url).host)) return new URL(url).origin;
  throw new UsageError(`--control ${given}: expected a port, or a URL such as http://127.0.0.1:9099`);
}

async function send(url: string, [method, path, body]: Request): Promise<void> {
  const request = { method, body: body === undefined ? null : JSON.stringify(body), redirect: 'error' } as const;
  const response = await fetch(url + path, request).catch((error: Error) => {
    throw new Error(`Cannot reach the control API at ${url}: ${((error.cause as Error | undefined) ?? error).message}`);
  });
  const result: unknown = await response.json().catch(() => {
    throw new Error(`${url} is not a control API: its response is not JSON`);
  });
  if (!response.ok) {
    const { error = `HTTP ${response.status}` } = result as { error?: string };
    throw response.status === 400 || response.status === 404 ? new UsageError(error) : new Error(error);
  }
  for (const each of Array.isArray(result) ? result : [result]) sayJson(each);
}
