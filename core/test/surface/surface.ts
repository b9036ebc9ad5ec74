/**
 * Reads what the modules of a checkout export, without running them. Many are programs, workers or page code, which a
 * test cannot import.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { parseSync } from 'rolldown/utils';

export const WORKSPACES = ['bench', 'core', 'labs', 'reports'] as const;

/** The names that a module exports. A class is a value. */
export type Exports = ReadonlyMap<string, 'value' | 'type'>;

export class Surface {
  readonly #root: string;
  readonly #modules = new Map<string, Exports>();

  /** `root` has the workspaces. It needs no `node_modules`. */
  constructor(root: string) {
    this.#root = root;
  }

  /** The file that Node.js loads for `@mqlab/PATH`, if there is one. */
  fileOf(path: string): string | undefined {
    // A package can import itself by its name.
    const require = createRequire(join(this.#root, path.split('/')[0]!, 'package.json'));
    try {
      return require.resolve(`@mqlab/${path}`);
    } catch {
      return undefined;
    }
  }

  exportsOf(file: string): Exports {
    const known = this.#modules.get(file);
    if (known !== undefined) return known;
    const names = new Map<string, 'value' | 'type'>();
    this.#modules.set(file, names);
    const add = (name: string, isType: boolean): void => {
      if (names.get(name) !== 'value') names.set(name, isType ? 'type' : 'value');
    };
    const { staticExports } = parseSync(file, readFileSync(file, 'utf8')).module;
    for (const { moduleRequest, importName, exportName, isType } of staticExports.flatMap(({ entries }) => entries)) {
      const source = moduleRequest === null ? undefined : this.#ownExports(moduleRequest.value, file);
      if (importName.kind === 'AllButDefault') {
        for (const [name, kind] of source ?? []) if (name !== 'default') add(name, isType || kind === 'type');
      } else if (source === undefined || importName.kind !== 'Name') {
        add(exportName.name ?? 'default', isType);
      } else if (source.has(importName.name!)) {
        add(exportName.name ?? 'default', isType || source.get(importName.name!) === 'type');
      }
    }
    return names;
  }

  /** Undefined for a module of another package. A missing module of ours exports nothing. */
  #ownExports(specifier: string, importer: string): Exports | undefined {
    if (!/^(\.|@mqlab\/)/.test(specifier) || specifier.endsWith('.json')) return undefined;
    const file = specifier.startsWith('.')
      ? resolve(dirname(importer), specifier)
      : this.fileOf(specifier.slice('@mqlab/'.length));
    return file !== undefined && existsSync(file) ? this.exportsOf(file) : new Map();
  }
}
