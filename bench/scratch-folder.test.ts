import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';

test('a run that ends early takes its folders along', () => {
  const program = `
    import { writeFileSync } from 'node:fs';
    import { scratchFolder } from ${JSON.stringify(new URL('scratch-folder.ts', import.meta.url))};
    for (const folder of [scratchFolder('first'), scratchFolder('second')]) {
      writeFileSync(folder + '/data', 'bytes');
      console.log(folder);
    }
    process.exit(130);`;
  const { status, stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
  expect(status).toBe(130);
  expect(stdout.trim().split('\n').map(existsSync)).toEqual([false, false]);
});
