/**
 * Fills in the options that the user has left out, from the service's configuration and from one start of it.
 *
 * Invariants:
 * - The service does not start while its configuration names a database that is not on loopback, unless the user has
 *   named the effects.
 * - A server that the user has not named becomes a dependency only if it is an empty store. An HTTP API gets a stub.
 */

import { resolve } from 'node:path';
import { BROKERS } from '../brokers/list.ts';
import { meaningOf } from '../discovery/addresses.ts';
import { defaultVariables } from '../discovery/brokers/redirects.ts';
import { readConfiguration } from '../discovery/configuration.ts';
import { discoverDependencies, requireLoopback } from '../discovery/discover.ts';
import { frameworkNamed, frameworkWith } from '../frameworks/list.ts';
import { isIsolated } from '../isolation/availability.ts';
import type { ServiceCheck } from '../options.ts';
import { Footprint } from '../rig/footprint.ts';
import { previewGate } from '../rig/real/gate.ts';
import { checkReachable } from '../rig/real/sockets.ts';
import { Rig } from '../rig/rig.ts';
import type { Settings, Step } from '../rig/setup.ts';
import { explainStart } from '../run/explain-setup.ts';
import { startServices } from '../run/start.ts';
import { parseDependency } from '../stores/address.ts';
import type { FoundStore } from '../stores/existing/found-stores.ts';
import { FILE_STORE, SERVERS } from '../stores/list.ts';
import { maskSecrets } from '../stores/masking.ts';
import { stateOf } from './framework.ts';
import { optionsOfJob, settingsOfJobs } from './jobs.ts';
import { PARTITIONS_MAX } from './option-table.ts';
import { fail } from './option-types.ts';
import { settingsOf } from './settings.ts';

/** The placeholder for a host or a port that is not a broker's. */
const DEPENDENCY_PART = new RegExp(
  String.raw`\{(?!(?:${BROKERS.map(({ address }) => address.placeholder).join('|')})\.)([\w.]+)\.(host|port)\}`,
);
/** A service may subscribe to its topics one after the other. */
const SUBSCRIPTIONS_MS = 1000;
const SECONDARY_TOPIC = /retry|-repartition$|^_/i;

export interface Discovery {
  /** Those of the first job. */
  readonly settings: Settings;
  readonly jobs: readonly Settings[];
  /** The options that were found. */
  readonly added: ServiceCheck;
  /** One sentence for each, without passwords. */
  readonly found: readonly string[];
  /** The service starts a new group at the end of the topic. Known only if the topic was discovered. */
  readonly startsAtEnd: boolean;
}

interface Scope extends Pick<Settings, 'footprint' | 'ownsStores'> {
  /** Looks for dependencies even if the effects or some dependencies are given. */
  readonly isComplete?: boolean;
  /** False if the caller finds the topic. */
  readonly needsTopic?: boolean;
}

export async function discover(
  ofAll: ServiceCheck,
  { isComplete = false, needsTopic = true, ownsStores, footprint = new Footprint() }: Scope = {},
): Promise<Discovery> {
  const options = optionsOfJob(ofAll, 1);
  const given = settingsOf(options, false);
  const found: string[] = [];
  const state = stateOf(given.framework, given.steps, [...given.expectations.keys()]);
  if (state.length > 0)
    found.push(
      `A ${frameworkNamed(given.framework)!.name} worker. Its own records of tasks are ignored, unless --expect names them.`,
    );
  if (given.steps.some(hasStandInId))
    found.push(
      'The id in this check only stands in for an event id. Deduplicate only by an id that the producer gives to each event.',
    );
  const configured = given.services.flatMap(
    ({ command, cwd, env }) => readConfiguration({ command, cwd, env: { ...process.env, ...env } }).values,
  );
  const { readerEnv, unnamed, stores, ...discovered } = await fromConfiguration(options, given, isComplete, found);
  const known = merged(options, discovered);
  found.push(...previewGate(settingsOf(known, false)));
  if (!ownsStores) await footprint.admit(stores);
  // A check finds its queue when it starts the service.
  const isTopicKnown =
    !needsTopic || (given.topic ?? given.send) !== undefined || !given.brokerDefinition.capabilities.includes('groups');
  const { startsAtEnd, ...subscribed } = isTopicKnown
    ? { startsAtEnd: false }
    : await fromSubscription(known, { readerEnv, configured, footprint }, found);
  const added = { ...subscribed, ...discovered };
  const jobs = settingsOfJobs(ofAll, (own) => ({
    ...settingsOf(merged(own, added), needsTopic),
    readerEnv,
    unnamed,
    configured,
    footprint,
  }));
  return { settings: jobs[0]!, jobs, added, found, startsAtEnd };
}

