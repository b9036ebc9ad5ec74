/** `mqlab check --init`: prints what mqlab finds, and writes it to a commented config file. */

import { writeFileSync } from 'node:fs';
import { withCleanup } from '@mqlab/bench/common/cleanup/with-cleanup.ts';
import { note, say } from '@mqlab/core/cli/kit/output.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { visibleName } from '@mqlab/core/support/visible.ts';
import { type Capture, capture, withAnyMessage } from '../check/service/capture/capture.ts';
import { CaptureError } from '../check/service/capture/producer.ts';
import { SelectionError } from '../check/service/discovery/compose/selection.ts';
import { configText } from '../check/service/discovery/config-file.ts';
import { announceIsolation } from '../check/service/isolation/availability.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import { blockedWarnings, closingLines, withFootprint } from '../check/service/report/network.ts';
import { commandName } from '../check/service/report/wording.ts';
import { CheckSetupError, FoundStoreError } from '../check/service/result.ts';
import { OffLimitsError } from '../check/service/rig/direct-connections.ts';
import { Footprint } from '../check/service/rig/footprint.ts';
import { checkReachable } from '../check/service/rig/real/sockets.ts';
import { maskedError } from '../check/service/secrets/data.ts';
import { extractSecrets } from '../check/service/secrets/extract.ts';
import { secretTextsOf } from '../check/service/secrets/in-message.ts';
import { fallbacksFor } from '../check/service/secrets/resolve.ts';
import { maskerAroundMessage, maskerOf, withMaskedErrors } from '../check/service/secrets/sources.ts';
import { type Composed, fromCompose } from '../check/service/setup/compose.ts';
import { type Discovery, discover, merged } from '../check/service/setup/discover.ts';
import { optionsOfJob } from '../check/service/setup/jobs.ts';
import { settingsOf } from '../check/service/setup/settings.ts';
import { parseDependency } from '../check/service/stores/address.ts';
import type { FoundStore } from '../check/service/stores/existing/found-stores.ts';
import { DEFAULT_CONFIG, existingConfig } from './check-file.ts';
import { askIfNotIsolated, type CheckFlags, optionsOf } from './check-options.ts';
import { provideSchema } from './check-schema.ts';
import { reportingOnSignal } from './check-signal.ts';

const COMMENTS: Readonly<Record<string, string>> = {
  command: 'Starts the service in the foreground. mqlab restarts it whenever it exits.',
  broker: 'rabbitmq starts an installed server. With a URL, the check has its own queues on that server.',
  isolate: 'auto also starts the service where the system cannot isolate it, and false never isolates it.',
  allow: 'Further addresses that the isolated service may reach.',
  topic: 'The topic that mqlab writes to.',
  partitions: 'The number of partitions of that topic.',
  message: 'One message. {id} is different for each, and {uuid} is a new UUID. Edit it until the service accepts it.',
  task: 'The task, actor or pattern that gets each message. The message has only its arguments.',
  key: 'The record key.',
  headers: 'The headers of each message.',
  properties: 'The AMQP properties of each message.',
  idFormat: 'The form of {id}.',
  encode: 'Turns the message into the bytes that are sent.',
  queue: 'The queue that gets the messages.',
  dependencies: 'The service gets the address of a proxy in each of these variables. Use test databases.',
  dependencyPorts: 'The proxies also listen on these ports of localhost, for hard-coded addresses.',
  topics: 'Topics that are created before the service starts.',
  sqlite: 'The SQLite databases that the service writes to.',
  env: 'Further variables. {bootstrap} or {amqp} is the broker, {port} a free port, {http} a stub for an HTTP API, and {smtp} one for mail.',
  secretsFrom: 'The Compose service whose environment has the secrets that are not exported.',
  existingGroup: 'The service has auto.offset.reset=latest. Set this to true if that is intended.',
};
const furtherOptions = (hasQueues: boolean): string => `
# Further options:
# allow: [auth.example.com:443]            # a real server that the service may reach
# seed: psql "$DATABASE_URL" -f seed.sql   # adds test data after the service's migrations
# setup: psql "$DATABASE_URL" -c "insert into orders (id) values ('{id}')"   # runs before each message
# expect: { payments: at-least-once }      # the guarantee of one effect
${hasQueues ? '# queue: orders                            # if the service consumes several queues' : '# topics: [invoices]                       # topics that the service expects to exist'}
# idFormat: uuid                           # if the id must be a UUID, or number
# ignore: [audit_log]                      # effects that are not judged
`;

interface Findings extends Discovery, Partial<Pick<Capture, 'edits' | 'problem'>> {
  readonly options: ServiceCheck;
  readonly composed: Composed | undefined;
}

