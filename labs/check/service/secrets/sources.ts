/** Collects the values of everything that a check reads or hands on, and builds its masker from them. */

import { dirname, resolve } from 'node:path';
import { filesReadBy, type ReadFile } from '@mqlab/core/ports/real/user-files.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import { decodeLatin1 } from '@mqlab/core/support/text-encoding.ts';
import type { Setting } from '../discovery/application.ts';
import { argumentsOf } from '../discovery/brokers/sources.ts';
import { parseProperties } from '../discovery/settings-files.ts';
import { readNamedText, withLineFeeds } from '../discovery/text-file.ts';
import type { ServiceCheck } from '../options.ts';
import { named } from './classify.ts';
import { configurationsOf, inFiles, type Variable, valuesInCompose } from './configured.ts';
import { maskedError } from './data.ts';
import { type FileSource, secretsBehind, secretsInFile } from './file-secrets.ts';
import { settingsIn } from './file-settings.ts';
import { secretTextsOf } from './in-message.ts';
import { Masker, type Source } from './masker.ts';
import { mapTexts } from './option-texts.ts';

const KEY = /^[ -]{0,40}([A-Za-z][\w.-]{7,80})(?::\s|=[^=\s])/gm;
const HOST = /^[\w:+]+:\/\/(?:\S*@)?([\w.-]+)(?:[:/][^@]*)?$/;
const URL_CHARACTERS_MAX = 1024;

/**
 * @param options With their references resolved. They need not be valid, because an error may quote them.
 * @param configured The values of the service's files, if they have been read.
 * @throws UnsearchedFileError if a setting names a config file that cannot be decoded.
 */
export function maskerOf(
  options: ServiceCheck,
  exported: NodeJS.ProcessEnv = process.env,
  configured?: readonly Setting[],
): Masker {
  const {
    secrets,
    cwd = '.',
    template = [],
    commandConfig,
    definitions,
    topic,
    effectsTopic,
    queue,
    effectsQueue,
  } = options;
  const sourceOf = ([name, text]: Variable): Source => ({
    text,
    place: named(name),
    isListed: secrets?.includes(name),
  });
  const ambient = Object.entries(exported).map(([name, text = '']) => ({ ...sourceOf([name, text]), isAmbient: true }));
  const read = (path: string): string => readNamedText(path, path);
  let services: ReturnType<typeof configurationsOf> = [];
  const values: Variable[][] = [];
  // The check reports a source that it needs and cannot read.
  const files = filesReadBy(() => {
    services = attempt(() => configurationsOf(options, exported)) ?? [];
    if (options.send !== undefined)
      services.push(
        ...(attempt(() => configurationsOf({ cwd, env: options.env, command: options.send }, exported)) ?? []),
      );
    const readers: (() => Variable[])[] = [
      () => inFiles(services.flatMap(({ configuration }) => configuration.values)),
      () => inFiles(configured ?? []),
      () => valuesInCompose(options, exported),
      () => [template].flat().flatMap((path) => inTemplate(path, read(resolve(cwd, path)))),
      () => (commandConfig === undefined ? [] : inProperties(commandConfig)),
    ];
    for (const each of readers) values.push(attempt(each) ?? []);
    if (definitions !== undefined) attempt(() => readNamedText(definitions, resolve(cwd, definitions), 'json'));
  });
  const sources = [
    ...(attempt(() => inOptions(options)) ?? []),
    ...values.flat().map(sourceOf),
    ...inReadFiles(files, services),
  ];
  const names = [topic, effectsTopic, queue, effectsQueue].flatMap((name) => name ?? []);
  const masker = new Masker([...ambient, ...sources.flatMap(bothReadings)], names);
  masker.add(attempt(() => secretTextsOf(options)) ?? []);
  masker.spare(namesIn(files, sources));
  return masker;
}

/** The keys of the configuration, which include the services of a Compose file, and its hosts. */
function* namesIn(files: readonly ReadFile[], sources: readonly Source[]): Generator<string> {
  for (const { kind, text } of files) if (kind === 'settings') for (const [, key] of text.matchAll(KEY)) yield key!;
  for (const { text, place } of sources) {
    yield* place.path.slice(-1);
    if (text.length <= URL_CHARACTERS_MAX) yield* text.match(HOST)?.slice(1) ?? [];
  }
}

/** Knows only the secrets from outside the message, to find them in it. */
export function maskerAroundMessage({ message, key, headers, properties, ...others }: ServiceCheck): Masker {
  return maskerOf(others);
}

/** An error of `work` may quote an option, a driver or a server. */
export async function withMaskedErrors<T>(options: ServiceCheck, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const masker = maskerOf(options);
    throw maskedError(error, { text: (text) => masker.known(text), name: (name) => masker.name(name) });
  }
}

function inOptions(options: ServiceCheck): Source[] {
  const sources: Source[] = [];
  mapTexts(options, (text, place) => {
    sources.push({ text, place });
    return text;
  });
  return sources;
}

function inProperties(path: string): Variable[] {
  return parseProperties(readNamedText(path, path, 'settings', decodeLatin1)).flatMap((document) => [...document]);
}

/** Spring reads a properties file in ISO 8859-1, and Quarkus in UTF-8. The service may print either reading. */
function bothReadings(source: Source): Source[] {
  if (!/[\x80-\xff]/.test(source.text) || /[\u0100-\uffff]/.test(source.text)) return [source];
  return [source, { ...source, text: Buffer.from(source.text, 'latin1').toString() }];
}

/** A template takes the place of variables, so its values are classified as theirs are. */
function inTemplate(path: string, text: string): Variable[] {
  return [...settingsIn(path, text)].flatMap(([key, value]): Variable[] =>
    key === '' ? [] : [[key.split('.').at(-1)!, value]],
  );
}

/** The secrets of the files that the reader has opened, and of those to which they or the services point. */
function* inReadFiles(files: readonly ReadFile[], services: ReturnType<typeof configurationsOf>): Generator<Source> {
  const isRead = (path: string): boolean => files.some((file) => file.path === path);
  function* followed(path: string, sources: Iterable<FileSource>): Generator<Source> {
    for (const source of sources) {
      yield source;
      if (source.pointer === undefined) continue;
      for (const cwd of new Set([dirname(path), ...services.map(({ program }) => program.cwd)]))
        yield* secretsBehind([source.pointer, source.text], cwd, isRead);
    }
  }
  // In a file of another kind, random text is the name of a queue or a checksum.
  for (const { path, kind, text } of files)
    yield* followed(path, secretsInFile(path, withLineFeeds(text), kind === 'settings' ? 'tokens' : 'declared'));
  for (const { program, configuration } of services) {
    const { settings, envFiles, words, commandFiles } = configuration;
    for (const { path, text, note } of commandFiles) if (note) yield* secretsInFile(path, text, 'declared');
    for (const { name, value } of [...settings.values(), ...envFiles, ...argumentsOf(words, program.env)])
      yield* followed(resolve(program.cwd, `${value}`), secretsBehind([name, `${value}`], program.cwd, isRead));
  }
}