/** A real message has no such header, and many go to one mail address. */
function hasStandInId({ message = '', headers }: Step): boolean {
  const rest = message.replace(/\{id\}[\w.+-]*@/g, '');
  return 'mqlab-id' in headers || (rest !== message && !rest.includes('{id}'));
}

/** A variable that has become a dependency must get the address of its proxy. */
export function merged(options: ServiceCheck, added: ServiceCheck): ServiceCheck {
  const dependencies = { ...added.dependencies, ...options.dependencies };
  const combined = (found: ServiceCheck['env'] = {}, given: ServiceCheck['env'] = {}): Record<string, string> => ({
    ...Object.fromEntries(Object.entries(given).filter(([name]) => !Object.hasOwn(added.dependencies ?? {}, name))),
    ...found,
  });
  const services = Object.entries(options.services ?? {}).map(([name, each]) => [
    name,
    { ...each, env: combined(added.services?.[name]?.env, each.env) },
  ]);
  const env = combined(added.env, options.env);
  return {
    ...added,
    ...options,
    ...(added.ignore && options.ignore && { ignore: [added.ignore, options.ignore].flat() }),
    ...(Object.keys(dependencies).length > 0 && { dependencies }),
    ...(added.dependencies || added.env ? { env } : {}),
    ...(options.services && { services: Object.fromEntries(services) }),
  };
}

