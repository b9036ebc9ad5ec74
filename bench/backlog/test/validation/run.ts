/**
 * `npm run backlog-accuracy -- [--out DIR] [CASE…]` compares forecasts with drains on Apache Kafka. It is a
 * measurement, not a test. The name `history` selects the cases that are also predicted from a log of their offsets.
 * Logs, answers and results are kept in a new directory inside DIR.
 *
 * Each forecast is printed before its drain ends. A drain has ended when no record has waited for more than a second,
 * by the consumers' own output.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { startApacheKafka } from '@mqlab/core/test/foreign/apache-kafka.ts';
import { interpreter } from '@mqlab/core/test/foreign/python.ts';
import { QUICK_TRANSACTIONS } from '@mqlab/labs/kit/application/group-settings.ts';
import { killOnExit } from '../../../common/programs/kill-on-exit.ts';
import { QUICK_JVM } from '../../../common/toolchains/jvm.ts';
import { kafkaClasspath } from '../../../internal/peers/kafka/classpath.ts';
import { CASES, type Case } from './cases.ts';
import { comparisonOf, type Forecast, forecastOf, SLOW_CLIENT } from './forecast.ts';
import { logOffsets } from './offset-log.ts';
import { Ledger } from './traffic.ts';

const WARM_UP_MS = 12_000;
const STAGGER_MS = 25_000;
const DRAIN_MS_MAX = 400_000;
/** Consumers that process nothing for this long have stopped. */
const SILENCE_MS = 20_000;
const pathOf = (specifier: string): string => fileURLToPath(import.meta.resolve(specifier));

const { values, positionals } = parseArgs({
  options: { out: { type: 'string', default: tmpdir() } },
  allowPositionals: true,
});
const known = Object.keys(CASES);
const unknown = positionals.find((name) => name !== 'history' && !known.includes(name));
if (unknown !== undefined) throw new Error(`Unknown case ${unknown}. Expected history, ${known.join(', ')}`);
const names = known.filter(
  (name) =>
    positionals.length === 0 || positionals.includes(name) || (CASES[name]!.history && positionals.includes('history')),
);
mkdirSync(values.out, { recursive: true });
const directory = mkdtempSync(join(values.out, 'backlog-accuracy-'));
console.log(`Writing to ${directory}`);

const jars = kafkaClasspath();
if ('missing' in jars) throw new Error(jars.missing);
const COMMANDS = {
  java: [
    'java',
    ...QUICK_JVM,
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=off',
    '-cp',
    jars.classpath,
    pathOf('./Consumers.java'),
  ],
  librdkafka: [interpreter, '-B', pathOf('./consumers.py')],
};
const kafka = await startApacheKafka({ ...QUICK_TRANSACTIONS, 'log.retention.check.interval.ms': 1000 });
const admin = new Admin(realPorts(), { 'bootstrap.servers': kafka.bootstrap });

function report(line: string): void {
  console.log(line);
  appendFileSync(join(directory, 'results.txt'), `${line}\n`);
}

/** Keeps the readings so far in a separate file, so that the forecast can be repeated. */
async function forecastFromLog(path: string, each: Case): Promise<Forecast> {
  const readings = readFileSync(`${path}.all.txt`, 'utf8');
  writeFileSync(`${path}.txt`, readings);
  const at = Date.parse(readings.match(/^\d{4}-.*Z$/gm)!.at(-1)!);
  return { ...(await forecastOf(['--from', `${path}.txt`], each, `${path}.from.json`)), at };
}

