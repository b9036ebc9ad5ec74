// Builds every command of a Go module. MQLAB_GO_COMMAND selects the Go command. Go downloads the modules that are not
// in its cache, unless MQLAB_GO=0.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildOnce, cachePath, type Missing, runTool } from './build.ts';

const BUILD_MS_MAX = 600_000;

/**
 * Without inlining, debug information and C code, a build takes half the CPU time. Go shares compiled packages only
 * between builds with the same settings.
 */
export const QUICK_GO = {
  flags: ['-gcflags=all=-l -dwarf=false', '-ldflags=-s -w'],
  env: { CGO_ENABLED: '0', GOGC: '400' },
} as const;

interface GoSettings {
  readonly flags: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

const OPTIMIZED_GO: GoSettings = { flags: [], env: { CGO_ENABLED: '0' } };

/**
 * Returns a directory with one binary per command, named like the command's directory.
 * @throws If the sources do not compile.
 */
export async function goBinaries(module: string): Promise<{ readonly directory: string } | Missing> {
  const directory = cachePath('go', goSources(module));
  return (await buildGo(module, directory, QUICK_GO)) ?? { directory };
}

/** The names and the contents of the files that determine a build. */
export function goSources(module: string): string[] {
  const files = readdirSync(module, { recursive: true, encoding: 'utf8' })
    .filter((file) => file === 'go.mod' || file.endsWith('.go'))
    .sort();
  return [...files, ...files.map((file) => readFileSync(join(module, file), 'utf8'))];
}

/**
 * Builds the binaries into `directory`, unless it exists.
 * @throws If the sources do not compile.
 */
export function buildGo(module: string, directory: string, settings = OPTIMIZED_GO): Promise<Missing | undefined> {
  const go = process.env.MQLAB_GO_COMMAND ?? 'go';
  const env = { ...process.env, ...settings.env, ...(process.env.MQLAB_GO === '0' && { GOPROXY: 'off' }) };
  return buildOnce(directory, async (partial) => {
    const download = await runTool(go, ['mod', 'download'], BUILD_MS_MAX, module, env);
    if (download.code === undefined) return { missing: `${go} is not installed. See https://go.dev/doc/install` };
    if (download.code !== 0) return { missing: `${go} mod download failed: ${download.text.trim().slice(-300)}` };
    const args = ['build', ...settings.flags, '-mod=readonly', '-buildvcs=false', '-o', `${partial}/`, './...'];
    const { code, text } = await runTool(go, args, BUILD_MS_MAX, module, env);
    if (code !== 0) throw new Error(`${module} does not compile:\n${text}`);
    return undefined;
  });
}