export async function runInit(words: readonly string[], flags: CheckFlags): Promise<void> {
  const { out, junit, json, verbose, ...options } = optionsOf(words, flags);
  await askIfNotIsolated(options);
  const write = (footprint: Footprint): Promise<void> =>
    withFootprint(footprint, () => writeConfig(options, flags.sampleFrom, flags, footprint)).finally(() =>
      footprint.close(),
    );
  return withCleanup(() => reportingOnSignal((footprint) => withMaskedErrors(options, () => write(footprint))));
}

export async function writeConfig(
  { cwd, ...given }: ServiceCheck,
  sampleServers: string | undefined,
  flags: CheckFlags = {},
  footprint = new Footprint(),
): Promise<void> {
  if (existingConfig()) throw new UsageError(`--init: ${existingConfig()} exists. Edit it, or move it away first.`);
  announceIsolation({ ...given, onProgress: ({ text }) => note(`check: ${text}`) });
  const { commandConfig, ...local } = given;
  const {
    options,
    composed,
    added,
    found,
    settings,
    startsAtEnd,
    edits = [],
    problem,
  } = await find(given.bootstrapServer === undefined ? local : given, flags, footprint);
  const { notes, ...sample } =
    sampleServers === undefined ? { notes: [] } : await sampleOf(sampleServers, settings.topic, commandConfig);
  // The file is usually committed. Without dependencies in it, each check finds them again.
  const { dependencies = {}, env, ...withoutDependencies } = added;
  const hasPassword = Object.entries(dependencies).some(
    ([name, text]) => parseDependency(name, text).secrets.length > 0,
  );
  const isLeftOut = hasPassword && options.dependencies === undefined && settings.isAutomatic;
  const hasMessage = flags.capture !== undefined || ['send', 'input', 'schema'].some((name) => name in options);
  const { command, topic, ...rest } = {
    ...(hasMessage ? {} : { message: settings.message ?? '{"id":"{id}"}' }),
    ...sample,
    ...merged(options, isLeftOut ? withoutDependencies : added),
  };
  const complete = {
    command,
    ...(topic && { topic }),
    ...rest,
    ...(startsAtEnd && !options.existingGroup && { existingGroup: false }),
  };
  const origin = composed && { secretsFrom: composed.origin };
  // The files that the producer's command names have secrets too.
  const sources = { ...complete, ...origin, commandConfig, ...(flags.capture && { send: flags.capture, headers: {} }) };
  const masker = maskerOf(sources);
  const fallbacks = fallbacksFor({ ...complete, ...origin }, process.env);
  const { options: content, variables } = extractSecrets(
    complete,
    { ...fallbacks, ...process.env },
    {
      outsideValues: composed?.outsideValues ?? [],
      captured: flags.capture || sampleServers ? maskerAroundMessage(sources) : undefined,
    },
  );
  const leftOut = isLeftOut
    ? ['The addresses contain a password, so they are not in the file. Each check finds them again.']
    : [];
  const lines = [...found, ...notes, ...leftOut].map((line) =>
    visibleName(line === composed?.startLine ? line : masker.wording(line)),
  );
  const inFiles = variables.filter(({ name, value }) => fallbacks[name] === value);
  if (inFiles.length > 0)
    lines.push(
      `The values of ${inFiles.map(({ name }) => name).join(', ')}. They may be secret, so each check reads them from where they are.`,
    );
  const needed = variables
    .filter((each) => !inFiles.includes(each))
    .map(({ name, meaning }) => visibleName(`${name} to ${meaning}`));
  const secrets = [
    "These variables keep secrets out of this file. They are read from the environment, or from the service's configuration.",
    ...needed.map((each) => `Set ${each}.`),
  ];
  const toEdit = edits.map((line) => visibleName(masker.prose(line)));
  const schema = provideSchema();
  const head = [`yaml-language-server: $schema=./${schema.path}`, ...lines, ...toEdit]
    .map((line) => `# ${line}\n`)
    .join('');
  writeFileSync(
    DEFAULT_CONFIG,
    `${head}\n${configText({ ...content, ...(inFiles.length > 0 && origin) }, { ...COMMENTS, secrets: secrets.join('\n') })}${furtherOptions(!settings.brokerDefinition.capabilities.includes('groups'))}`,
    { flag: 'wx' },
  );
  for (const line of lines) say(`Found   ${line}`);
  for (const line of needed) say(`Set     ${line}.`);
  for (const line of toEdit) say(`Edit    ${line}`);
  if (!hasMessage && options.message === undefined && sampleServers === undefined)
    say('Edit    "message" is only a placeholder. Replace it with a message that the service accepts.');
  if (settings.isAutomatic && settings.dependencies.length + settings.sqlite.length === 0 && !flags.capture)
    say('Edit    mqlab found no database. If the service writes to one, add it to "dependencies".');
  if (schema.isNew) say(`Wrote ${schema.path}, with which an editor completes the keys. The check does not need it.`);
  if (problem !== undefined) {
    say(`Wrote ${DEFAULT_CONFIG}. Fix what follows there, then run: ${commandName()} check --profile quick`);
    throw new CheckSetupError(masker.prose(problem));
  }
  const first = needed.length === 0 ? 'Review it' : 'Review it and export the variables above';
  say(`Wrote ${DEFAULT_CONFIG}. ${first}, then run: ${commandName()} check --profile quick`);
  for (const { text, fix } of blockedWarnings(footprint.result)) say(`Warning ${visibleName(`${text} ${fix}`)}`);
  for (const [label, text] of closingLines(footprint)) say(label.padEnd(8) + visibleName(masker.known(text)));
}