async function fromConfiguration(
  options: ServiceCheck,
  settings: Settings,
  isComplete: boolean,
  found: string[],
): Promise<ServiceCheck & Required<Pick<Settings, 'readerEnv' | 'unnamed'>> & { stores: FoundStore[] }> {
  const named = options.dependencies ?? {};
  // With listed effects, the configuration only gives the logins, and shows which stores have no proxy.
  const isNeeded = settings.isAutomatic || isComplete;
  const isAdding = isComplete || (isNeeded && Object.keys(named).length + settings.sqlite.length === 0);
  const unnamed: Record<'servers' | 'files', string[]> = { servers: [], files: [] };
  const defaults = defaultVariables(settings.brokerDefinition.address);
  const dependencies: Record<string, string> = {};
  const readerEnv: Record<string, string> = {};
  const sqlite: string[] = [];
  const stores: FoundStore[] = [];
  const envs = new Map<string, Record<string, string>>();
  for (const { name: service, title, command, cwd, env: own } of settings.services) {
    const all = await discoverDependencies({
      command,
      cwd,
      env: { ...process.env, ...own, ...named },
      named: Object.keys(named),
      options,
    }).catch((error: unknown) => (isNeeded ? Promise.reject(error) : undefined));
    if (all === undefined) continue;
    const fresh = all.dependencies.filter(({ name }) => !Object.hasOwn(named, name));
    Object.assign(readerEnv, all.readerEnv);
    const login = { ...all.readerEnv, ...process.env, ...own };
    // The user has named what `--env` sets.
    const namedFiles = [
      ...settings.sqlite,
      ...Object.entries(own).flatMap(([name, value]) => {
        const meaning = meaningOf(name, value);
        return meaning?.kind === 'file' ? resolve(cwd, meaning.path) : [];
      }),
    ].map((path) => resolve(settings.cwd, path));
    for (const path of all.sqlite.filter((each) => !namedFiles.includes(each)))
      stores.push({ name: path, text: path, isFile: true, env: {}, origin: "the service's configuration" });
    if (!isAdding) {
      unnamed.servers.push(...fresh.filter(isStore).map(({ name }) => name));
      unnamed.files.push(...all.sqlite);
    }
    if (!isNeeded) continue;
    requireLoopback(fresh);
    const renamed = new Map<string, string>();
    const stubs: [string, string][] = [];
    for (const { name, text, origin } of isAdding ? fresh : []) {
      const dependency = parseDependency(name, text);
      const shown = `${name}=${maskSecrets(text, dependency.secrets)} in ${origin}`;
      if (!isStore({ name, text })) {
        stubs.push([name, text.replace(/^https?:\/\/[^/?#]*/i, '{http}').replace(/[?#].*/s, '')]);
        found.push(
          `${shown}. The service gets a stub in its place. To use that server, add --dependency ${name}=ADDRESS.`,
        );
        continue;
      }
      if (Object.keys(named).length > 0 && isIsolated(options)) {
        found.push(
          `${shown} is not among your dependencies. If the service needs it, add --dependency ${name}=ADDRESS.`,
        );
        continue;
      }
      try {
        await checkReachable(dependency);
      } catch {
        const hint = /^https?:/.test(text) ? ` To use a stub, add --env ${name}={http}.` : '';
        found.push(`${shown}, but nothing listens there.${hint}`);
        continue;
      }
      // Two services can read different addresses from variables of one name.
      const unique =
        (dependencies[name] ?? text) === text ? name : `${title.replaceAll('-', '_').toUpperCase()}_${name}`;
      if (dependencies[unique] === undefined) found.push(`${shown}.`);
      const variables = [name, ...Object.keys(all.env).filter((each) => all.env[each] === `{${name}.host}`)];
      if (!variables.some((each) => Object.hasOwn(own, each))) stores.push({ name, text, origin, env: login });
      dependencies[unique] = text;
      renamed.set(name, unique);
    }
    const isUsable = ([name, value]: [string, string]): boolean => {
      const dependency = DEPENDENCY_PART.exec(value)?.[1];
      // A host or port that the user has set is the database itself, and must lead to its proxy.
      if (dependency !== undefined && renamed.has(dependency)) return true;
      return (
        defaults[name] !== value &&
        !Object.hasOwn(own, name) &&
        !Object.hasOwn(named, name) &&
        (dependency === undefined || Object.hasOwn(named, dependency))
      );
    };
    const env = Object.entries(all.env)
      .filter(isUsable)
      .map(([name, value]) => [
        name,
        value.replace(/(?<=\{)[\w.]+(?=\.(host|port)\})/g, (each) => renamed.get(each) ?? each),
      ]);
    const aliases = [...renamed]
      .filter(([name, unique]) => name !== unique && !Object.values(all.env).includes(`{${name}.host}`))
      .map(([name, unique]) => [name, `{${unique}}`]);
    envs.set(service, Object.fromEntries([...env, ...aliases, ...stubs]));
    if (env.length > 0) found.push(`${service && `${service}: `}${env.map((pair) => pair.join('=')).join(', ')}.`);
    if (!isAdding) continue;
    sqlite.push(...all.sqlite);
    found.push(...all.sqlite.map((path) => `The ${FILE_STORE.title} database ${path}.`), ...all.notes);
  }
  const env = envs.get('') ?? {};
  const services = settings.services
    .filter(({ name }) => name !== '')
    .map(({ name, command }) => [name, { command, env: envs.get(name)! }]);
  return {
    readerEnv,
    unnamed,
    stores,
    ...(Object.keys(dependencies).length > 0 && { dependencies }),
    ...(sqlite.length > 0 && { sqlite }),
    ...(Object.keys(env).length > 0 && { env }),
    ...(services.length > 0 && { services: Object.fromEntries(services) }),
  };
}

/** Any other address is that of an HTTP API. */
function isStore({ name, text }: { readonly name: string; readonly text: string }): boolean {
  return !/^https?:/i.test(text) || SERVERS.some(({ mentions }) => mentions.test(name));
}

/** Set if the service has created its topic with several. */
export async function partitionsOf(
  { conversation, broker }: Rig,
  topic: string,
): Promise<{ partitions: number } | undefined> {
  const count = conversation.traits.apis.has('CreateTopics') ? await broker.partitions!.count(topic) : 1;
  return count > 1 ? { partitions: Math.min(count, PARTITIONS_MAX) } : undefined;
}

/** Starts the service once, without messages. */
async function fromSubscription(
  options: ServiceCheck,
  known: Pick<Settings, 'readerEnv' | 'configured' | 'footprint'>,
  found: string[],
): Promise<Pick<ServiceCheck, 'topic' | 'partitions'> & { startsAtEnd: boolean }> {
  options.onProgress?.({ tried: 0, total: 0, text: 'starting the service to find its topic' });
  const rig = await Rig.open({ ...settingsOf(options, false), ...known, isAutomatic: false, steps: [] });
  try {
    const { traits } = rig.conversation;
    if (!(await startServices(rig, () => traits.fetchedTopics.size > 0)))
      fail([explainStart(rig), ...found.map((text) => `Found: ${text}`)].join('\n'));
    await rig.wait(SUBSCRIPTIONS_MS);
    // Each group of the service may still be joining.
    const subscribed = [...traits.requestedTopics].filter(
      (topic) => traits.fetchedTopics.has(topic) || !traits.producedTopics.has(topic),
    );
    const isInput = (topic: string): boolean =>
      !SECONDARY_TOPIC.test(topic) &&
      !frameworkWith('secondary', rig.conversation.broker, topic) &&
      !rig.deadLetters.has(topic);
    const fetched = [...traits.fetchedTopics];
    const topics = [fetched, subscribed].find((each) => each.some(isInput))?.filter(isInput) ?? fetched;
    if (topics.length > 1)
      fail(`${rig.settings.service} reads ${topics.join(', ')}. Choose the one to write to with --topic.`);
    const [topic] = topics as [string];
    const created = await partitionsOf(rig, topic);
    found.push(
      `The topic ${topic} in the service's subscription${created ? `, with ${created.partitions} partitions` : ''}.`,
    );
    const startsAtEnd = traits.startsAtEnd && !traits.startsAtBeginning;
    rig.direct.endBaseline();
    rig.requireRunning();
    return { topic, ...created, startsAtEnd };
  } finally {
    await rig.close();
  }
}
