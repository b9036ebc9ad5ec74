/** Runs compilers and package managers in a learner's directory, for the exercises and the course. */
import { runTool, type ToolResult } from '@mqlab/bench/common/toolchains/build.ts';
import { QUICK_JAVAC, QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { Words } from './words.ts';

export interface Site {
  /** An absolute path. */
  readonly directory: string;
  readonly words: Words;
}

const TOOL_MS_MAX = 600_000;
const OUTPUT_LINES_SHOWN = 30;
const JAVA_MIN = 17;
export const IS_WINDOWS = process.platform === 'win32';
/** A check restarts the JVM several times, so these flags favor startup time over peak speed. */
export const JVM_FLAGS = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'];

export async function requireJdk(site: Site): Promise<void> {
  const { text } = await tool(site, 'javac', ['-version']);
  if (!(Number(/javac (\d+)/.exec(text)?.[1]) >= JAVA_MIN)) throw new UsageError(site.words.missing.jdk);
}

export function tool({ directory }: Site, program: string, args: readonly string[]): Promise<ToolResult> {
  const env = { MAVEN_OPTS: QUICK_JVM.join(' '), ...process.env };
  return runTool(program, args, TOOL_MS_MAX, directory, env);
}

export async function requireTool(
  site: Site,
  program: string,
  args: readonly string[],
  missing: string,
): Promise<void> {
  if ((await tool(site, program, args)).code !== 0) throw new UsageError(missing);
}

export async function run(site: Site, program: string, args: readonly string[]): Promise<void> {
  const { code, text } = await tool(site, program, args);
  if (code === 0) return;
  const lines = text.trim().split('\n').slice(0, OUTPUT_LINES_SHOWN);
  throw new UsageError([site.words.toolFailed(program), ...lines].join('\n'));
}

/** @throws UsageError with the compiler's errors. */
export function javac(site: Site, args: readonly string[]): Promise<void> {
  const flags = [...QUICK_JAVAC, '-parameters', '-encoding', 'UTF-8', '-proc:none'];
  return run(site, 'javac', [...flags, ...args]);
}
