import { spawnSync } from 'node:child_process';
import { platformHas } from '@mqlab/core/ports/real/platform.ts';
import { expect, test } from 'vitest';
import { seriesOf } from './series.ts';

test.skipIf(!platformHas('posix-shell'))('a series passes each id as text, and stops at the first failure', () => {
  const ids = ['a-1', `it's "$HOME"`, 'bad', 'never'];
  const { command, env } = seriesOf("echo out; echo '{id}' >&2; test {id} != bad # comment", {}, ids);
  const result = spawnSync(command, { shell: true, env, encoding: 'utf8' });
  expect(result).toMatchObject({ status: 1, stdout: '\n\n', stderr: `${ids.slice(0, 3).join('\n')}\n` });
});
