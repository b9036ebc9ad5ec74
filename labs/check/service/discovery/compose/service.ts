/**
 * One service of a Compose project, merged from its definitions.
 *
 * Invariant: a field is interpolated when it is read. A problem in an unrelated service therefore has no effect.
 */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Address } from '@mqlab/core/ports/network.ts';
import { CheckSetupError } from '../../result.ts';
import { readTextIfAny } from '../text-file.ts';
import { isMapping, type Mapping } from './document.ts';
import { parseEnvFile, parseRawEnvFile } from './env-file.ts';
import { interpolate, problemOf, type Value, type Variables } from './interpolate.ts';

export interface Source {
  readonly path: string;
  /** The base of relative paths. */
  readonly directory: string;
  readonly variables: Variables;
  /** A path as messages show it. */
  readonly nameOf: (path: string) => string;
}

export interface Layer extends Source {
  readonly definition: Mapping;
}

interface Port {
  readonly target: number;
  /** Undefined if the engine chooses the port. */
  readonly published: Address | undefined;
}

const PORT = /^(?:(?:\[?(.*?)\]?:)?(?:(\d+)(?:-(\d+))?)?:)?(\d{1,5})(?:-(\d{1,5}))?(?:\/(\w+))?$/;

export function listOf(value: unknown): unknown[] {
  return [value ?? []].flat();
}

export class ComposeService {
  readonly name: string;
  readonly #layers: readonly Layer[];

  constructor(name: string, layers: readonly Layer[]) {
    this.name = name;
    this.#layers = layers;
  }

  /** The last definition of a field. The words of a list are joined. */
  text(key: string): string {
    const [value, layer] = this.#values(key).at(-1) ?? [];
    return layer === undefined ? '' : textOf(listOf(value).join(' '), layer);
  }