async function run(name: string, each: Case): Promise<void> {
  const { client, consumers, settings = [], remedy, history, slowdown, delaySeconds } = each;
  const path = join(directory, name);
  const ledger = new Ledger(kafka.bootstrap);
  const topics = each.topics.map((traffic, at) => ({ ...traffic, name: `${name}.${at}` }));
  await admin.createTopics(topics);
  for (const topic of topics) await ledger.fill(topic.name, topic);
  const starts = topics.flatMap(({ name: topic, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic, partition, offset: 0 })),
  );
  if (history) await admin.alterConsumerGroupOffsets(name, starts);
  const stopLog = history && logOffsets(admin, name, starts, `${path}.all.txt`);
  const startedAt = Date.now();
  const until = (seconds: number): Promise<void> => sleep(Math.max(0, startedAt + 1000 * seconds - Date.now()));
  for (const topic of topics) ledger.keepProducing(topic.name, topic);

  const child = spawn(COMMANDS[client][0]!, COMMANDS[client].slice(1), { stdio: ['pipe', 'pipe', 'inherit'] });
  killOnExit(child);
  let processedAt = 0;
  const lines = createInterface(child.stdout).on('line', (id) => {
    ledger.waiting.delete(id);
    processedAt = Date.now();
  });
  const start = (count: number, mode: string, group = name, from = topics.map((topic) => topic.name).join()): void => {
    const all = [
      `bootstrap.servers=${kafka.bootstrap}`,
      `group.id=${group}`,
      'auto.offset.reset=earliest',
      ...settings,
    ];
    child.stdin.write(`${from} ${mode} ${all.join(' ')}\n`.repeat(count));
  };
  await until(history?.consumersAt ?? 0);
  if (slowdown) start(1, `slow:${slowdown} client.id=${SLOW_CLIENT}`);
  start(slowdown ? consumers - 1 : consumers, delaySeconds ? `delay:${delaySeconds}` : 'plain');
  await once(lines, 'line', { signal: AbortSignal.timeout(DRAIN_MS_MAX) });
  await (history ? until(history.forecastAt) : sleep(WARM_UP_MS));

  const live = await forecastOf(['--bootstrap-server', kafka.bootstrap, '--group', name], each, `${path}.live.json`);
  const forecasts = Object.entries({ live, ...(history && { from: await forecastFromLog(path, each) }) });
  for (const [source, forecast] of forecasts)
    report(`${name} ${source}, at a lag of ${ledger.waiting.size}: ${JSON.stringify(forecast)}`);
  if (remedy?.[0] === 'consumers') start(remedy[1] - consumers, 'plain');
  else if (remedy !== undefined) child.stdin.write('stop\n');
  if (remedy?.[0] === 'queues') start(consumers, `queues:${remedy[1]}`);
  if (remedy?.[0] === 'fan-out') {
    await admin.createTopics([{ name: `${name}-drain`, partitions: remedy[1] }]);
    start(remedy[1], 'plain', `${name}-drain`, `${name}-drain`);
    start(1, `forward:${name}-drain`);
  }

  const deadline = history ? startedAt + 1000 * history.endsBy : live.at + (live.status === 'stuck' ? 0 : DRAIN_MS_MAX);
  const oldestSeconds = (): number => (Date.now() - (ledger.waiting.values().next().value ?? Date.now())) / 1000;
  while (oldestSeconds() > 1 && Date.now() < Math.min(deadline, processedAt + SILENCE_MS)) await sleep(100);
  const outcome = {
    drainedAt: oldestSeconds() > 1 ? null : processedAt,
    unprocessed: ledger.waiting.size,
    oldestSeconds: oldestSeconds(),
  };
  for (const [source, forecast] of forecasts)
    report(`RESULT ${name} ${source}: ${comparisonOf(each, forecast, outcome)}`);
  await stopLog?.();
  child.kill('SIGKILL');
  await ledger.close();
}

try {
  // The cases with a history have low rates, and need no staggered start.
  const turnOf = (name: string, at: number): Promise<void> => sleep(CASES[name]!.history ? 0 : at * STAGGER_MS);
  await Promise.all(names.map((name, at) => turnOf(name, at).then(() => run(name, CASES[name]!))));
} finally {
  await admin.close();
  await kafka.dispose();
}
