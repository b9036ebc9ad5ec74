// Manages the jars of a Java peer, which its `pom.xml` lists. `installJars` copies them into the user's cache with
// Maven. After that, `findJars` needs neither Maven nor a network.
//
// Invariant: a jar directory is complete or absent, because Maven fills a temporary directory that is then renamed. Its
// name includes the hash of the pom, so each version has a separate directory.

import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { killOnExit } from '../../common/programs/kill-on-exit.ts';
import { spawnProgram } from '../../common/programs/start.ts';
import { installDirectory } from './install-directory.ts';

export type Jars = { readonly classpath: string } | { readonly missing: string };

/** @param pom `bench/internal/peers/NAME/pom.xml`, where NAME is the argument of `bench install`. */
export function findJars(pom: URL): Jars {
  const directory = jarDirectory(pom);
  return existsSync(directory)
    ? { classpath: join(directory, '*') }
    : {
        missing: `its jars are not installed. Run: npx mqlab bench install ${basename(dirname(fileURLToPath(pom)))}`,
      };
}

/** Downloads the jars unless they are installed. Rejects with Maven's output. */
export async function installJars(pom: URL, print: (line: string) => void): Promise<void> {
  const directory = jarDirectory(pom);
  if (!existsSync(directory)) {
    print(`Downloading ${basename(directory)} with Maven`);
    const partial = `${directory}.partial-${process.pid}`;
    mkdirSync(partial, { recursive: true });
    try {
      const goal = ['dependency:copy-dependencies', `-DoutputDirectory=${partial}`, '-DincludeScope=runtime'];
      await run('mvn', ['-q', '-B', '-f', fileURLToPath(pom), ...goal]);
      renameSync(partial, directory);
    } finally {
      rmSync(partial, { recursive: true, force: true });
    }
  }
  const count = readdirSync(directory).filter((name) => name.endsWith('.jar')).length;
  print(`Installed ${count} jars in ${directory}`);
}

/** Returns the value of `<NAME.version>` in the pom. */
export function pomVersion(pom: URL, name: string): string {
  const found = new RegExp(`<${name}\\.version>(.*?)<`).exec(readFileSync(pom, 'utf8'));
  if (found === null) throw new Error(`${fileURLToPath(pom)} has no ${name}.version`);
  return found[1]!;
}

function jarDirectory(pom: URL): string {
  return installDirectory(basename(dirname(fileURLToPath(pom))), readFileSync(pom, 'utf8'));
}

function run(command: string, args: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = killOnExit(spawnProgram(command, args, { stdio: ['ignore', 'pipe', 'pipe'] }));
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => void (output = (output + text).slice(-2000)));
    child.once('error', (error) => reject(new Error(`Cannot run ${command}: ${error.message}`)));
    child.once('close', (code) =>
      code === 0 ? resolve() : reject(new Error(`${command} exited with code ${code}:\n${output}`)),
    );
  });
}
