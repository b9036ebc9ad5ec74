/**
 * The programs that can open a service's database as the service does.
 *
 * mqlab has no native SQLite before Node.js 22.13, but a service that runs has one. So each language's own library is
 * a candidate, and no exercise needs anything that its service does not need.
 */

import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { basePython } from '@mqlab/bench/common/toolchains/python.ts';
import { exerciseFile } from '../catalog.ts';
import { CLASSPATH, jarsOf, PYTHON } from '../toolchains.ts';
import { JVM_FLAGS } from '../tools.ts';

export type Command = readonly [program: string, ...args: string[]];

/**
 * Returns the commands by name, in the order in which to try them.
 *
 * @param directory The learner's directory, in which they run.
 * @param scratch Receives the library that the JDBC driver unpacks.
 */
export function driversOf(directory: string, scratch: string): Map<string, Command> {
  const node = (library: string): Command => [process.execPath, exerciseFile('database/session.cjs'), library];
  const python = (program: string): Command => [program, '-I', exerciseFile('database/session.py')];
  const has = (path: string): boolean => existsSync(join(directory, path));
  const drivers = new Map<string, Command>();
  if (process.versions.sqlite !== undefined) drivers.set('node:sqlite', node('node:sqlite'));
  if (has('node_modules/libsql')) drivers.set('libsql', node('libsql'));
  if (has(PYTHON)) drivers.set('venv', python(join(directory, PYTHON)));
  if (has(CLASSPATH)) {
    const flags = [...JVM_FLAGS, `-Djava.io.tmpdir=${scratch}`, '-cp', jarsOf({ directory }).join(delimiter)];
    drivers.set('jdbc', ['java', ...flags, exerciseFile('database/Session.java')]);
  }
  // For a service in another language.
  return drivers.set('python', python(basePython()));
}
