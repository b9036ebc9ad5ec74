/**
 * The files of a program: where their imports lead, and the compiled code. All incarnations share them.
 *
 * Invariant: each file is read once, and its imports are resolved once. An edit during a search has no effect on it.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { readUserFile } from '@mqlab/core/ports/real/user-files.ts';
import { BoundedMap } from '@mqlab/core/support/bounded-map.ts';
import { decodeLossily } from '@mqlab/core/support/text-encoding.ts';
import { moduleResolve } from 'import-meta-resolve';
import { IMPORT, IMPORT_META, toCommonJs, withoutImports } from './es-module.ts';
import { GLOBAL_NAMES } from './globals.ts';

/** The parameter through which the user's own files report to mqlab. */
export const HOOKS = '__mqlab';
const MODULE_NAMES = ['module', 'exports', 'require', '__filename', '__dirname', IMPORT_META, IMPORT, HOOKS];
/** V8 writes `at name (path:1:2)`, and other engines `name@path:1:2`. */
const FRAME = /^(?: +at (?:async )?|[^@\n]*@(?=\/))?(.*?):(\d+)(?::\d+)?\)?$/gm;
const IMPORT_CONDITIONS = new Set(['node', 'import']);
const PACKAGE_FILES_MAX = 5000;

export type Factory = (...scope: unknown[]) => () => void;

export interface Package {
  readonly name: string;
  readonly version: string;
  readonly directory: string;
  /** The range of Node.js versions that it supports. */
  readonly node: string | undefined;
}

export interface SourceFile {
  readonly path: string;
  readonly directory: string;
  /** Undefined for the user's own files. */
  readonly package: Package | undefined;
  readonly imports: Map<string, SourceFile | Error>;
  compiled?: { readonly factory: Factory; readonly isEsModule: boolean };
}

/** The inner function lets a file declare a variable with the name of a global. */
export function factoryOf(code: string, path: string): Factory {
  const names = [...MODULE_NAMES, ...GLOBAL_NAMES];
  return compileFunction(`return function () {${code}\n}`, names, { filename: path }) as Factory;
}

export class Sources {
  readonly #files = new Map<string, SourceFile>();
  readonly #packages = new Map<string, Package | undefined>();
  readonly #compileOwn: (path: string) => Factory;
  readonly #project: string | undefined;

  /** @param project Where the user's own files find their packages first. Default: beside each file. */
  constructor(compileOwn: (path: string) => Factory, project?: string) {
    this.#compileOwn = compileOwn;
    this.#project = project;
  }

  file(path: string, owner?: Package): SourceFile {
    if (!this.#files.has(path))
      this.#files.set(path, { path, directory: dirname(path), package: owner, imports: new Map() });
    return this.#files.get(path)!;
  }

  /** The files in the stack of an error, with their lines, from the innermost. */
  *framesOf(error: unknown): Generator<readonly [SourceFile, number]> {
    const stack = error instanceof Error ? String(error.stack) : '';
    for (const [, place, line] of stack.matchAll(FRAME)) {
      const file = this.#files.get(place!) ?? this.#files.get(place!.slice(place!.indexOf(' (') + 2));
      if (file !== undefined) yield [file, Number(line)];
    }
  }

  /** @throws Error with Node's `code`. */
  resolve(from: SourceFile, name: string, isImport: boolean): SourceFile {
    const key = isImport ? `import ${name}` : name;
    if (!from.imports.has(key)) {
      try {
        const path = this.#pathOf(from, name, isImport);
        const isNear = /^(\.|#|file:)/.test(name) || isAbsolute(name);
        const owner = isNear && !name.includes('node_modules') ? from.package : this.#packageIn(dirname(path));
        from.imports.set(key, this.file(path, isNear || owner !== undefined ? owner : unnamed(name, path)));
      } catch (error) {
        from.imports.set(key, error as Error);
      }
    }
    const found = from.imports.get(key)!;
    if (!(found instanceof Error)) return found;
    // A new error has the stack of this incarnation, and keeps no earlier one in memory.
    throw Object.assign(new Error(found.message), { code: Reflect.get(found, 'code') });
  }

  /** @throws SyntaxError */
  compiled(file: SourceFile): NonNullable<SourceFile['compiled']> {
    const { path } = file;
    file.compiled ??=
      file.package === undefined ? { factory: this.#compileOwn(path), isEsModule: false } : packageFile(path);
    return file.compiled;
  }

  /** Either way of resolving falls back on the other, because the user's files may be compiled either way. */
  #pathOf({ path, package: owner }: SourceFile, name: string, isImport: boolean): string {
    const isNear = name.startsWith('.');
    const bases = owner === undefined && !isNear && this.#project ? [join(this.#project, 'lab.js'), path] : [path];
    const ways = bases.flatMap((base) => {
      const required = (): string => createRequire(base).resolve(name);
      const imported = (): string => fileURLToPath(moduleResolve(name, pathToFileURL(base), IMPORT_CONDITIONS));
      return isImport ? [imported, required] : [required, imported];
    });
    let first: unknown;
    for (const way of ways) {
      try {
        return way();
      } catch (error) {
        first ??= error;
      }
    }
    // TypeScript names a file by its output, or without an extension.
    const near = resolve(dirname(path), name);
    const typed = [near.replace(/\.([cm]?)js$/, '.$1ts'), `${near}.ts`, join(near, 'index.ts')];
    const found = isNear && owner === undefined && typed.find((each) => each.endsWith('ts') && existsSync(each));
    if (found) return found;
    throw first;
  }

  #packageIn(directory: string): Package | undefined {
    if (!this.#packages.has(directory)) {
      const path = join(directory, 'package.json');
      const { name, version = '', engines } = existsSync(path) ? JSON.parse(textOf(path)) : ({} as never);
      const isTop = dirname(directory) === directory || directory.endsWith('node_modules');
      const own = name && { name, version, directory, node: engines?.node };
      this.#packages.set(directory, own || (isTop ? undefined : this.#packageIn(dirname(directory))));
    }
    return this.#packages.get(directory);
  }
}

/** A directory in `node_modules` need not have a `package.json`. */
function unnamed(name: string, path: string): Package {
  return { name, version: '', directory: dirname(path), node: undefined };
}

/** Node.js also replaces invalid bytes, and a dependency is not the user's to fix. */
function textOf(path: string): string {
  return decodeLossily(readUserFile(path, 'binary')).replace(/^#!.*/, '');
}

/** By path and text. Programs that import the same client also share the code that V8 has optimized for it. */
const packageFiles = new BoundedMap<string, NonNullable<SourceFile['compiled']>>(PACKAGE_FILES_MAX);

function packageFile(path: string): NonNullable<SourceFile['compiled']> {
  const source = textOf(path);
  return packageFiles.cached(`${path}\n${source}`, () => compilePackageFile(path, source));
}

/** As in Node.js, a file is an ES module if it is not valid as CommonJS. */
function compilePackageFile(path: string, source: string): NonNullable<SourceFile['compiled']> {
  if (path.endsWith('.json'))
    return { factory: factoryOf(`module.exports = JSON.parse(${JSON.stringify(source)})`, path), isEsModule: false };
  let factory: Factory;
  try {
    factory = factoryOf(source, path);
  } catch {
    return { factory: factoryOf(withoutImports(toCommonJs(source)), path), isEsModule: true };
  }
  const code = withoutImports(source);
  return { factory: code === source ? factory : factoryOf(code, path), isEsModule: false };
}
