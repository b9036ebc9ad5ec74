// A default check restarts its service dozens of times. An ahead-of-time cache (JEP 514) saves a third of each start.
import { mkdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { buildOnce, cachePath, type Missing, runTool } from '@mqlab/bench/common/toolchains/build.ts';
import type { Launcher } from '../harness/programs.ts';

const TOOL_MS_MAX = 600_000;
/** The application exits before it connects to anything. */
const TRAINING = [
  '-Dspring.context.exit=onRefresh',
  '-Dspring.sql.init.mode=never',
  '-Dspring.datasource.url=jdbc:postgresql:unused',
  'inbox.InboxApplication',
];

/** Returns the launcher unchanged if the JDK cannot create the cache. */
export async function withAotCache(launcher: Launcher | Missing): Promise<Launcher | Missing> {
  if ('missing' in launcher) return launcher;
  const words = launcher('');
  const at = words.indexOf('-cp');
  const [flags, [classes, ...jars]] = [words.slice(1, at), words[at + 1]!.split(delimiter)];
  // The JVM caches classes only from jars.
  const jar = await outputOf('services.jar', [classes!], 'jar', (file) => ['cf', file, '-C', classes!, '.']);
  if (jar === undefined) return launcher;
  const options = [...flags, '-cp', [jar, ...jars].join(delimiter)];
  const { text: version } = await runTool('java', ['-version'], TOOL_MS_MAX);
  const train = (file: string): string[] => [`-XX:AOTCacheOutput=${file}`, ...options, ...TRAINING];
  const cache = await outputOf('services.aot', [version, ...options], 'java', train);
  return cache === undefined ? launcher : (program) => ['java', `-XX:AOTCache=${cache}`, ...options, program];
}

async function outputOf(name: string, inputs: string[], tool: string, argsFor: (file: string) => string[]) {
  const directory = cachePath(name, inputs);
  const missing = await buildOnce(directory, async (partial) => {
    mkdirSync(partial);
    const { code, text } = await runTool(tool, argsFor(join(partial, name)), TOOL_MS_MAX);
    return code === 0 ? undefined : { missing: text };
  });
  return missing === undefined ? join(directory, name) : undefined;
}
