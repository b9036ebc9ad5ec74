import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { type CommandShape, type Flag, pathOf, shapeOf } from '@mqlab/core/cli/kit/flags.ts';
import { everyCommand, quietProgram, runHere, runIn } from '@mqlab/core/cli/test/run-program.ts';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createCourse } from '../study/course/workspace.ts';
import { allCommands } from './all-commands.ts';

/**
 * Complements `flags.test.ts`: a command must read each of its flags, with every action that the flag is declared for.
 */
const directory = mkdtempSync(join(tmpdir(), 'mqlab-flags-'));
let broker: ChildProcess;
let server = '';
/** Stands in for the control API, so that `mqlab fault` does not kill the broker. */
const control = createServer((_, response) => response.end('{}'));
await new Promise<void>((resolve) => control.listen(0, '127.0.0.1', resolve));

beforeAll(async () => {
  const launcher = fileURLToPath(import.meta.resolve('@mqlab/core/cli/mqlab.js'));
  broker = spawn(process.execPath, [launcher, 'broker', '--port', '0', '--data', join(directory, 'data')], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  server = await new Promise<string>((resolve) => {
    createInterface({ input: broker.stdout! }).once('line', (line) => resolve(line.replace('ready ', '')));
  });
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text);
  await runHere('topics', '--create', '--topic', 't', '--bootstrap-server', server);
  await runHere('produce', '--topic', 't', '--file', join(directory, 'lines.txt'), '--bootstrap-server', server);
  const { Admin } = await import('@mqlab/core/client/admin/admin.ts');
  const { realPorts } = await import('@mqlab/core/ports/real/ports.ts');
  const admin = new Admin(realPorts(), { 'bootstrap.servers': server });
  await admin.alterConsumerGroupOffsets('g', [{ topic: 't', partition: 0, offset: 1 }]);
  await admin.close();
});

afterAll(() => {
  broker.kill('SIGKILL');
  control.close();
  rmSync(directory, { recursive: true, force: true });
});

const PARTITIONS = '{"version":1,"partitions":[{"topic":"t","partition":0,"offset":0,"replicas":[1]}]}';
const FILES = {
  'lines.txt': 'one\ntwo\n',
  'settings.properties': 'request.timeout.ms=20000\n',
  'reader.properties': 'parse.key=false\n',
  'print.properties': 'print.key=true\n',
  'server.properties': `node.id=5\nlog.dirs=${join(directory, 'never-made')}\n`,
  'partitions.json': PARTITIONS,
  'topics.json': '{"version":1,"topics":[{"topic":"t"}]}',
  'offsets.csv': 't,0,1\n',
};
const RUN_MS_MAX = 60_000;
const runHereWithAll = async (args: readonly string[]) => runIn(await quietProgram(args[0], allCommands), args);
const pathOfFile = (name: keyof typeof FILES): string => join(directory, name);

/** It has no program, so no command starts one. */
const course = join(directory, 'queue');
createCourse({ directory: course, language: 'other', lang: 'en', stage: 2, passed: 1, hints: 0 });

