import { fileURLToPath } from 'node:url';
import { skipped } from '@mqlab/core/test/foreign/harness.ts';
import { kafkaClasspath } from '@mqlab/core/test/foreign/java.ts';
import { kcatMissing } from '@mqlab/core/test/foreign/kcat.ts';
import { describe, expect, test } from 'vitest';
import { linesOf, readAsGroup, Session, tally, writeUnderKills } from '../study/course/serve/test/acceptance.ts';
import { temporaryDirectory } from '../study/course/serve/test/fixture.ts';
import { createCourse } from '../study/course/workspace.ts';

const MQLAB = [process.execPath, fileURLToPath(new URL('./main.ts', import.meta.url))];
const java = kafkaClasspath();
const missing = kcatMissing ?? ('missing' in java ? java.missing : undefined);

function sessionOf(passed: number, ...flags: string[]): Session {
  const directory = temporaryDirectory();
  createCourse({ directory, language: 'node', lang: 'en', stage: passed + 1, passed, hints: 0 });
  // A server that is killed cannot delete its build directory.
  return new Session([
    'env',
    `TMPDIR=${directory}`,
    ...MQLAB,
    'course',
    'serve',
    directory,
    '--timeout',
    '120',
    ...flags,
  ]);
}

test('serve rejects a program that has passed no stage, and names the check command', async () => {
  await using session = sessionOf(0);
  await expect(session.serve()).rejects.toThrow();
  await session.server.closed;
  expect(session.server.stderr).toMatch(/not passed stage 1 yet.*mqlab course check/);
  expect(session.server.process.exitCode).toBe(2);
});

describe.skipIf(missing !== undefined && skipped('course serve', missing))('clients', { timeout: 400_000 }, () => {
  test('stage 7 loses and duplicates none of 100,000 records when the program and the server are killed', async () => {
    await using session = sessionOf(7, '--partitions', '3');
    await session.serve();
    await writeUnderKills(session, 100_000);
    expect(tally(await readAsGroup(session, 100_000), 100_000)).toEqual({ lost: 0, duplicates: 0 });
    expect(tally(await linesOf(session.kcat('-C -e')), 100_000)).toEqual({ lost: 0, duplicates: 0 });
  });

  test('stage 1 loses acknowledged records under the same kills', async () => {
    await using session = sessionOf(1);
    await session.serve();
    await writeUnderKills(session, 10_000);
    expect(tally(await linesOf(session.kcat('-C -e')), 10_000).lost).toBeGreaterThan(0);
  });

  test.each([
    [4, 'zh', '第 4 关'],
    [7, 'en', 'stage 7'],
  ])('the commands that stage %i prints work, as does acks=0, and SIGTERM exits with 0', async (stage, lang, title) => {
    await using session = sessionOf(stage, '--lang', lang);
    await session.serve();
    const { server } = session;
    expect(server.stderr).toContain(title);
    const commands = server.stderr.match(/^ {2}.*127\.0\.0\.1:.*$/gm)!;
    const script = commands.map((line) => line.replace(/(npx )?mqlab/, '"$@"')).join('\n');
    const shell = session.start(['sh', '-ec', script, 'sh', ...MQLAB]);
    expect((await linesOf(shell)).join('\n')).toMatch(/^hello\n.*100000 records, .* records in /s);
    expect(shell.stderr).not.toContain('mqlab:');
    const producer = session.kcat('-P -X acks=0');
    producer.process.stdin.write('unacknowledged\n');
    await linesOf(producer);
    await expect.poll(() => linesOf(session.kcat('-C -e -o -1'))).toEqual(['unacknowledged']);
    server.process.kill('SIGTERM');
    expect(await server.closed).toEqual([0, null]);
  });
});
