import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@mqlab/core/local-cluster/free-ports.ts';
import { expect, vi } from 'vitest';

export const isMissing = spawnSync('prometheus', ['--version']).status !== 0;
if (isMissing) console.warn('prometheus is not installed. Run: apt-get install prometheus');

/** Starts Prometheus with these OpenMetrics samples backfilled. */
export async function startPrometheus(lines: readonly string[]): Promise<{ url: string; stop(): Promise<void> }> {
  const cwd = mkdtempSync(join(tmpdir(), 'mqlab-prometheus-'));
  writeFileSync(join(cwd, 'metrics.txt'), `${lines.join('\n')}\n# EOF\n`);
  writeFileSync(join(cwd, 'prometheus.yml'), '');
  const backfill = ['tsdb', 'create-blocks-from', 'openmetrics', '--max-block-duration=54h', 'metrics.txt', 'tsdb'];
  execFileSync('promtool', backfill, { cwd, stdio: 'pipe' });
  const [port] = await freePorts(1);
  const flags = ['--config.file=prometheus.yml', '--storage.tsdb.path=tsdb', `--web.listen-address=127.0.0.1:${port}`];
  const server = spawn('prometheus', flags, { cwd });
  const exited = once(server, 'close');
  let log = '';
  server.stderr.on('data', (text) => (log += text));
  await vi.waitFor(() => expect(log).toContain('Server is ready'), { timeout: 60_000 });
  return {
    url: `http://127.0.0.1:${port}`,
    async stop() {
      server.kill('SIGKILL');
      await exited;
      rmSync(cwd, { recursive: true });
    },
  };
}