/** A Compose file that no flag has selected cannot stop a setup that works, and has its dependencies, without it. */
async function find(
  given: ServiceCheck,
  { compose: files, composeService: service, ignoreCompose, capture: producer }: CheckFlags,
  footprint: Footprint,
): Promise<Findings> {
  if (producer?.trim() === '') throw new UsageError('--capture: expected a shell command that publishes one message');
  settingsOf(optionsOfJob(producer ? withAnyMessage(given) : given, 1), false);
  if (ignoreCompose) return findWith(given, undefined, producer, footprint);
  let composed: Composed | undefined;
  try {
    composed = await fromCompose(given, { files, service });
    if (composed !== undefined) {
      await footprint.admit(await runningStoresOf(composed, given));
      return await findWith(composed.options, composed, producer, footprint);
    }
  } catch (error) {
    if ([SelectionError, CaptureError, OffLimitsError, FoundStoreError].some((each) => error instanceof each))
      throw error;
    if (!(error instanceof CheckSetupError) || files !== undefined || service !== undefined) throw error;
    const [problem] = error.message.split('\n');
    if (composed === undefined) for (const line of error.message.split('\n')) note(`mqlab: warning: ${line}`);
    note('check: trying without the Compose file');
    const plain = await findWith(given, undefined, producer, footprint).catch((other: unknown) => {
      if (!(other instanceof CheckSetupError)) throw other;
      // Of two failed starts, the one with Compose's environment says more.
      throw composed ? error : new CheckSetupError(`${other.message}\nThe Compose file was not used. ${problem}`);
    });
    const needed = Object.keys(composed?.options.dependencies ?? {});
    if (plain.settings.dependencies.length < needed.length)
      throw new CheckSetupError(
        `${error.message}\nWithout the Compose file, mqlab does not find all of its dependencies (${needed.join(', ')}), so it wrote no ${DEFAULT_CONFIG}. If the service does not need them, add --ignore-compose.`,
      );
    const unused = `A Compose file, which was not used. ${problem} To use it, delete ${DEFAULT_CONFIG} and run --init again.`;
    return { ...plain, found: [...plain.found, unused] };
  }
  return findWith(given, undefined, producer, footprint);
}

/** Those that the Compose file has added. `--init` also works before the containers are started. */
async function runningStoresOf({ options, title }: Composed, given: ServiceCheck): Promise<FoundStore[]> {
  const stores: FoundStore[] = [];
  for (const [name, text] of Object.entries(options.dependencies ?? {})) {
    if (Object.hasOwn({ ...given.dependencies, ...given.dependencyPorts }, name)) continue;
    await checkReachable(parseDependency(name, text)).then(
      () => stores.push({ name, text, origin: title, env: { ...process.env, ...options.env } }),
      () => {},
    );
  }
  return stores;
}

async function findWith(
  options: ServiceCheck,
  composed: Composed | undefined,
  producer: string | undefined,
  footprint: Footprint,
): Promise<Findings> {
  const { found = [] } = composed ?? {};
  try {
    const reporting: ServiceCheck = { ...options, onProgress: ({ text }) => note(`check: ${text}`) };
    const discovery = await (producer === undefined
      ? discover(reporting, { isComplete: true, footprint })
      : capture(producer, reporting, footprint));
    return { ...discovery, options, composed, found: [...found, ...discovery.found] };
  } catch (error) {
    if (!(error instanceof CheckSetupError)) throw error;
    const masker = maskerOf({ ...options, secretsFrom: composed?.origin });
    error.message += found.map((text) => `\nFound: ${text}`).join('');
    throw maskedError(error, (text) => masker.known(text));
  }
}

async function sampleOf(
  servers: string,
  topic: string | undefined,
  commandConfig: string | undefined,
): Promise<ServiceCheck & { notes: readonly string[] }> {
  if (topic === undefined) throw new UsageError('--sample-from needs --topic');
  const { sampleFrom } = await import('../check/service/codecs/sample-topic.ts');
  const sample = await sampleFrom(servers, topic, commandConfig, secretTextsOf);
  const isSet = ([, value]: [string, unknown]): boolean => value !== undefined && JSON.stringify(value) !== '{}';
  return { notes: [], ...Object.fromEntries(Object.entries(sample).filter(isSet)) };
}
