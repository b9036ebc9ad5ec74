/**
 * Preload (`NODE_OPTIONS=--require`) that makes Linux lack what Windows and macOS lack. `MQLAB_IMITATE` lists the
 * restrictions, separated by commas. Child processes inherit them.
 *
 * - `signals`: SIGSTOP and SIGCONT are unknown, and SIGTERM kills a child process (Windows).
 * - `proc`: /proc cannot be read (Windows, macOS).
 * - `rename`: a file that is open for writing cannot be renamed or replaced, nor can its directory (Windows).
 * - `syscalls`: koffi does not load, so there is no sendfile, posix_fadvise or record lock (Windows).
 */
const { ChildProcess } = require('node:child_process');
const fs = require('node:fs');
const Module = require('node:module');
const { resolve } = require('node:path');

const restrictions = (process.env.MQLAB_IMITATE ?? '').split(',');
const real = { ...fs };
const errorOf = (code, message) => Object.assign(new Error(`${code}: ${message}`), { code });

if (restrictions.includes('signals')) {
  const { kill } = ChildProcess.prototype;
  ChildProcess.prototype.kill = function (signal = 'SIGTERM') {
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') throw errorOf('ERR_UNKNOWN_SIGNAL', signal);
    return kill.call(this, signal === 0 ? 0 : 'SIGKILL');
  };
}

if (restrictions.includes('proc')) {
  for (const name of ['readFileSync', 'readdirSync']) {
    fs[name] = (path, ...rest) => {
      if (String(path).startsWith('/proc')) throw errorOf('ENOENT', path);
      return real[name](path, ...rest);
    };
  }
}

if (restrictions.includes('rename')) {
  fs.renameSync = (from, to) => {
    const blocks = (path) => path === resolve(to) || `${path}/`.startsWith(`${resolve(from)}/`);
    if (pathsOpenForWriting().some(blocks)) throw errorOf('EPERM', `rename ${from}`);
    real.renameSync(from, to);
  };
}

if (restrictions.includes('syscalls')) {
  const load = Module._load;
  Module._load = function (request, ...rest) {
    if (request.includes('koffi')) throw errorOf('MODULE_NOT_FOUND', request);
    return load.call(this, request, ...rest);
  };
}

function pathsOpenForWriting() {
  return real.readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const link = `/proc/self/fd/${fd}`;
      return (real.lstatSync(link).mode & 0o200) === 0 ? [] : [real.readlinkSync(link)];
    } catch {
      return [];
    }
  });
}

Module.syncBuiltinESMExports();
