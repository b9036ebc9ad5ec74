/** Runs the examples of the fault injection manual with their own test runners, in a temporary copy. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { QUICK_GO } from '@mqlab/bench/common/toolchains/go.ts';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { expect, onTestFinished, test } from 'vitest';
import { skipped } from '../foreign/harness.ts';
import { interpreter } from '../foreign/python.ts';
import { LAUNCHER, run } from './fixture.ts';

const RUN_MS_MAX = 300_000;
const go = process.env.MQLAB_GO_COMMAND ?? 'go';
const mvn = ['mvn', '-B', ...(process.env.MQLAB_JAVA === '0' ? ['--offline'] : [])];
const env = {
  ...process.env,
  ...QUICK_GO.env,
  MQLAB: LAUNCHER,
  // For Maven, and for the JVM that it forks to run the test.
  JAVA_TOOL_OPTIONS: QUICK_JVM.join(' '),
  ...(process.env.MQLAB_GO === '0' ? { GOPROXY: 'off' } : {}),
};

/** `probe` fails if the toolchain or a dependency is missing, but not if the example is broken. */
const EXAMPLES = [
  {
    name: 'spring',
    needs: 'Maven and its downloads. Run: apt-get install maven',
    probe: ['mvn', '--version'],
    command: [...mvn, 'test'],
    passed: /Tests run: 1, Failures: 0, Errors: 0, Skipped: 0/,
  },
  {
    name: 'pytest',
    needs: 'pytest and confluent-kafka. Run: npm run test:install',
    probe: [interpreter, '-c', 'import pytest, confluent_kafka'],
    command: [interpreter, '-m', 'pytest', '-q'],
    passed: /1 passed/,
  },
  {
    name: 'go',
    needs: 'Go and franz-go. Install Go, then run: npm run test:install',
    probe: [go, 'list', '-deps', 'github.com/twmb/franz-go/pkg/kgo'],
    command: [go, 'test', ...QUICK_GO.flags, '-vet=off', '-count=1', '-v'],
    passed: /--- PASS: TestConsumerSurvivesABrokerKill/,
  },
];

test.for(EXAMPLES)(
  'the $name example of the fault injection manual passes in its own test runner',
  { timeout: RUN_MS_MAX },
  async (example, { skip }) => {
    const cwd = mkdtempSync(join(tmpdir(), 'mqlab-example-'));
    onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
    cpSync(new URL(`../../testing/examples/${example.name}`, import.meta.url), cwd, { recursive: true });
    const execute = ([program, ...args]: readonly string[]) =>
      run(program!, args, { cwd, env, timeout: RUN_MS_MAX, maxBuffer: 1 << 26 }).then(
        ({ stdout }) => ({ isOk: true, output: stdout }),
        (error) => ({ isOk: false, output: `${error.stdout}\n${error.message}` }),
      );
    const result = (await execute(example.probe)).isOk ? await execute(example.command) : null;
    if (result === null || (!result.isOk && result.output.includes('in offline mode'))) {
      skipped(`the ${example.name} example`, `it needs ${example.needs}`);
      return skip();
    }
    expect(result.isOk, result.output.slice(-5000)).toBe(true);
    expect(result.output).toMatch(example.passed);
  },
);
