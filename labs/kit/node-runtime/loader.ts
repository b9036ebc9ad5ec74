/**
 * Evaluates the files of a program for one incarnation.
 *
 * Invariant: no two incarnations share the state of a module, whether it is the user's or a package's.
 */
import { existsSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { notSimulated } from './host.ts';
import { deferSchemas } from './lazy-schemas.ts';
import type { SourceFile, Sources } from './sources.ts';

interface Module {
  exports: unknown;
  loaded: boolean;
  /** What an ES module gets when it imports this one. */
  namespace?: object;
}

export interface LoaderParts {
  /** The values of `GLOBAL_NAMES` for a file. */
  readonly globalsOf: (file: SourceFile) => readonly unknown[];
  readonly builtinOf: (name: string, file: SourceFile) => unknown;
  /** The value of `HOOKS` for one of the user's files. */
  readonly hooksOf: (path: string) => unknown;
  /** What the user's files get instead of these packages. */
  readonly provided: Readonly<Record<string, unknown>>;
  readonly refuse: (reason: string) => never;
}

export class Loader {
  readonly #sources: Sources;
  readonly #parts: LoaderParts;
  readonly #modules = new Map<SourceFile, Module>();
  /** The files that are being evaluated, from the outermost. */
  readonly #loading: SourceFile[] = [];
  /** What the loading packages have tried and could not have. */
  readonly #probed: string[] = [];

  constructor(sources: Sources, parts: LoaderParts) {
    this.#sources = sources;
    this.#parts = parts;
  }

  get isLoading(): boolean {
    return this.#loading.length > 0;
  }

  get isLoadingPackage(): boolean {
    return this.#loading.at(-1)?.package !== undefined;
  }

  /** While a package loads, it may try what it can do without, such as a native addon. It then gets a plain error. */
  readonly refuse = (reason: string): never => {
    if (!this.isLoadingPackage) return this.#parts.refuse(reason);
    this.#probed.push(reason);
    throw new Error(reason);
  };

  /** @returns Its exports. */
  load(file: SourceFile): unknown {
    return this.#moduleOf(file).exports;
  }

  /** The function `require` of the file that is being evaluated, or of any other. */
  createRequire(from: string | URL): unknown {
    const path = from instanceof URL || from.startsWith('file:') ? fileURLToPath(from) : from;
    return this.#requireOf(this.#sources.file(path, this.#loading.at(-1)?.package));
  }

  #requireOf(file: SourceFile): (name: string) => unknown {
    const resolve = (name: string): string => (isBuiltin(name) ? name : this.#sources.resolve(file, name, false).path);
    return Object.assign((name: string) => this.#require(file, name, false), { resolve, cache: {}, extensions: {} });
  }

  #require(from: SourceFile, name: string, isImport: boolean): unknown {
    const { builtinOf, provided } = this.#parts;
    if (Object.hasOwn(provided, name)) return provided[name];
    if (name[0] !== '.' && isBuiltin(name)) {
      const builtin = builtinOf(name.replace(/^node:/, ''), from);
      return isImport ? namespaceOf(builtin) : builtin;
    }
    const file = this.#resolve(from, name, isImport);
    const isEntry = from.package === undefined && file.package !== undefined;
    const module = isEntry ? this.#packageOf(file) : this.#moduleOf(file);
    const { exports } = module;
    if (file.compiled!.isEsModule) return (!isImport && Reflect.get(exports as object, 'module.exports')) || exports;
    // The user's imports are compiled to `require`, which would find no default export in compiled TypeScript.
    const lacksDefault =
      isEntry && /\.m[jt]s$/.test(from.path) && Object(exports).__esModule && !('default' in Object(exports));
    if (!isImport && !lacksDefault) return exports;
    return module.loaded ? (module.namespace ??= namespaceOf(exports)) : namespaceOf(exports);
  }

  #resolve(from: SourceFile, name: string, isImport: boolean): SourceFile {
    try {
      return this.#sources.resolve(from, name, isImport);
    } catch (error) {
      const [owner] = /^(@[^/]+\/)?\w[^/:]*(?=\/|$)/.exec(name) ?? [];
      if (from.package === undefined && owner === name && Reflect.get(error as Error, 'code') === 'MODULE_NOT_FOUND')
        (error as Error).message = `Cannot find module '${name}'. Install it in your project: npm install ${name}`;
      throw error;
    }
  }

  /** Explains why a package that the user imports has not loaded. */
  #packageOf(file: SourceFile): Module {
    const { name, version, directory, node } = file.package!;
    this.#probed.length = 0;
    try {
      return this.#moduleOf(file);
    } catch (error) {
      const isNative = existsSync(join(directory, 'binding.gyp'));
      const reason = isNative ? notSimulated('Its native addon') : this.#probed.at(-1);
      const [, major = 0] = /(\d+)/.exec(node ?? '') ?? [];
      const isOld = Number(major) > Number.parseInt(process.versions.node, 10);
      if (reason === undefined && !isOld) throw error;
      return this.#parts.refuse(`${name} ${version} cannot load. ${reason ?? `It needs Node.js ${node}: ${error}`}`);
    }
  }

  #moduleOf(file: SourceFile): Module {
    const known = this.#modules.get(file);
    if (known !== undefined) return known;
    const { path } = file;
    if (path.endsWith('.node')) this.refuse(notSimulated(`The native addon ${basename(path)}`));
    const { factory, isEsModule } = this.#compiled(file);
    const require = this.#requireOf(file);
    const module = { id: path, filename: path, exports: {}, loaded: false, paths: [], children: [], require };
    if (isEsModule) Object.defineProperty(module.exports, '__esModule', { value: true });
    const imported = (name: string): unknown => this.#require(file, name, true);
    this.#modules.set(file, module);
    this.#loading.push(file);
    const probes = this.#probed.length;
    try {
      factory(
        module,
        module.exports,
        isEsModule ? imported : require,
        path,
        file.directory,
        isEsModule || file.package === undefined ? this.#metaOf(file) : undefined,
        async (name: unknown) => imported(String(await name)),
        file.package === undefined ? this.#parts.hooksOf(path) : undefined,
        ...this.#parts.globalsOf(file),
      ).call(isEsModule || file.package === undefined ? undefined : module.exports);
    } catch (error) {
      this.#modules.delete(file);
      throw error;
    } finally {
      this.#loading.pop();
    }
    // It has done without them.
    this.#probed.length = Math.min(probes, this.#probed.length);
    module.loaded = true;
    deferSchemas(file, module.exports, () => this.#loading.at(-1)?.package === file.package);
    return module;
  }

  #compiled(file: SourceFile): NonNullable<SourceFile['compiled']> {
    try {
      return this.#sources.compiled(file);
    } catch (error) {
      if (file.package === undefined || !/\bawait\b/.test(String(error))) throw error;
      return this.refuse(notSimulated(`The top-level await in ${basename(file.path)}`));
    }
  }

  #metaOf(file: SourceFile): object {
    const urlOf = (name: string): string =>
      isBuiltin(name) ? name : pathToFileURL(this.#sources.resolve(file, name, true).path).href;
    return {
      get url() {
        return pathToFileURL(file.path).href;
      },
      ...{ filename: file.path, dirname: file.directory, resolve: urlOf },
    };
  }
}

/** As in Node.js, the default export of a CommonJS module is all of it. */
function namespaceOf(exports: unknown): object {
  const named = Object(exports);
  return new Proxy(
    {},
    {
      get: (_, name) => (name === 'default' ? exports : named[name]),
      has: (_, name) => name === 'default' || name in named,
      ownKeys: () => [...new Set(['default', ...Object.keys(named)])],
      getOwnPropertyDescriptor: (_, name) =>
        name === 'default' || Object.hasOwn(named, name) ? { enumerable: true, configurable: true } : undefined,
    },
  );
}
