import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, test, vi } from 'vitest';
import { directoryFor, SERVICE } from '../check/service/test/checks.ts';

const MAIN = fileURLToPath(new URL('./main.ts', import.meta.url));
const FILE_SERVICE = ['--topic', 'orders', '--effects', 'cat effects', '--', process.execPath, SERVICE];

function start(cwd: string, ...args: string[]) {
  const env = { ...process.env, XDG_CACHE_HOME: join(cwd, 'cache') };
  const out = args.includes('--judge') ? [] : ['--out', 'out'];
  const child = spawn(process.execPath, [MAIN, 'check', ...out, ...args], { cwd, env });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (text) => void (output[name] += text));
  return { child, done: once(child, 'close').then(([code]) => ({ code, ...output })) };
}

function isRunning(pid: string): boolean {
  try {
    process.kill(Number(pid), 0);
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

describe.concurrent('mqlab check', () => {
  test('reports a duplicate as JSON, JUnit, Markdown and HTML, and --replay reproduces it from the replay token alone', async (context) => {
    const { expect } = context;
    const cwd = directoryFor(context);
    const config = {
      topic: 'orders',
      junit: 'junit.xml',
      'effects-http': true,
      env: ['URL={http}'],
      command: [process.execPath, SERVICE],
    };
    writeFileSync(join(cwd, 'check.json'), `\ufeff${JSON.stringify(config)}`);
    writeFileSync(join(cwd, 'in.ndjson'), '{"id":"<b>*x*-1"}\n');
    const flags = ['--config', 'check.json', '--input', 'in.ndjson', '--id', 'id', '--faults', 'kill-after'];
    const first = await start(cwd, ...flags, '--json').done;
    const result = JSON.parse(first.stdout);
    expect(first.code).toBe(1);
    expect(result).toMatchObject({ verdict: 'fail', faults: { tried: 2, total: 2 }, seconds: expect.any(Number) });
    expect(result.violations).toMatchObject([{ kind: 'duplicated', fault: 'kill-after@downstream#1' }]);
    const read = (file: string) => readFileSync(join(cwd, file), 'utf8');
    expect(read('junit.xml')).toMatch(/tests="2" failures="1" errors="0" skipped="0"[\s\S]*<failure type="duplicated"/);
    expect(read('junit.xml')).not.toMatch(/<testsuites[^>]* skipped=/);
    expect(read('out/check.md')).toMatch(/^# FAIL: /);
    expect(read('out/check.html')).toContain('<svg');
    for (const file of ['junit.xml', 'out/check.md', 'out/check.html', 'out/check-duplicated.svg']) {
      expect(read(file)).toContain('&lt;b&gt;');
      expect(read(file)).not.toContain('<b>');
    }

    const judged = await start(cwd, '--judge', 'out/check-history.json', '--json').done;
    const { replay, messages, ...violation } = result.violations[0];
    expect([judged.code, JSON.parse(judged.stdout).violations]).toEqual([1, [violation]]);
    expect(await start(cwd, '--judge', 'check.json').done).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('not a history'),
    });

    const again = await start(cwd, '--replay', result.violations[0].replay).done;
    expect(again.code).toBe(1);
    expect(again.stdout).toMatch(
      /^FAIL {2}service\.ts duplicated [\s\S]*\nLikely cause [\s\S]*\nFix [\s\S]*1\. Instance 1 fetched/,
    );
  });

  test.for(['out/check.md', 'out/check-history.json', 'junit.xml'])(
    "does not overwrite the user's %s",
    async (file, context) => {
      const cwd = directoryFor(context);
      mkdirSync(join(cwd, 'out'));
      writeFileSync(join(cwd, file), 'mine');
      const { code, stderr } = await start(cwd, '--junit', 'junit.xml', ...FILE_SERVICE).done;
      context.expect([code, readFileSync(join(cwd, file), 'utf8')]).toEqual([2, 'mine']);
      context.expect(stderr).toContain('Refusing to overwrite');
    },
  );

  test('exits with 130 on Ctrl-C and kills the service’s child processes, even one in another process group', async (context) => {
    const cwd = directoryFor(context);
    const { child, done } = start(cwd, ...FILE_SERVICE, 'children');
    await vi.waitUntil(() => existsSync(join(cwd, 'effects')), { timeout: 150_000 });
    child.kill('SIGINT');
    context.expect((await done).code).toBe(130);
    const pids = readFileSync(join(cwd, 'pids'), 'utf8').trim().split('\n');
    await vi.waitFor(() => context.expect(pids.filter(isRunning)).toEqual([]), { timeout: 5000 });
  });

  test('on Ctrl-C during an outage, kills the processes of every job, reports what was tried and exits with 130', async (context) => {
    const cwd = directoryFor(context);
    const flags = ['--topic', 'orders', '--env', 'URL={http}', '--faults', 'outage', '--outage', '60', '--jobs', '2'];
    const { child, done } = start(
      cwd,
      ...flags,
      '--',
      process.execPath,
      SERVICE,
      'children',
      'retry',
      'three-attempts',
      'note-failure',
    );
    await vi.waitUntil(() => existsSync(join(cwd, 'failures')), { timeout: 150_000 });
    child.kill('SIGINT');
    const { code, stdout } = await done;
    context.expect([code, stdout]).toEqual([130, context.expect.stringMatching(/^INCONCLUSIVE[\s\S]*was interrupted/)]);
    context.expect(readFileSync(join(cwd, 'out/check.md'), 'utf8')).toMatch(/`outage`.* to \w.*ended before it/);
    context.expect((await start(cwd, '--judge', 'out/check-history.json').done).code).toBe(3);
    const pids = readFileSync(join(cwd, 'pids'), 'utf8').trim().split('\n');
    await vi.waitFor(() => context.expect(pids.filter(isRunning)).toEqual([]), { timeout: 5000 });
  });

  test('completes within a 200 MB heap when the service under test floods its output', async (context) => {
    const cwd = directoryFor(context);
    const flags = [
      '--topic',
      'orders',
      '--effects-http',
      '--env',
      'URL={http}',
      '--faults',
      'backlog,outage',
      '--outage',
      '2',
    ];
    const args = [
      '--max-old-space-size=200',
      MAIN,
      'check',
      ...flags,
      '--',
      process.execPath,
      SERVICE,
      'idempotent',
      'retry',
      'flood',
    ];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd });
    context.expect(stdout).toMatch(/^PASS[\s\S]*Longest outage 2 s, largest backlog \d+ messages/);
  });

  test('--init writes mqlab.yaml once, and a later check needs no flags', async (context) => {
    const cwd = directoryFor(context);
    const flags = ['--init', '--env', 'URL={http}', '--faults', 'duplicate', '--', process.execPath, SERVICE];
    context.expect((await start(cwd, ...flags).done).stdout).toMatch(/The topic orders[\s\S]*Wrote mqlab\.yaml/);
    const written = readFileSync(join(cwd, 'mqlab.yaml'), 'utf8');
    context.expect((await start(cwd, ...flags).done).code).toBe(2);
    context.expect(readFileSync(join(cwd, 'mqlab.yaml'), 'utf8')).toBe(written);
    const { verdict, effects } = JSON.parse((await start(cwd, '--json').done).stdout);
    context.expect({ verdict, effects }).toEqual({
      verdict: 'pass',
      effects: [
        { name: 'POST /charges', perMessage: '+1 request', expected: 'at-least-once', observed: 'at least once' },
      ],
    });
  });

  test('does not start a service whose .env names a database on another host', async (context) => {
    const cwd = directoryFor(context);
    writeFileSync(join(cwd, '.env'), 'DATABASE_URL=postgres://app:hunter22@db.invalid/shop\n');
    const { code, stderr } = await start(cwd, '--', 'touch started').done;
    context.expect([code, existsSync(join(cwd, 'started'))]).toEqual([2, false]);
    context.expect(stderr).toMatch(/DATABASE_URL in \.env .*db\.invalid/);
    context.expect(stderr).not.toContain('hunter22');
  });

  // The service waits first, because the watchdog learns of a process only after it has started.
  test('the service under test exits when mqlab itself gets SIGKILL', async (context) => {
    const cwd = directoryFor(context);
    const { child } = start(cwd, '--topic', 'orders', '--effects-http', '--', 'sleep 2; echo $$ > pid; exec sleep 60');
    const pid = await vi.waitUntil(
      () => existsSync(join(cwd, 'pid')) && readFileSync(join(cwd, 'pid'), 'utf8').trim(),
      { timeout: 150_000 },
    );
    context.expect(isRunning(pid)).toBe(true);
    child.kill('SIGKILL');
    await vi.waitFor(() => context.expect(isRunning(pid)).toBe(false), { timeout: 5000 });
  });
});
