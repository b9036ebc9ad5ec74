import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';

const launcher = join(import.meta.dirname, 'mqlab.js');

test.skipIf(process.platform !== 'linux')('a broker started by npx exits when npx exits', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-npx-'));
  const command = `'${process.execPath}' '${launcher}' broker --port 0 --data '${directory}' & echo $!; wait`;
  const npx = spawn('sh', ['-c', command], {
    env: { ...process.env, npm_command: 'exec' },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const lines: string[] = [];
  const ready = new Promise<void>((resolve) => {
    createInterface({ input: npx.stdout }).on('line', (line) => {
      lines.push(line);
      if (line.startsWith('ready')) resolve();
    });
  });
  await ready;
  npx.kill('SIGKILL');
  const broker = Number(lines[0]);
  // A zombie process has no readable exe link.
  await expect.poll(() => existsSync(`/proc/${broker}/exe`), { timeout: 10_000 }).toBe(false);
  rmSync(directory, { recursive: true, force: true });
});
