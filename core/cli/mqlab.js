#!/usr/bin/env node
/**
 * The launcher of the command line. It is plain JavaScript, so that it runs on Node 20 and later.
 *
 * In a checkout, the program runs from source on the pinned Node version. Where possible the launcher replaces itself
 * with that runtime (execv), so there is one pid and every signal, including SIGKILL, reaches the broker. Otherwise it
 * spawns a child and forwards signals and the exit code. The installed package is compiled and runs on the calling
 * Node.
 */
import module from 'node:module';

/** See fcntl(2). */
const F_SETFD = 2;
const require = module.createRequire(import.meta.url);
// An import would load everything that these modules load on demand, such as fs.promises, before a broker's start.
const { existsSync, readFileSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { dirname, join } = require('node:path');
const { fileURLToPath } = require('node:url');
const launcher = fileURLToPath(import.meta.url);

// Type stripping and compilation dominate startup. Later starts, including child processes, reuse this cache.
process.env.NODE_COMPILE_CACHE ??= join(tmpdir(), 'mqlab-compile-cache');

// Node's warnings about dependencies are of no use to the user.
if (process.env.MQLAB_DEBUG === undefined) {
  process.env.NODE_NO_WARNINGS ??= '1';
  process.removeAllListeners('warning');
}

if (existsSync(new URL('main.ts', import.meta.url))) await runSource();
else await runCompiled();

async function runCompiled() {
  // This file is either the package's bin script or its copy among the compiled modules, which starts brokers.
  const modules = existsSync(new URL('broker-main.js', import.meta.url)) ? '../../' : '../../dist/';
  if (process.argv[2] === 'broker' && fitsImage()) return require(`${modules}core/cli/broker-start.cjs`);
  module.enableCompileCache?.(process.env.NODE_COMPILE_CACHE);
  await import(`${modules}${process.argv[2] === 'broker' ? 'core/cli/broker-main' : 'main'}.js`);
}

async function runSource() {
  const manifest = runtimeManifest();
  const wanted = `v${JSON.parse(readFileSync(manifest, 'utf8')).version}`;
  if (process.version === wanted) {
    module.enableCompileCache(process.env.NODE_COMPILE_CACHE);
    if (process.argv[2] === 'broker') await runBroker();
    else await import(wholeProgram());
    return;
  }
  const runtime = join(dirname(manifest), 'bin', process.platform === 'win32' ? 'node.exe' : 'node');
  const args = [launcher, ...process.argv.slice(2)];
  become(runtime, args);
  runAsChild(runtime, args);
}

function runtimeManifest() {
  try {
    return require.resolve('node/package.json');
  } catch {
    process.stderr.write(
      'mqlab: the dependencies of this checkout are not installed. Run "npm ci" or "npm start" first.\n',
    );
    process.exit(1);
  }
}

/**
 * Uses the start image if there is one, because brokers are started often. Otherwise loads the modules individually.
 */
async function runBroker() {
  if (!fitsImage()) return import('./broker-main.ts');
  const { brokerImage } = await import('./start-image.ts');
  const image = brokerImage();
  if (image === null) return import('./broker-main.ts');
  const { runImage } = await import('./image-code.ts');
  runImage(image);
}

/** A start image lacks the code for these flags. */
function fitsImage() {
  if (process.env.MQLAB_START_IMAGE === 'off') return false;
  return !process.argv.some((each) => /^--(control-port|registry-port)(=|$)/.test(each));
}

/**
 * The root package.json names the full program, because core cannot import labs. Without it, only core's commands run.
 */
function wholeProgram() {
  const manifest = new URL('../../package.json', import.meta.url);
  const named = existsSync(manifest) ? JSON.parse(readFileSync(manifest, 'utf8')).config?.program : undefined;
  return named === undefined ? './main.ts' : new URL(named, manifest).href;
}

/** Returns only on failure. */
function become(runtime, args) {
  if (process.platform === 'win32') return;
  try {
    if (typeof process.execve === 'function') process.execve(runtime, [runtime, ...args], process.env);
    const koffi = require('koffi');
    const libc = koffi.load(null);
    const execv = libc.func('int execv(const char *path, const char **argv)');
    // Node marks its standard streams close-on-exec, but the new runtime must inherit them.
    const fcntl = libc.func('int fcntl(int fd, int command, ...)');
    for (const fd of [0, 1, 2]) fcntl(fd, F_SETFD, 'int', 0);
    execv(runtime, [runtime, ...args, null]);
  } catch {
    // execv is unavailable. Fall back to a child process.
  }
}

function runAsChild(runtime, args) {
  const { spawn } = require('node:child_process');
  const child = spawn(runtime, args, { stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
  child.on('error', (error) => {
    process.stderr.write(`mqlab: cannot start the runtime ${runtime}: ${error.message}\n`);
    process.exit(1);
  });
  child.on('exit', (code, signal) => {
    if (signal !== null) process.kill(process.pid, signal);
    else process.exit(code ?? 1);
  });
}
