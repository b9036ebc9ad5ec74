import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** The part of the global that is used here. Node's types do not declare it. */
declare const WebAssembly: {
  readonly Module: new (binary: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: unknown };
};

export interface WasmMemory {
  /** Replaced when the memory grows. */
  readonly buffer: ArrayBuffer;
  grow(pages: number): number;
}

/**
 * Returns a function that creates instances of a third-party WebAssembly file. The first call compiles the file. A call
 * throws if WebAssembly is disabled, or the address space is too small for it.
 *
 * @param path Relative to the package's root. The file must be next to the package's main module, and be listed in
 * `DATA` in `labs/package/build.ts`.
 */
export function wasmFile<Exports>(packageName: string, path: string): (imports?: object) => Exports {
  let module: object | undefined;
  return (imports = {}) => {
    module ??= new WebAssembly.Module(readFileSync(locate(packageName, path)));
    return new WebAssembly.Instance(module, imports).exports as Exports;
  };
}

function locate(packageName: string, path: string): URL | string {
  const shipped = new URL(`../../packages/${packageName}/${path}`, import.meta.url);
  if (existsSync(shipped)) return shipped;
  // The package's `exports` hide the file.
  return join(dirname(createRequire(import.meta.url).resolve(packageName)), path.split('/').at(-1)!);
}
