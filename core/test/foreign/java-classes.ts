// Compiles the Java programs in `java/` once. The classes are cached under node_modules/.cache, keyed by their inputs.
// They are built in a temporary directory and renamed, so concurrent or killed runs leave no partial output.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { QUICK_JAVAC } from '@mqlab/bench/common/toolchains/jvm.ts';

const directory = fileURLToPath(new URL('java/', import.meta.url));
const cacheDir = fileURLToPath(new URL('../../../node_modules/.cache/mqlab/', import.meta.url));

/** Returns the classpath with these classes last, as `sharedClasses` requires. Throws if they do not compile. */
export function withOwnClasses(classpath: string): { readonly classpath: string } | { readonly missing: string } {
  const sources = readdirSync(directory)
    .filter((name) => name.endsWith('.java'))
    .sort()
    .map((name) => join(directory, name));
  // The classes depend only on the Kafka version, not on the rest of the classpath.
  const hash = createHash('sha256').update(
    classpath
      .match(/kafka-(clients|tools)-[^/\\]*\.jar/g)
      ?.sort()
      .join() ?? classpath,
  );
  for (const path of sources) hash.update('\0').update(readFileSync(path));
  const classes = join(cacheDir, `own-classes-${hash.digest('hex').slice(0, 16)}`);
  const all = { classpath: [classpath, classes].join(delimiter) };
  if (existsSync(classes)) return all;
  const outputDirectory = `${classes}.${process.pid}`;
  mkdirSync(outputDirectory, { recursive: true });
  const args = [
    ...QUICK_JAVAC,
    '-encoding',
    'UTF-8',
    '-proc:none',
    '-d',
    outputDirectory,
    '-cp',
    classpath,
    ...sources,
  ];
  const { status, stderr, error } = spawnSync('javac', args, { encoding: 'utf8' });
  if (error !== undefined) return { missing: `javac cannot be run (${error.message})` };
  if (status !== 0) throw new Error(`java/ does not compile: ${stderr}`);
  try {
    renameSync(outputDirectory, classes);
  } catch (taken) {
    rmSync(outputDirectory, { recursive: true, force: true });
    if (!existsSync(classes)) throw taken;
  }
  return all;
}
