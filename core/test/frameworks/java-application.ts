// Runs a small Java application in a separate JVM, which never outlives the test process. Kafka's command-line tools are
// in ../foreign/java.ts.
import { type ChildProcess, spawn } from 'node:child_process';
import type { JavaApplication } from '@mqlab/bench/common/toolchains/java.ts';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';

export { type JavaApplication, javaApplication } from '@mqlab/bench/common/toolchains/java.ts';

const outputCharsMax = 1 << 20;

export interface JavaProcess {
  readonly child: ChildProcess;
  /** The stdout lines so far, through which the application reports to its test. */
  readonly lines: readonly string[];
  /** What its logger wrote (the last MiB). */
  stderr(): string;
  /** Sends the signal and resolves with the exit code once the process is gone; null after SIGKILL. */
  end(signal: 'SIGTERM' | 'SIGKILL'): Promise<number | null>;
}

/** Starts the application's main class. */
export function runJava(application: JavaApplication, main: string, args: readonly string[]): JavaProcess {
  if ('missing' in application) throw new Error(application.missing);
  const jvm = [
    '-Xmx384m',
    // Java 17 otherwise uses the locale's encoding, which may be ASCII.
    '-Dfile.encoding=UTF-8',
    ...QUICK_JVM,
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
  ];
  const child = spawn('java', [...jvm, '-cp', application.classpath, main, ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const endWithUs = (): void => void child.kill('SIGKILL');
  process.once('exit', endWithUs);
  const lines: string[] = [];
  let rest = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    const parts = (rest + text).split('\n');
    rest = parts.pop()!;
    lines.push(...parts);
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-outputCharsMax);
  });
  const gone = new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => {
      process.off('exit', endWithUs);
      resolve(code);
    });
  });
  gone.catch(() => {});
  return {
    child,
    lines,
    stderr: () => stderr,
    end: (signal) => {
      child.kill(signal);
      return gone;
    },
  };
}
