import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { directory, jsonLines, lab } from './test/lab.ts';

test("a starter says how to install its client, and a replay names the token's version of it", async () => {
  await lab('new own.mjs --from kafkajs');
  const flags = '--target sim --runs 1 --json --out out';
  writeFileSync(
    join(directory, 'own.mjs'),
    readFileSync(join(directory, 'own.mjs'), 'utf8').replace(/^ {2}fix: \{.*?^ {2}\},/ms, ''),
  );
  expect(await lab(`run own.mjs ${flags}`)).toMatchObject({
    code: 2,
    errors: expect.stringContaining('npm install kafkajs'),
  });

  const manifest = join(directory, 'node_modules/kafkajs/package.json');
  cpSync(dirname(createRequire(import.meta.url).resolve('kafkajs')), dirname(manifest), { recursive: true });
  const [{ replay, historyHash, clients }] = jsonLines((await lab(`run own.mjs ${flags}`)).output);
  expect(clients).toEqual({ kafkajs: '2.2.4' });

  writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('"2.2.4"', '"2.2.5"'));
  const { output, errors } = await lab(`${replay.split('mqlab lab ')[1]} --json`);
  expect(jsonLines(output)).toMatchObject([{ historyHash }]);
  expect(errors).toContain('The token was created with kafkajs 2.2.4, and this run has kafkajs 2.2.5.');
});
