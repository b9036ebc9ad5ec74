/**
 * Installs the dependencies of a learner's directory, and builds its service.
 *
 * Invariant: dependencies are installed again only if the file that lists them has changed.
 */

import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { basePython } from '@mqlab/bench/common/toolchains/python.ts';
import { hasText, readUserText } from '@mqlab/core/ports/real/user-files.ts';
import type { Language } from './catalog.ts';
import { PROJECTS } from './projects.ts';
import { IS_WINDOWS, JVM_FLAGS, javac, requireJdk, requireTool, run, type Site } from './tools.ts';

interface Toolchain {
  /** The directory that receives the dependencies. */
  readonly installed: string;
  /** Whether an installation that has completed is still usable. */
  isIntact(site: Site): boolean;
  /** @throws UsageError with one line that says what to install. */
  require(site: Site): Promise<void>;
  install(site: Site): Promise<void>;
  /** Builds the service and returns its command line. `scratch` is deleted after the check. */
  command(site: Site, scratch: string): Promise<string[]>;
}

export const PYTHON = join('.venv', IS_WINDOWS ? 'Scripts/python.exe' : 'bin/python');
export const CLASSPATH = 'target/mqlab/classpath.txt';
const CLASSES = 'target/mqlab/classes';

const node: Toolchain = {
  installed: 'node_modules',
  isIntact: () => true,
  require: (site) => requireTool(site, 'npm', ['--version'], site.words.missing.npm),
  async install(site) {
    // The directory may be inside a workspace. With `--prefix`, npm on Windows would install it into itself.
    const args = ['install', '--workspaces=false', '--no-audit', '--no-fund', '--prefer-offline'];
    await run(site, 'npm', args);
  },
  command: async () => [process.execPath, PROJECTS.node.service],
};

const python: Toolchain = {
  installed: '.venv',
  isIntact: ({ directory }) => existsSync(join(directory, PYTHON)),
  // Debian packages ensurepip separately.
  require: (site) => requireTool(site, basePython(), ['-c', 'import venv, ensurepip'], site.words.missing.python),
  async install(site) {
    await run(site, basePython(), ['-m', 'venv', '.venv']);
    const args = ['-m', 'pip', 'install', '--quiet', '--requirement', PROJECTS.python.manifest];
    await run(site, join(site.directory, PYTHON), args);
  },
  command: async ({ directory }) => [join(directory, PYTHON), PROJECTS.python.service],
};

const java: Toolchain = {
  installed: dirname(CLASSPATH),
  isIntact: (site) => existsSync(join(site.directory, CLASSPATH)) && jarsOf(site).every((jar) => existsSync(jar)),
  async require(site) {
    await requireJdk(site);
    await requireTool(site, 'mvn', ['--version'], site.words.missing.maven);
  },
  async install(site) {
    const args = ['-q', '-B', 'dependency:build-classpath', `-Dmdep.outputFile=${CLASSPATH}`];
    await run(site, 'mvn', args);
  },
  async command(site, scratch) {
    await requireJdk(site);
    const { directory } = site;
    const sources = readdirSync(join(directory, 'src/main/java'), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.java'))
      .map((path) => join('src/main/java', path));
    const jars = jarsOf(site).join(delimiter);
    rmSync(join(directory, CLASSES), { recursive: true, force: true });
    await javac(site, ['-d', CLASSES, '-cp', jars, ...sources]);
    const classpath = [CLASSES, 'src/main/resources', jars].join(delimiter);
    // The SQLite driver unpacks a library at each start, and cannot delete it when it is killed.
    return ['java', '-Xmx256m', ...JVM_FLAGS, `-Djava.io.tmpdir=${scratch}`, '-cp', classpath, 'shop.Application'];
  },
};

export const TOOLCHAINS: Readonly<Record<Language, Toolchain>> = { java, python, node };

/** @throws UsageError if a tool is missing or fails. */
export async function install(language: Language, site: Site, onInstall?: () => void): Promise<void> {
  const toolchain = TOOLCHAINS[language];
  const manifest = readUserText(join(site.directory, PROJECTS[language].manifest), 'source');
  const stamp = join(site.directory, toolchain.installed, '.mqlab-installed');
  if (hasText(stamp, manifest) && toolchain.isIntact(site)) return;
  await toolchain.require(site);
  onInstall?.();
  await toolchain.install(site);
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, manifest);
}

export function jarsOf({ directory }: Pick<Site, 'directory'>): string[] {
  return readUserText(join(directory, CLASSPATH), 'source').trim().split(delimiter);
}
