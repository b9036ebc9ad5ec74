// Archives the classes that Apache Kafka's node, clients and tools load. The tests start about 70 such JVMs, and each
// needs a third less CPU time with the archive.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildOnce, type Missing, runTool } from '@mqlab/bench/common/toolchains/build.ts';
import { QUICK_JVM } from '@mqlab/bench/common/toolchains/jvm.ts';
import { classArchive, kafkaClasspath } from '@mqlab/bench/internal/peers/kafka/classpath.ts';
import { startApacheKafka } from './apache-kafka.ts';
import { java } from './java.ts';

const STEP_MS_MAX = 300_000;

/** It sets JAVA_TOOL_OPTIONS while it runs, so the caller must start no other JVM. */
export async function archiveKafkaClasses(): Promise<object | Missing> {
  const jars = kafkaClasspath();
  if ('missing' in jars) return jars;
  const missing = await buildOnce(classArchive(), async (partial) => {
    const directory = `${partial}.lists`;
    mkdirSync(directory, { recursive: true });
    try {
      const lines = await loadedClasses(directory);
      const list = join(directory, 'all');
      writeFileSync(list, `${lines.join('\n')}\n`);
      const dump = ['-Xshare:dump', `-XX:SharedClassListFile=${list}`, `-XX:SharedArchiveFile=${partial}`];
      const { code, text } = await runTool('java', [...QUICK_JVM, ...dump, '-cp', jars.classpath], STEP_MS_MAX);
      return code === 0 ? undefined : { missing: text.slice(-2000) };
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });
  return missing ?? {};
}

/** Starts a node, and produces and consumes one record. Each JVM lists its classes in `directory`. */
async function loadedClasses(directory: string): Promise<string[]> {
  const options = process.env.JAVA_TOOL_OPTIONS;
  process.env.JAVA_TOOL_OPTIONS = `${options ?? ''} "-XX:DumpLoadedClassList=${join(directory, '%p')}"`;
  try {
    const kafka = await startApacheKafka({
      'offsets.topic.replication.factor': 1,
      'offsets.topic.num.partitions': 1,
      'group.initial.rebalance.delay.ms': 0,
    });
    const topic = ['--bootstrap-server', kafka.bootstrap, '--topic', 'orders'];
    try {
      await java('topics', [...topic, '--create'], '', STEP_MS_MAX);
      await java('producer', topic, 'order\n', STEP_MS_MAX);
      await java('consumer', [...topic, '--from-beginning', '--max-messages', '1'], '', STEP_MS_MAX);
    } finally {
      await kafka.dispose();
    }
  } finally {
    if (options === undefined) delete process.env.JAVA_TOOL_OPTIONS;
    else process.env.JAVA_TOOL_OPTIONS = options;
  }
  // The last line of a list can be incomplete, and its ids are valid only within it.
  const lines = readdirSync(directory).flatMap((name) =>
    readFileSync(join(directory, name), 'utf8').split('\n').slice(0, -1),
  );
  return [...new Set(lines.map((line) => line.replace(/ id: .*/, '')))];
}