  /** The items of a list in all definitions, or the keys of a mapping. */
  list(key: string): string[] {
    return this.#values(key).flatMap(([value, layer]) =>
      (isMapping(value) ? Object.keys(value) : listOf(value)).map((each) => textOf(each, layer)),
    );
  }

  /** The names by which other containers reach it. */
  hostNames(): string[] {
    const aliases = this.#values('networks').flatMap(([networks, layer]) =>
      Object.values(networks as Mapping)
        .filter(isMapping)
        .flatMap(({ aliases, ipv4_address }) => [...listOf(aliases), ipv4_address].map((each) => textOf(each, layer))),
    );
    return [this.name, this.text('container_name'), this.text('hostname'), ...aliases].filter(Boolean);
  }

  networks(): string[] {
    const names = this.list('networks');
    return names.length > 0 ? names : ['default'];
  }

  /** The build context and the directory of the Dockerfile. Empty if it only has an image. */
  buildDirectories(): string[] {
    const [context, dockerfile] = this.#build();
    return context === undefined ? [] : [context, dirname(dockerfile!)];
  }

  dockerfile(): string | undefined {
    return this.#build()[1];
  }

  #build(): string[] {
    let context: string | undefined;
    let dockerfile = 'Dockerfile';
    for (const [value, layer] of this.#values('build')) {
      const build = isMapping(value) ? value : { context: value };
      if (build.context || context === undefined) context = resolve(layer.directory, textOf(build.context, layer));
      if (build.dockerfile) dockerfile = textOf(build.dockerfile, layer);
    }
    return context === undefined ? [] : [context, resolve(context, dockerfile)];
  }

  /** Its TCP ports. `problem` ends a sentence about an entry that cannot be read. */
  ports(): { readonly ports: Port[]; readonly problem: string | undefined } {
    const ports: Port[] = [];
    let problem: string | undefined;
    for (const [item, { variables }] of this.#items('ports')) {
      const short = isMapping(item)
        ? `${item.host_ip ?? ''}:${item.published ?? ''}:${item.target}/${item.protocol ?? 'tcp'}`
        : String(item);
      const value = interpolate(short, variables);
      const [, ip = '', from, to = from, first, last = first, protocol = 'tcp'] = PORT.exec(value.text.trim()) ?? [];
      problem ??= problemOf(value) ?? (first === undefined ? `has the invalid entry "${value.text}"` : undefined);
      if (first === undefined || protocol.toLowerCase() !== 'tcp') continue;
      const span = Number(last) - Number(first);
      const isFixed = Number(from) > 0 && Number(to) - Number(from) === span;
      const host = ['', '0.0.0.0', '::'].includes(ip) ? '127.0.0.1' : ip;
      for (let at = 0; at <= span; at++)
        ports.push({ target: Number(first) + at, published: isFixed ? { host, port: Number(from) + at } : undefined });
    }
    return { ports, problem };
  }

  /**
   * `env_file`, overridden by `environment`. A variable that is passed through but not set is undefined.
   * @throws CheckSetupError if a required file is missing or invalid.
   */
  environment(): Map<string, Value | undefined> {
    const own = this.#ownEnvironment();
    const inFiles = new Map<string, Value>();
    for (const [item, layer] of this.#items('env_file')) {
      const fields = isMapping(item) ? item : { path: item };
      const given = interpolate(String(fields.path), layer.variables);
      const path = resolve(layer.directory, given.text);
      const text = readTextIfAny(path);
      if (text === undefined && textOf(fields.required, layer) === 'false') continue;
      if (text === undefined) {
        const example = ['.example', '.sample', '.template', '.dist'].map((end) => path + end).find(existsSync);
        const missing = `is ${layer.nameOf(path)}, which does not exist. Create it${example ? ` from ${layer.nameOf(example)}` : ''}`;
        throw new CheckSetupError(
          `${layer.nameOf(layer.path)}: the env_file of ${this.name} ${problemOf(given) ?? missing}.`,
        );
      }
      const outer: Variables = (name) => layer.variables(name) ?? own.get(name);
      const values =
        fields.format === 'raw' ? parseRawEnvFile(text) : parseEnvFile(layer.nameOf(path), text, outer, inFiles);
      for (const [name, value] of values) inFiles.set(name, value);
    }
    return new Map([...inFiles, ...own]);
  }

  /** The values of its variables that are not in a Compose file, and may therefore be kept out of version control. */
  outsideValues(): string[] {
    const written = JSON.stringify(this.#values('environment').map(([given]) => given));
    const texts = [...this.environment().values()].flatMap((value) => value?.text ?? []);
    return texts.filter((text) => !written.includes(JSON.stringify(text).slice(1, -1)));
  }

  #ownEnvironment(): Map<string, Value | undefined> {
    const result = new Map<string, Value | undefined>();
    for (const [given, { variables, nameOf, path }] of this.#values('environment')) {
      if (
        typeof given !== 'object' ||
        Object.values(given!).some((each) => each !== null && typeof each !== 'string')
      ) {
        throw new CheckSetupError(
          `${nameOf(path)}: in the environment of ${this.name}, expected "NAME: value" or "- NAME=value". A value with brackets or ": " must be in quotes.`,
        );
      }
      for (const [key, template] of Object.entries(given as Record<string, string | null>)) {
        const value = template === null ? undefined : interpolate(template, variables);
        if (Array.isArray(given)) {
          const [, name, text] = /^([^=]+)(?:=(.*))?$/s.exec(value?.text ?? '') ?? [];
          if (name !== undefined) result.set(name, text === undefined ? variables(name) : { ...value!, text });
        } else if (key.startsWith('!') && value === undefined) result.delete(key.slice(1));
        else result.set(key.replace(/^!/, ''), value ?? variables(key));
      }
    }
    return result;
  }

  #items(key: string): (readonly [unknown, Layer])[] {
    return this.#values(key).flatMap(([value, layer]) => listOf(value).map((item) => [item, layer] as const));
  }

  #values(key: string): (readonly [unknown, Layer])[] {
    const replacedAt = this.#layers.findLastIndex(({ definition }) => `!${key}` in definition);
    return this.#layers
      .slice(Math.max(replacedAt, 0))
      .map((layer) => [layer.definition[`!${key}`] ?? layer.definition[key], layer] as const)
      .filter(([value]) => value);
  }
}

function textOf(value: unknown, { variables }: Source): string {
  return typeof value === 'string' ? interpolate(value, variables).text : '';
}
