/** Collects the values of everything that a check reads or hands on, and builds its masker from them. */
import { resolve } from 'node:path';
import { attempt } from '../attempt.ts';
import type { Setting } from '../discovery/application.ts';
import { parseProperties } from '../discovery/settings-files.ts';
import { readTextIfAny } from '../discovery/text-file.ts';
import type { ServiceCheck } from '../options.ts';
import { named } from './classify.ts';
import { type Variable, valuesInCompose, valuesInFiles } from './configured.ts';
import { maskedError } from './data.ts';
import { Masker, type Source } from './masker.ts';
import { mapTexts } from './option-texts.ts';
import { spansOf } from './words.ts';

/** `name = value`, `name: value` and `"name": "value",` in a config file of any format. */
const SETTING = /^[\s{-]*(?:export )?["']?([\w.-]+)["']? ?[=:] ?(?:"((?:[^"\\]|\\.)*)",?|'(.*)',?|(.*?))\s*$/gm;
const ELEMENT = /<([\w.-]+)>([^<]+)<\/\1>/g;

/**
 * @param options With their references resolved. They need not be valid, because an error may quote them.
 * @param configured The values of the service's files, if they have been read.
 */
export function maskerOf(
  options: ServiceCheck,
  exported: NodeJS.ProcessEnv = process.env,
  configured?: readonly Setting[],
): Masker {
  const { secrets, cwd = '.', template = [], commandConfig, topic, effectsTopic, queue, effectsQueue } = options;
  const sourceOf = ([name, text]: Variable): Source => ({
    text,
    place: named(name),
    isListed: secrets?.includes(name),
  });
  const ambient = Object.entries(exported).map(([name, text = '']) => ({ ...sourceOf([name, text]), isAmbient: true }));
  const readers: (() => Source[])[] = [
    () => inOptions(options),
    () => valuesInFiles(options, exported, configured).map(sourceOf),
    () => valuesInCompose(options, exported).map(sourceOf),
    () => [template].flat().flatMap((path) => inConfigFile(readTextIfAny(resolve(cwd, path)) ?? '')),
    () => (commandConfig === undefined ? [] : inProperties(readTextIfAny(commandConfig) ?? '').map(sourceOf)),
  ];
  // The check reports a source that it needs and cannot read.
  const sources = readers.flatMap((read) => attempt(read) ?? []);
  const names = [topic, effectsTopic, queue, effectsQueue].flatMap((name) => name ?? []);
  return new Masker([...ambient, ...sources], names);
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

function inProperties(text: string): Variable[] {
  return parseProperties(text).flatMap((document) => [...document]);
}

function inConfigFile(text: string): Source[] {
  const settings = [...text.matchAll(SETTING), ...text.matchAll(ELEMENT)].map(
    ([, name, double, single, plain]): Source => ({
      text: double ? unescaped(double) : (single ?? plain ?? ''),
      place: named(name!),
    }),
  );
  const lines = spansOf(text, /.+/g).map(
    (span): Source => ({ text: text.slice(...span), place: { kind: 'shell', path: ['template'], before: [] } }),
  );
  return [...settings, ...lines];
}

function unescaped(text: string): string {
  return attempt(() => JSON.parse(`"${text}"`)) ?? text;
}
