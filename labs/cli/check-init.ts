/** `mqlab check --init`: prints what mqlab finds, and writes it to a commented config file. */
import { existsSync, writeFileSync } from 'node:fs';
import { note, say } from '@mqlab/core/cli/kit/output.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { visibleName } from '@mqlab/core/cli/kit/visible.ts';
import { parseDependency } from '../check/service/dependency-address.ts';
import { discover, merged } from '../check/service/discover.ts';
import { configText } from '../check/service/discovery/config-file.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import { maskSecrets } from '../check/service/protocols/masking.ts';
import { extractSecrets } from '../check/service/secrets/extract.ts';
import { DEFAULT_CONFIG } from './check-options.ts';

const COMMENTS: Readonly<Record<string, string>> = {
  command: 'Starts the service in the foreground. mqlab restarts it whenever it exits.',
  topic: 'The topic that mqlab writes to.',
  partitions: 'The number of partitions of that topic.',
  message: 'One message. {id} is different for each, and {uuid} is a new UUID. Edit it until the service accepts it.',
  key: 'The record key.',
  headers: 'The record headers.',
  dependencies: 'The service gets the address of a proxy in each of these variables. Use test databases.',
  sqlite: 'The SQLite databases that the service writes to.',
  env: 'Further variables. {bootstrap} is the broker, {port} a free port, and {http} a stub for an HTTP API.',
  existingGroup: 'The service has auto.offset.reset=latest. Set this to true if that is intended.',
};
const FURTHER = `
# Further options:
# seed: psql "$DATABASE_URL" -f seed.sql   # adds test data after the service's migrations
# expect: { payments: at-least-once }      # the guarantee of one effect
# ignore: [audit_log]                      # effects that are not judged
`;

export async function writeConfig({ cwd, ...given }: ServiceCheck, sampleServers: string | undefined): Promise<void> {
  if (existsSync(DEFAULT_CONFIG))
    throw new UsageError(`--init: ${DEFAULT_CONFIG} exists. Edit it, or move it away first.`);
  const { commandConfig, ...local } = given;
  const options = given.bootstrapServer === undefined ? local : given;
  const { added, found, settings, startsAtEnd } = await discover(
    { ...options, onProgress: ({ text }) => note(`check: ${text}`) },
    true,
  );
  const { notes, ...sample } =
    sampleServers === undefined ? { notes: [] } : await sampleOf(sampleServers, settings.topic, commandConfig);
  // The file is usually committed. Without dependencies in it, each check finds them again.
  const { dependencies = {}, env, ...withoutDependencies } = added;
  const hasPassword = Object.entries(dependencies).some(
    ([name, text]) => parseDependency(name, text).secrets.length > 0,
  );
  const isLeftOut = hasPassword && options.dependencies === undefined && settings.isAutomatic;
  const hasMessage = ['send', 'input', 'schema'].some((name) => name in options);
  const { command, topic, ...rest } = {
    ...(hasMessage ? {} : { message: '{"id":"{id}"}' }),
    ...sample,
    ...merged(options, isLeftOut ? withoutDependencies : added),
  };
  const { options: content, variables } = extractSecrets({
    command,
    ...(topic && { topic }),
    ...rest,
    ...(startsAtEnd && !options.existingGroup && { existingGroup: false }),
  });
  const leftOut = isLeftOut
    ? ['The addresses contain a password, so they are not in the file. Each check finds them again.']
    : [];
  const values = variables.map(({ value }) => value);
  const lines = [...found, ...notes, ...leftOut].map((line) => visibleName(maskSecrets(line, values)));
  const needed = variables.map(({ name, meaning }) => visibleName(`${name} to ${meaning}`));
  const secrets = [
    'These environment variables keep secrets out of this file.',
    ...needed.map((each) => `Set ${each}.`),
  ];
  writeFileSync(
    DEFAULT_CONFIG,
    `${lines.map((line) => `# ${line}\n`).join('')}${lines.length > 0 ? '\n' : ''}${configText({ ...content }, { ...COMMENTS, secrets: secrets.join('\n') })}${FURTHER}`,
    { flag: 'wx' },
  );
  for (const line of lines) say(`Found   ${line}`);
  for (const line of needed) say(`Set     ${line}.`);
  const first = needed.length === 0 ? 'Review it' : 'Review it and export the variables above';
  say(`Wrote ${DEFAULT_CONFIG}. ${first}, then run: npx mqlab check`);
}

async function sampleOf(
  servers: string,
  topic: string | undefined,
  commandConfig: string | undefined,
): Promise<ServiceCheck & { notes: readonly string[] }> {
  if (topic === undefined) throw new UsageError('--sample-from needs --topic');
  const sample = await (await import('../check/service/codecs/formats.ts')).sampleFrom(servers, topic, commandConfig);
  const isSet = ([, value]: [string, unknown]): boolean => value !== undefined && JSON.stringify(value) !== '{}';
  return { notes: [], ...Object.fromEntries(Object.entries(sample).filter(isSet)) };
}
