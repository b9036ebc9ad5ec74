import { closeSync, fstatSync, openSync, readFileSync, readSync, renameSync, writeFileSync } from 'node:fs';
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
 *
 * @param codePath The file of the cache, or null to run without one.
 */
export function runImage(path: string, codePath: string | null = `${path}.code`): void {
  const script = new Script(sourceOf(path), {
    filename: path,
    cachedData: codePath === null ? undefined : codeIn(codePath),
    importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
  });
  const isRefused = script.cachedDataRejected === true;
  const isWanted = isRefused ? hasPlainEngine() : script.cachedDataRejected === undefined;
  if (isWanted && codePath !== null) keepCode(script, codePath);
  const module = { exports: {} };
  // The globals Buffer and process are getters, and every request reads them many times.
  script.runInThisContext()(module.exports, createRequire(path), module, path, dirname(path), Buffer, process);
}

/** Reads the image straight into its wrapper, because each copy of it costs milliseconds. It is ASCII. */
function sourceOf(path: string): string {
  const [head, tail] = ['(function (exports, require, module, __filename, __dirname, Buffer, process) {', '\n})'];
  const fd = openSync(path, 'r');
  try {
    const { size } = fstatSync(fd);
    const source = Buffer.allocUnsafeSlow(head.length + size + tail.length);
    source.write(head);
    for (let at = 0, read = 1; at < size && read > 0; at += read)
      read = readSync(fd, source, head.length + at, size - at, at);
    source.write(tail, head.length + size);
    return source.toString('latin1');
  } finally {
    closeSync(fd);
  }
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