/** The arguments that an action requires, by command and action. `*` matches any action. */
const BASES: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  topics: {
    '--create': ['--topic', 't'],
    '--alter': ['--topic', 't', '--partitions', '1'],
    '--delete': ['--topic', 'none'],
  },
  configs: { '--describe': ['--topic', 't'], '--alter': ['--topic', 't', '--delete-config', 'retention.ms'] },
  produce: { '*': ['--topic', 't', '--file', pathOfFile('lines.txt')] },
  consume: { '*': ['--topic', 't', '--timeout-ms', '1'] },
  groups: {
    '--describe': ['--group', 'g'],
    '--delete': ['--group', 'g'],
    '--reset-offsets': ['--group', 'g', '--topic', 't', '--to-earliest'],
    '--delete-offsets': ['--group', 'g', '--topic', 't'],
  },
  'transactions describe': { '*': ['--transactional-id', 'x'] },
  'transactions describe-producers': { '*': ['--topic', 't', '--partition', '0'] },
  'transactions abort': { '*': ['--topic', 't', '--partition', '0', '--start-offset', '0'] },
  'transactions force-terminate': { '*': ['--transactional-id', 'x'] },
  'delete-records': { '*': ['--offset-json-file', pathOfFile('partitions.json')] },
  'elect-leaders': { '*': ['--election-type', 'preferred', '--all-topic-partitions'] },
  reassign: {
    '--generate': ['--topics-to-move-json-file', pathOfFile('topics.json'), '--broker-list', '1'],
    '--execute': ['--reassignment-json-file', pathOfFile('partitions.json')],
    '--verify': ['--reassignment-json-file', pathOfFile('partitions.json')],
    '--cancel': ['--reassignment-json-file', pathOfFile('partitions.json')],
  },
  acls: {
    '--add': ['--topic', 't', '--allow-principal', 'User:a'],
    '--remove': ['--topic', 't', '--force'],
  },
  'features upgrade': { '*': ['--feature', 'group.version=1'] },
  'features downgrade': { '*': ['--feature', 'group.version=1'] },
  'features disable': { '*': ['--feature', 'none'] },
  'features feature-dependencies': { '*': ['--feature', 'group.version=1'] },
  'cluster unregister': { '*': ['--id', '9'] },
  'storage info': { '*': ['--config', pathOfFile('server.properties')] },
  'storage format': { '*': ['--config', pathOfFile('server.properties'), '--cluster-id', 'x', '--ignore-formatted'] },
  'storage feature-dependencies': { '*': ['--feature', 'group.version=1'] },
  'dump-log': { '*': ['--files', join(directory, 'data', 't-0')] },
};

/** A valid value for flags that do not accept `1`. */
const VALUES: Readonly<Record<string, string>> = {
  '--command-config': pathOfFile('settings.properties'),
  '--control': String((control.address() as AddressInfo).port),
  // Root can listen on port 1, which other tests expect to be closed.
  '--port': '0',
  '--control-port': '0',
  '--command-property': 'request.timeout.ms=20000',
  '--topic': 't',
  '--allow-principal': 'User:a',
  '--deny-principal': 'User:a',
  '--user-principal': 'User:a',
  '--principal': 'User:a',
  '--resource-pattern-type': 'literal',
  '--operation': 'All',
  '--include': 't',
  '--topic-id': 'none',
  '--config': 'retention.ms=5',
  '--add-config': 'retention.ms=5',
  '--add-config-file': pathOfFile('settings.properties'),
  '--delete-config': 'retention.ms',
  '--entity-type': 'topics',
  '--file': pathOfFile('lines.txt'),
  '--reader-property': 'parse.key=false',
  '--line-reader': 'LineMessageReader',
  '--reader-config': pathOfFile('reader.properties'),
  '--formatter-property': 'print.key=true',
  '--formatter-config': pathOfFile('print.properties'),
  '--formatter': 'NoOpMessageFormatter',
  '--key-deserializer': 'StringDeserializer',
  '--value-deserializer': 'StringDeserializer',
  '--isolation-level': 'read_committed',
  '--offset': 'earliest',
  '--partition': '0',
  '--id': '9',
  '--to-datetime': '2026-01-31T00:00:00.000',
  '--by-duration': 'PT1H',
  '--from-file': pathOfFile('offsets.csv'),
  '--request-required-acks': 'all',
  '--batch-size': '1000',
  '--max-block-ms': '5000',
  '--max-memory-bytes': '3000000',
  '--request-timeout-ms': '5000',
  '--payload-file': pathOfFile('lines.txt'),
  '--payload-delimiter': 'x',
  '--throughput': '-1',
  '--reassignment-json-file': pathOfFile('partitions.json'),
  '--topics-to-move-json-file': pathOfFile('topics.json'),
  '--path-to-json-file': pathOfFile('partitions.json'),
  '--offset-json-file': pathOfFile('partitions.json'),
  '--throttle': '-1',
  '--replica-alter-log-dirs-throttle': '-1',
  '--election-type': 'preferred',
  '--feature': 'group.version=1',
  '--release-version': '4.0',
  '--files': join(directory, 'data', 't-0'),
  '--key-decoder-class': 'StringDecoder',
  '--value-decoder-class': 'StringDecoder',
};

