/**
 * A JVM that runs Kafka's command-line tools one at a time, with the heap size of their scripts.
 *
 * A new JVM spends its first seconds in the interpreter and the JIT compiler, which takes longer than a measurement. So
 * one JVM is kept for all runs (`ToolHost.java`). That needs a JDK. With only a JRE, each run starts a new JVM.
 */
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { killOnExit } from '../../../common/programs/kill-on-exit.ts';
import { kafkaClasspath } from './classpath.ts';

const JVM = ['-Xmx512M', '-server', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20', '-Djava.awt.headless=true'];
/** The parsers expect decimal points. */
const PROPERTIES = ['-Dorg.slf4j.simpleLogger.defaultLogLevel=error', '-Duser.language=en', '-Duser.country=US'];
const HOST = fileURLToPath(new URL('ToolHost.java', import.meta.url));
const END_MARKER = 'mqlab: the tool has returned';
const TOOL_MS_MAX = 600_000;
const OUTPUT_CHARS_MAX = 50_000;

let hasCompiler: boolean | undefined;

/** Returns whether `java` can run a source file, and so whether a JVM is reused. */
function reusesJvm(): boolean {
  hasCompiler ??= /^jdk\.compiler@/m.test(spawnSync('java', ['--list-modules'], { encoding: 'utf8' }).stdout ?? '');
  return hasCompiler;
}

export class ToolJvm {
  #jvm: ChildProcessWithoutNullStreams | null = null;

  /**
   * Runs a tool and returns its output. After a failure, the next run starts a new JVM.
   *
   * @throws Error with the end of the output, if the tool fails or times out.
   */
  run(mainClass: string, args: readonly string[]): Promise<string> {
    const jvm = this.#jvm ?? this.#start(reusesJvm() ? [HOST, END_MARKER] : [mainClass, ...args]);
    if (reusesJvm()) jvm.stdin.write(`${[mainClass, ...args].join('\t')}\n`);
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => jvm.kill('SIGKILL'), TOOL_MS_MAX);
      let output = '';
      const onText = (text: string): void => {
        output = (output + text).slice(-OUTPUT_CHARS_MAX);
        if (output.includes(END_MARKER)) onEnd(0, null);
      };
      const onEnd = (code: number | null, signal: string | null): void => {
        clearTimeout(timer);
        jvm.off('close', onEnd);
        for (const stream of [jvm.stdout, jvm.stderr]) stream.off('data', onText);
        if (code === 0) resolve(output);
        else reject(new Error(`${mainClass} exited with ${signal ?? code}: ${output.slice(-1000)}`));
      };
      for (const stream of [jvm.stdout, jvm.stderr]) stream.on('data', onText);
      jvm.once('close', onEnd);
    });
  }

  /** Kills the JVM. A run in progress is rejected. */
  async stop(): Promise<void> {
    const jvm = this.#jvm;
    if (jvm === null) return;
    jvm.kill('SIGKILL');
    await new Promise((resolve) => jvm.once('close', resolve));
  }

  #start(main: readonly string[]): ChildProcessWithoutNullStreams {
    const found = kafkaClasspath();
    if ('missing' in found) throw new Error(found.missing);
    const jvm = spawn('java', [...JVM, ...PROPERTIES, '-cp', found.classpath, ...main]);
    killOnExit(jvm);
    // Both errors are followed by `close`, which rejects the run.
    for (const emitter of [jvm, jvm.stdin]) emitter.on('error', () => {});
    for (const stream of [jvm.stdout, jvm.stderr]) stream.setEncoding('utf8').resume();
    jvm.once('close', () => {
      this.#jvm = null;
    });
    this.#jvm = jvm;
    return jvm;
  }
}
