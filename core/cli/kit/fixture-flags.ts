/** The flags with which tests in any language use `broker`, `cluster` and `proxy`. */
import type { NewTopic } from '../../client/admin/admin.ts';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { type Flag, flag } from './flags.ts';

export interface FixtureFlags {
  readonly controlPort?: string;
  readonly registryPort?: string;
  readonly topic?: readonly string[];
}

export const controlPortFlag = (): Flag =>
  flag('--control-port <n>', 'Serve the fault injection API on this port of 127.0.0.1, or 0 for a free port');

export const registryPortFlag = (): Flag =>
  flag('--registry-port <n>', 'Serve a Schema Registry on this port of 127.0.0.1, or 0 for a free port');

export const topicFlag = (): Flag =>
  flag('--topic <name[:partitions[:replicas]]>', 'Create this topic at startup if it is missing (repeatable)').many();

export function controlPortOf({ controlPort }: FixtureFlags): number | undefined {
  return controlPort === undefined ? undefined : wholeNumber('--control-port', controlPort, 0, 65_535);
}

export function registryPortOf({ registryPort }: FixtureFlags): number | undefined {
  return registryPort === undefined ? undefined : wholeNumber('--registry-port', registryPort, 0, 65_535);
}

/** `brokers` limits the number of replicas, if it is known. */
export function startTopicsOf({ topic = [] }: FixtureFlags, brokers?: number): NewTopic[] {
  return topic.map((text) => startTopicOf('--topic', text, brokers));
}

/** `source` is the flag or variable that holds `text`. */
export function startTopicOf(source: string, text: string, brokers = 32_767): NewTopic {
  const [, name, partitions, replicas] = /^([\w.-]{1,249})(?::([^:]*)(?::([^:]*))?)?$/.exec(text) ?? [];
  if (name === undefined) {
    throw new UsageError(
      `${source} ${text}: expected NAME[:PARTITIONS[:REPLICAS]], where NAME has only letters, digits, ".", "_" and "-"`,
    );
  }
  const count = (what: string, value: string | undefined, max: number): number =>
    value === undefined ? -1 : wholeNumber(`${source} ${text}: ${what}`, value, 1, max);
  return {
    name,
    partitions: count('partitions', partitions, 10_000),
    replicationFactor: count('replicas', replicas, brokers),
  };
}

/** `ready HOST:PORT`, followed by ` control=URL` and ` registry=URL` for the HTTP servers that are on. */
export function sayReady(bootstrapServers: string, controlUrl?: string, registryUrl?: string): void {
  const urls = [controlUrl && ` control=${controlUrl}`, registryUrl && ` registry=${registryUrl}`];
  process.stdout.write(`ready ${bootstrapServers}${urls.join('')}\n`);
}
