// Trogdor has no authentication and can run commands. So it runs in a separate network namespace, with its broker and
// its clients. `test/scenarios.ts` does the work there.
import { execFile, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, test } from 'vitest';
import type { LoadTestResult } from '../../capacity/load-test/result.ts';
import { MAX_BYTES } from '../../capacity/load-test/test/overshoot.ts';
import { trogdorJars } from '../../internal/peers/trogdor/install.ts';
import type { Observations, Remains } from './test/scenarios.ts';

const SCENARIOS = fileURLToPath(new URL('test/scenarios.ts', import.meta.url));
const IN_NAMESPACE = ['--map-root-user', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
const RUN_MS_MAX = 300_000;
const ONLY_THE_USERS: Remains = { tasks: ['users-task RUNNING'], topics: ['users-topic'], groups: [] };

function obstacle(): string | null {
  const jars = trogdorJars();
  if ('missing' in jars) return jars.missing;
  return spawnSync('unshare', [...IN_NAMESPACE, 'java', '-version'], { stdio: 'ignore' }).status === 0
    ? null
    : 'it needs Linux with user namespaces, and the programs unshare, ip and java';
}

const why = obstacle();
if (why !== null) console.warn(`skipped: Trogdor: ${why}`);

describe.skipIf(why !== null)('mqlab capacity --load-test --trogdor', () => {
  let seen: Observations;
  beforeAll(async () => {
    const args = [...IN_NAMESPACE, process.execPath, SCENARIOS];
    seen = JSON.parse((await promisify(execFile)('unshare', args, { timeout: RUN_MS_MAX })).stdout);
  }, RUN_MS_MAX + 10_000);

  test('Trogdor agrees with the local generator at a rate that both sustain', () => {
    for (const { code, stdout, stderr } of [seen.local, seen.trogdor]) {
      expect(code, stdout + stderr).toBe(0);
      const { verdict, sustained } = JSON.parse(stdout) as LoadTestResult;
      expect(verdict).toBe('held');
      expect(sustained).toMatchObject({ recordsPerSecond: 12, error: null, p99Ms: expect.any(Number) });
      expect(sustained!.acknowledgedPerSecond).toBeLessThan(2 * 12);
      expect(sustained!.consumedPerSecond).toBeGreaterThan(0);
    }
    expect(JSON.parse(seen.trogdor.stdout).generator).toBe('Trogdor, 2 agents');
    expect(seen.trogdor).toMatchObject(ONLY_THE_USERS);
  });

  test('every client has the client.id mqlab-load-test, also if --command-config names another', () => {
    expect(Object.keys(seen.apis)).toEqual(['mqlab-load-test']);
    expect(seen.apis['mqlab-load-test']).toEqual(expect.arrayContaining(['Produce', 'Fetch', 'DeleteTopics']));
    expect(seen.trogdor.stderr).toContain('not billing of --command-config');
  });

  test('bench run names a quota, although Trogdor does not report throttle time', () => {
    expect(seen.benchmark, seen.benchmark.stderr).toMatchObject({ code: 1, ...ONLY_THE_USERS });
    expect(JSON.parse(seen.benchmark.stdout)).toMatchObject({
      generator: 'Trogdor, 2 agents',
      points: [{ limitedBy: 'quota' }],
    });
  });

  test('agents that send 14 times the estimate are stopped within --max-bytes, and their step is not judged', () => {
    const stopReason = 'Trogdor could have exceeded the limit of 3 MB (--max-bytes)';
    expect(seen.overshot).toMatchObject({ stopReason, judgedSteps: 0, ...ONLY_THE_USERS });
    expect(seen.overshot.heldBytes).toBeLessThanOrEqual(MAX_BYTES);
  });

  test("SIGINT removes the run's tasks, topics and groups, and leaves those of the user", () => {
    expect(seen.interrupted, seen.interrupted.stderr).toMatchObject({ code: 130, ...ONLY_THE_USERS });
  });

  test('an agent that is killed during a step is named, and the test is inconclusive', () => {
    expect(seen.agentKilled.stderr).toContain('Trogdor agent right did not respond');
    expect(seen.agentKilled).toMatchObject({ code: 3, ...ONLY_THE_USERS });
  });
});
