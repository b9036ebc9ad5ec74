/**
 * The SASL users in Bitnami's variables. PLAIN has a list of users for each listener. SCRAM has one list for each
 * mechanism, which every listener accepts.
 *
 * Invariant: within one list, the image's default password never replaces a password that was given.
 */
import { interBrokerListenerOf } from '../../broker/config/listener-config.ts';
import { mechanismTo } from '../../broker/config/node-login.ts';
import { controllerNamesOf, isStandalone } from '../../broker/config/quorum-config.ts';
import { jaasName, mechanismsOf } from '../../broker/config/security-settings.ts';
import { ConfigValues } from '../../broker/config/values.ts';
import { jaasText } from '../../security/jaas.ts';
import { moduleName } from '../../security/jaas-options.ts';
import { UsageError } from '../../support/usage-error.ts';
import { listenersWithSasl, requireSaslListener, supply } from './secure-listeners.ts';
import type { Settings } from './variables.ts';

export interface ScramUser {
  readonly name: string;
  readonly password: string;
  readonly mechanism: string;
}

interface User {
  readonly name: string;
  /** Undefined if its variable is not set. */
  readonly password: string | undefined;
  readonly variable: string;
}

/** A mechanism of a listener. `node` is how this node authenticates to others. */
interface Login {
  readonly listener: string;
  readonly mechanism: string;
  readonly node: User | undefined;
  readonly users: readonly User[];
}

type Taken = ReadonlyMap<string, string>;

const DEFAULT_PASSWORD = 'bitnami';
const isScram = (mechanism: string): boolean => mechanism.startsWith('SCRAM-');

/** Adds the JAAS settings that are missing, and returns the SCRAM users of a new cluster. */
export function addUsers(settings: Settings, taken: Taken, warnings: string[]): ScramUser[] {
  const [named] = [...taken.keys()].filter((name) => /_USERS?$/.test(name));
  if (named !== undefined) requireSaslListener(settings, named);
  const logins = loginsOf(settings, taken);
  const defaults = new Set<string>();
  const scramUsers = new Map<string, ScramUser>();
  for (const login of logins) {
    const { listener, mechanism, node, users } = login;
    const list = isScram(mechanism)
      ? logins.flatMap((each) => (each.mechanism === mechanism ? each.users : []))
      : users;
    const passwordOf = ({ name, variable }: User): string => {
      const password = givenPassword(name, list, mechanism);
      if (password === undefined) defaults.add(variable);
      return password ?? DEFAULT_PASSWORD;
    };
    const options = new Map<string, string>();
    if (node !== undefined) options.set('username', node.name).set('password', passwordOf(node));
    for (const user of users) {
      const { name } = user;
      if (isScram(mechanism)) scramUsers.set(`${mechanism} ${name}`, { name, password: passwordOf(user), mechanism });
      else options.set(`user_${name}`, passwordOf(user));
    }
    supply(settings, jaasName(listener, mechanism), jaasText({ module: moduleName(mechanism), options }));
  }
  for (const name of defaults) warnings.push(`${name} is not set: using the image's well-known default password`);
  return [...scramUsers.values()];
}

/** The image's default users exist only if the configuration has no JAAS entry of its own. */
function loginsOf(settings: Settings, taken: Taken): Login[] {
  const config = new ConfigValues(settings);
  const hasOwnJaas = [...settings.keys()].some((name) => /^listener\.name\..*\.sasl\.jaas\.config$/.test(name));
  const usersOf = (users: string, variable: string, defaultName: string, isNeeded: boolean): User[] => {
    if (!taken.has(users) && !taken.has(variable) && (hasOwnJaas || !isNeeded)) return [];
    const listOf = (text: string): string[] => (users.endsWith('S') ? text.split(/[,;\s]+/).filter(Boolean) : [text]);
    const names = listOf(taken.get(users) ?? defaultName);
    const passwords = taken.has(variable) ? listOf(taken.get(variable)!) : [undefined];
    if (names.length !== passwords.length)
      throw new UsageError(`${variable} must have one password for each user in ${users}`);
    return names.map((name, index) => ({ name, password: passwords[index], variable }));
  };
  return listenersWithSasl(settings).flatMap((listener) => {
    const isOfControllers = controllerNamesOf(config).has(listener);
    const [ofNode] = isOfControllers
      ? usersOf('KAFKA_CONTROLLER_USER', 'KAFKA_CONTROLLER_PASSWORD', 'controller_user', true)
      : listener === interBrokerListenerOf(config)
        ? usersOf('KAFKA_INTER_BROKER_USER', 'KAFKA_INTER_BROKER_PASSWORD', 'user', !isStandalone(config))
        : [];
    const clients = isOfControllers ? [] : usersOf('KAFKA_CLIENT_USERS', 'KAFKA_CLIENT_PASSWORDS', 'user', true);
    if (ofNode === undefined && clients.length === 0) return [];
    const used = mechanismTo(config, isOfControllers ? 'controllers' : 'brokers');
    return mechanismsOf(config, listener).flatMap((mechanism) => {
      if (mechanism !== 'PLAIN' && !isScram(mechanism)) return [];
      // Clients can use any SCRAM user, so the image creates that of a node only for the mechanism that nodes use.
      const node = mechanism === 'PLAIN' || mechanism === used ? ofNode : undefined;
      return [{ listener, mechanism, node, users: node === undefined ? clients : [...clients, node] }];
    });
  });
}

/** With PLAIN, the later of two passwords applies to its own listener only. With SCRAM, it would apply to all. */
function givenPassword(name: string, list: readonly User[], mechanism: string): string | undefined {
  const given = list.filter((user) => user.name === name && user.password !== undefined);
  const last = given.at(-1);
  const other = given.find(({ password }) => password !== last?.password);
  if (other !== undefined && isScram(mechanism)) {
    throw new UsageError(
      `${other.variable} and ${last?.variable} have different passwords for the ${mechanism} user ${name}. ` +
        'Use the same password, or different user names',
    );
  }
  return last?.password;
}