/** These start long-running processes or measurements. */
const NOT_HERE =
  /^(broker|cluster|lab .*|bench .*|perf .*|report .*|capacity|backlog|check|exercise .*|quorum .*-controller)$/;

const shapes = everyCommand(await quietProgram(undefined, allCommands)).flatMap((each) => {
  const path = pathOf(each).split(' ').slice(1).join(' ');
  const shape = shapeOf(each);
  const isGroup = each.commands.length > 0;
  const operands = each.registeredArguments.filter(({ required }) => required).map(() => '1');
  if (path.startsWith('course ')) operands.push(course);
  return shape === undefined || isGroup || NOT_HERE.test(path) ? [] : [{ path, shape, operands }];
});

test.each(shapes.map(({ path, shape, operands }) => [path, shape, operands] as const))(
  'mqlab %s reads the value of every flag that it accepts, so none is silently ignored',
  async (path, shape, operands) => {
    const ignored: string[] = [];
    for (const action of shape.actions ?? [null]) {
      for (const each of shape.flags) {
        const args = argsFor(path, shape, action, each);
        if (args === null) continue;
        const { read, error } = await withinTime(runHereWithAll([...path.split(' '), ...operands, ...args]), args);
        // A command that printed nothing did not need its output format.
        const isMoot = each.long === '--json' && error !== null;
        if (!isMoot && !read.has(each.attributeName()))
          ignored.push(`${args.join(' ')} (${error?.message ?? 'succeeded'})`);
      }
    }
    expect(ignored).toEqual([]);
  },
);

function withinTime<T>(task: Promise<T>, args: readonly string[]): Promise<T> {
  const late = new Promise<never>((_, reject) => {
    setTimeout(() => reject(new Error(`timed out: ${args.join(' ')}`)), RUN_MS_MAX).unref();
  });
  return Promise.race([task, late]);
}

/** Returns null if the flag does not apply to the action. */
function argsFor(
  path: string,
  { actions = [], flags }: CommandShape,
  action: Flag | null,
  each: Flag,
): string[] | null {
  const isAction = (name: string): boolean => actions.some(({ long }) => long === name);
  // Flags of Kafka's scripts that request the default behavior.
  if (action?.long === '--validate-regex' && each.long !== '--json') return null;
  if (
    each.refusal !== null ||
    /^(Show committed offsets and lag|Describe the log directories) \(the default\)/.test(each.description)
  )
    return null;
  const given = (flag: Flag): string[] => (flag.required ? [flag.long!, VALUES[flag.long!] ?? '1'] : [flag.long!]);
  const companions: Flag[] = [];
  for (let next: Flag | undefined = each; next !== undefined;) {
    const name: string | undefined = next.companions.find((one) => !isAction(one));
    next = flags.find(({ long }) => long === name);
    if (next === undefined || next === each || companions.includes(next)) break;
    companions.push(next);
  }
  const own = [...companions, each];
  if (own.some((one) => one.companions.some(isAction) && !one.companions.includes(action!.long!))) return null;
  const excluded = new Set(own.flatMap(({ long, rivals }) => [long!, ...rivals]));
  const excludes = (flag: Flag): boolean => flag.rivals.some((name) => own.some(({ long }) => long === name));
  const base: string[] = [];
  const complete = [...(BASES[path]?.[action?.long ?? '*'] ?? [])];
  for (let at = 0; at < complete.length;) {
    const flag = flags.find(({ long }) => long === complete[at])!;
    const taken = complete.slice(at, (at += flag.required ? 2 : 1));
    if (!excluded.has(flag.long!) && !excludes(flag)) base.push(...taken);
  }
  const servers = flags.some(({ long }) => long === '--bootstrap-server') && !excluded.has('--bootstrap-server');
  const value = each.long!.startsWith('--bootstrap-') ? [each.long!, server] : given(each);
  return [
    ...(action === null ? [] : action.required ? [action.long!, 'x'] : [action.long!]),
    ...(servers ? ['--bootstrap-server', server] : []),
    ...base,
    ...companions.flatMap(given),
    ...value,
  ];
}
