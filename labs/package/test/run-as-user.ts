// Runs a command as a user of the package would: on the machine's own Node.js, without the checkout's settings.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';

/** The machine's own PATH, without the checkout's directories that npm prepends. */
const PATH = (process.env.PATH ?? '').split(delimiter).filter((directory) => !directory.includes('node_modules'));
/** CI sets this to Node 20. A failed install is then an error, not a reason to skip. */
export const required = process.env.MQLAB_PACKAGE_NODE;
export const systemNode =
  required ?? PATH.map((directory) => join(directory, 'node')).find((path) => existsSync(path)) ?? process.execPath;

interface Ended {
  readonly code: number;
  readonly output: string;
  readonly errors: string;
}

export function runAsUser(command: string, args: readonly string[], cwd: string, node = systemNode): Promise<Ended> {
  const own = Object.entries(process.env).filter(([name]) => !/^(npm_|NODE_|VITEST)/.test(name));
  // A registry behind a proxy needs the machine's certificates. Node.js 20 parses them at every start.
  const usesRegistry = /\bnpm /.test([command, ...args].join(' '));
  const NODE_EXTRA_CA_CERTS = usesRegistry ? process.env.NODE_EXTRA_CA_CERTS : undefined;
  const env = { ...Object.fromEntries(own), NODE_EXTRA_CA_CERTS, PATH: [dirname(node), ...PATH].join(delimiter) };
  return new Promise((resolve) => {
    execFile(command, args, { cwd, env, maxBuffer: 1 << 26 }, (error, output, errors) =>
      resolve({ code: error === null ? 0 : Number(error.code ?? 1), output, errors }),
    );
  });
}
