// Runs the study guide's RocketMQ example against a real name server and broker. It is not part of the test suite,
// because it waits for the broker's check-back: node core/test/frameworks/questions/run-rocketmq.ts
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { resolveJars } from '@mqlab/bench/common/toolchains/java.ts';
import { startRocketmq } from '@mqlab/bench/internal/peers/rocketmq/server.ts';
import { compileExamples, resultsOf, runExamples } from './examples.ts';

const application = await compileExamples();
if ('missing' in application) throw new Error(application.missing);
const jars = await resolveJars(join(import.meta.dirname, '../../../../bench/internal/peers/rocketmq/pom.xml'));
if ('missing' in jars) throw new Error(jars.missing);
// The servers' jars would configure logging to the home directory.
const SERVER_JAR = /rocketmq-(?:broker|namesrv|controller|tools|shaded-slf4j)/;
const clientJars = jars.classpath.split(delimiter).filter((jar) => !SERVER_JAR.test(jar));
const classpath = [application.classpath, ...clientJars].join(delimiter);
const dataDir = mkdtempSync(join(tmpdir(), 'mqlab-rocketmq-'));
try {
  const rocketmq = await startRocketmq({ dataDir, flushBeforeAck: false });
  try {
    const spring = runExamples({ classpath }, ['rocketmq'], {
      'rocketmq.broker': rocketmq.address,
      'rocketmq.name-server': rocketmq.nameServer,
      'rocketmq.logs': dataDir,
    });
    while (!spring.lines.includes('done') && (spring.child.exitCode ?? spring.child.signalCode) === null)
      await sleep(100);
    await spring.end('SIGKILL');
    console.log([...spring.lines, spring.stderr()].join('\n'));
    process.exitCode = resultsOf(spring).join() === 'holds\trocketmq' ? 0 : 1;
  } finally {
    await rocketmq.stop();
  }
} finally {
  rmSync(dataDir, { recursive: true, force: true });
}
