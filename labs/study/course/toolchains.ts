/**
 * Builds a learner's program, and returns the command that starts it. A grade starts hundreds of processes, so each
 * command favors startup time.
 *
 * Invariant: neither the build nor the runtime writes to the learner's directory.
 */

import { existsSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { basePython } from '@mqlab/bench/common/toolchains/python.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Language } from '../exercises/catalog.ts';
import type { Lang } from '../exercises/text.ts';
import { JVM_FLAGS, javac, requireJdk, type Site, tool } from '../exercises/tools.ts';
import { WORDS } from '../exercises/words.ts';
import type { Launch } from './host/program.ts';

type Build = Pick<Launch, 'command' | 'env'>;

export const MAIN_FILES: Readonly<Record<Language, string>> = {
  java: 'Broker.java',
  python: 'broker.py',
  // CommonJS starts faster than an ES module.
  node: 'broker.cjs',
};

/** The empty path is the learner's directory, in which a file could shadow `json`. */
const FIND_PYTHON = `import sys
sys.path = [path for path in sys.path if path]
import json
if sys.version_info >= (3, 9): print("python=" + json.dumps([sys.executable] + sys.path))`;
/** By default, the JVM prints its warnings to stdout, which carries the protocol. */
const JVM_OUTPUT_FLAGS = ['-Xlog:disable', '-Xlog:all=warning:stderr', '-XX:+DisplayVMOutputToStderr'];

/**
 * @param directory An absolute path. The command must run there.
 * @param scratch Receives classes and bytecode. The caller deletes it after the last process has exited.
 * @throws UsageError with what to install, or with the compiler's errors.
 */
export async function buildProgram(language: Language, directory: string, scratch: string, lang: Lang): Promise<Build> {
  const site: Site = { directory, words: WORDS[lang] };
  const main = join(directory, MAIN_FILES[language]);
  if (!existsSync(main)) throw new UsageError(site.words.noFile(main));
  switch (language) {
    case 'java':
      return buildJava(site, scratch);
    case 'python':
      return buildPython(site, scratch);
    case 'node':
      // Node.js would parse the certificates at every start.
      return { command: [process.execPath, MAIN_FILES.node], env: envWithout('NODE_EXTRA_CA_CERTS') };
  }
}

async function buildPython(site: Site, scratch: string): Promise<Build> {
  // A version manager's shim takes longer to start than Python does.
  const { text } = await tool(site, basePython(), ['-c', FIND_PYTHON]);
  const found = /^python=(.+)/m.exec(text)?.[1];
  if (found === undefined) throw new UsageError(site.words.missing.python39);
  const [executable, ...paths] = JSON.parse(found) as [string, ...string[]];
  // A fixed hash seed would hide that `hash` differs between processes. A safe path would hide machine.py.
  const env = envWithout('PYTHONDONTWRITEBYTECODE', 'PYTHONHASHSEED', 'PYTHONSAFEPATH');
  // -S skips the startup hooks of installed packages. PYTHONPATH keeps those packages importable.
  return {
    command: [executable, '-S', '-X', `pycache_prefix=${join(scratch, 'bytecode')}`, MAIN_FILES.python],
    env: { ...env, PYTHONPATH: paths.join(delimiter) },
  };
}

async function buildJava(site: Site, scratch: string): Promise<Build> {
  await requireJdk(site);
  const classes = join(scratch, 'classes');
  const sources = readdirSync(site.directory).filter((name) => /^\w.*\.java$/.test(name));
  // A subdirectory is compiled only if it is imported as a package.
  const paths = ['-d', classes, '-cp', classes, '-sourcepath', '.'];
  // By default, every process would generate the code for its string concatenations.
  await javac(site, ['-g', '-XDstringConcat=inline', ...paths, ...sources]);
  const flags = [...JVM_FLAGS, ...JVM_OUTPUT_FLAGS, '-Dfile.encoding=UTF-8'];
  return { command: ['java', ...flags, '-cp', classes, 'Broker'], env: process.env };
}

function envWithout(...names: readonly string[]): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !names.includes(name)));
}
