import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { constants, Script } from 'node:vm';
import { brokerReady } from './broker-ready.ts';

/**
 * Runs the start image (`start-image.ts`) with a V8 code cache that covers startup and the first requests.
 *
 * Node's module compile cache holds only the code compiled while a module loads, so functions called later are
 * recompiled on every start. With this cache, an empty broker needs a third less CPU time to become ready.
 *
 * Invariant: the cache only affects speed. V8 rejects a cache from another version or source. If the cache is rejected
 * or missing, this process writes one when the broker is ready. It writes it again on exit if it has grown (V8 flushes
 * the code of functions that were not called recently).
 */
export function runImage(path: string): void {
  const codePath = `${path}.code`;
  // The image is ASCII, so it needs no decoding.
  const source = `(function (exports, require, module, __filename, __dirname, Buffer, process) {${readFileSync(path, 'latin1')}\n})`;
  const script = new Script(source, {
    filename: path,
    cachedData: codeIn(codePath),
    importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
  });
  const isRefused = script.cachedDataRejected === true;
  if (isRefused ? hasPlainEngine() : script.cachedDataRejected === undefined) keepCode(script, codePath);
  const module = { exports: {} };
  // The globals Buffer and process are getters, and every request reads them many times.
  script.runInThisContext()(module.exports, createRequire(path), module, path, dirname(path), Buffer, process);
}

/**
 * V8 with custom flags may reject the shared cache. It must not overwrite it, or other processes would reject the new
 * one.
 */
function hasPlainEngine(): boolean {
  return process.execArgv.length === 0 && (process.env.NODE_OPTIONS ?? '') === '';
}

function codeIn(path: string): Buffer | undefined {
  try {
    return readFileSync(path);
  } catch {
    return undefined; // This is the first start since the image was built.
  }
}

function keepCode(script: Script, path: string): void {
  let kept = 0;
  const keep = (): void => {
    const code = script.createCachedData();
    if (code.length <= kept) return;
    kept = code.length;
    const temporary = `${path}.${process.pid}.tmp`;
    try {
      writeFileSync(temporary, code);
      renameSync(temporary, path);
    } catch {
      // The directory is not writable, so every start compiles from source.
    }
  };
  const onReady = (): void => {
    brokerReady.unsubscribe(onReady);
    // Let the ready line go out first.
    setImmediate(keep);
    process.once('exit', keep);
  };
  brokerReady.subscribe(onReady);
}
