/** Finds every command that accepts a user's cluster, and runs those that create their own topics there. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { commandsOf } from '@mqlab/core/cli/kit/command-set.ts';
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { realPorts } from '@mqlab/core/ports/real/ports.ts';
import { scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import { startBroker } from '@mqlab/core/testing/test-cluster.ts';
import { Command } from 'commander';
import { afterAll, expect, test } from 'vitest';
import { allCommands } from './all-commands.ts';

const LAUNCHER = fileURLToPath(import.meta.resolve('@mqlab/core/cli/mqlab.js'));

/** By command, the arguments of each way in which it creates topics. */
const CREATE_TOPICS: Readonly<Record<string, readonly string[]>> = {
  'bench run': ['--yes --rate 100KB/s --duration 1s'],
  'bench scale': ['--quick'],
  capacity: ['--measure', '--ingress 10KB/s --replicas 1 --load-test --yes'],
  check: ['--topic orders -- node -e 0'],
  'lab run': ['rebalance --runs 1', 'capacity', 'backlog --sweep factor=1,2 --set records=300 --set handler-time=10ms'],
};
/** A command stands for its subcommands. */
const EXEMPT = {
  'only reads': ['backlog', 'consume', 'log-dirs', 'offsets'],
  'forwards what its clients send': ['proxy'],
  'changes what the user spells out': [
    ...['acls', 'cluster', 'configs', 'console', 'delete-records', 'elect-leaders', 'features', 'groups', 'perf'],
    ...['produce', 'quorum', 'reassign', 'topics', 'transactions'],
  ],
};

function unclassified(commands: readonly Command[], parent = ''): string[] {
  return commands.flatMap((command) => {
    const name = parent + command.name();
    if (Object.values(EXEMPT).flat().includes(name)) return [];
    const isNew = !(name in CREATE_TOPICS) && command.options.some(({ long }) => /bootstrap/.test(long ?? ''));
    return [...(isNew ? [name] : []), ...unclassified(command.commands, `${name} `)];
  });
}

test('every command with --bootstrap-server is tested below or exempt, and a new one is found', async () => {
  expect(unclassified(await commandsOf(allCommands))).toEqual([]);
  const bench = new Command('bench').addCommand(new Command('soak').option('--bootstrap-server <servers>'));
  expect(unclassified([bench])).toEqual(['bench soak']);
});

const kafka = await startBroker({ settings: { 'delete.topic.enable': 'false' } });
const admin = new Admin(realPorts(), { 'bootstrap.servers': kafka.bootstrapServers });
afterAll(() => admin.close().then(() => kafka.stop()));

test.each(Object.entries(CREATE_TOPICS).flatMap(([name, ways]) => ways.map((flags) => [name, flags])))(
  'mqlab %s %s exits with 2 and creates no topic if topic deletion is disabled',
  async (name, flags) => {
    const args = `${name} --bootstrap-server ${kafka.bootstrapServers} ${flags}`.split(' ');
    const [code, output] = await new Promise<[unknown, string]>((resolve) =>
      execFile(process.execPath, [LAUNCHER, ...args], { cwd: scratchDirectory('writes') }, (error, out, errors) =>
        resolve([error?.code, out + errors]),
      ),
    );
    expect(output).toContain('TOPIC_DELETION_DISABLED');
    expect(code).toBe(2);
    expect(await admin.listTopics()).toEqual([]);
  },
);
