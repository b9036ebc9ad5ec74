// One FAIL and one PASS from the real command, broker and service. `check.interop.test.ts` has the rest.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'vitest';
import { directoryFor, SERVICE } from '../check/service/test/checks.ts';

const MAIN = join(import.meta.dirname, 'main.ts');
const FLAGS = '--topic orders --effects-http --env URL={http} --faults kill-after --jobs 1 --out out --json'.split(' ');

test.concurrent.for([
  { service: 'plain', verdict: 'fail', code: 1, violations: [{ kind: 'duplicated' }] },
  { service: 'idempotent', verdict: 'pass', code: 0, violations: [] },
])('a kill after the HTTP call of the $service service gives the verdict $verdict', async (row, context) => {
  const cwd = directoryFor(context);
  const env = { ...process.env, XDG_CACHE_HOME: join(cwd, 'cache') };
  const args = [MAIN, 'check', '--isolate', 'auto', ...FLAGS, '--', process.execPath, SERVICE, row.service];
  const [code, stdout, stderr] = await new Promise<[unknown, string, string]>((resolve) =>
    execFile(process.execPath, args, { cwd, env }, (error, ...output) => resolve([error?.code ?? 0, ...output])),
  );
  context.expect(code, stderr).toBe(row.code);
  context.expect(JSON.parse(stdout)).toMatchObject({ verdict: row.verdict, violations: row.violations });
  context.expect(JSON.parse(stdout).faults.tried).toBeGreaterThan(0);
});
