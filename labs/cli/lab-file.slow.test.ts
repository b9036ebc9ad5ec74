import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseReplayToken, replayToken } from '../kit/engine/replay-token.ts';
import { labText } from '../kit/user-lab/test/lab-files.ts';
import { directory, jsonLines, lab } from './test/lab.ts';

const read = (file: string): string => readFileSync(join(directory, file), 'utf8');

test.each([
  ['dedup', 'ttl=2min', 'EFFECT-DUPLICATE'],
  ['ordering', 'workers=2', 'KEY-ORDER'],
  ['backlog', 'factor=2', 'KEY-ORDER'],
])('the %s starter has at most 100 lines, a bug whose token replays, and a fix', async (name, set, finding) => {
  await lab(`new ${name}.mjs --from ${name}`);
  expect(read(`${name}.mjs`).split('\n').length).toBeLessThanOrEqual(100);
  const { code, output, errors } = await lab(`run ${name}.mjs --set ${set} --target sim --runs 5 --json --out out`);
  expect(code, output + errors).toBe(0);
  const [bug, fix] = jsonLines(output);
  expect([bug.findings, fix.verdict]).toEqual([[finding], 'holds']);
  const replayed = await lab(`${bug.replay.split('mqlab lab ')[1]} --json`);
  expect(jsonLines(replayed.output)).toMatchObject([{ verdict: 'violated', historyHash: bug.historyHash }]);
  expect(read(`out/my-labs/${name}.mjs.md`)).toMatch(/```diff\n.*^- .*^\+ /ms);
  expect(read(`out/my-labs/${name}.mjs.md`)).not.toContain('async bug(');
});

test('lab new does not replace a file', async () => {
  writeFileSync(join(directory, 'taken.mjs'), 'mine');
  expect(await lab('new taken.mjs')).toMatchObject({ code: 2, errors: expect.stringContaining('already exists') });
  expect(read('taken.mjs')).toBe('mine');
});

test.each([
  ['a fix that fails', 1, 'fix should pass, but fails', { each: '' }],
  ['a bug that only stalls', 1, 'stalls', { lab: "expect: { fix: 'fail' }", batch: '' }],
  ['an exception', 2, 'own.mjs:6: ReferenceError', { each: 'nope();' }],
  ['a fault that never fires', 3, 'never took effect', { lab: "faults: ['send-error']" }],
])('%s exits with %i', async (_, code, text, parts) => {
  writeFileSync(join(directory, 'own.mjs'), labText(parts));
  const ran = await lab('run own.mjs --target sim --runs 1 --out out');
  expect([ran.code, ran.output + ran.errors]).toEqual([code, expect.stringContaining(text)]);
});

test("another release's token replays only if it gives the same run, or else names the search", async () => {
  writeFileSync(join(directory, 'old.mjs'), labText({ each: '' }));
  const [{ replay, historyHash }] = jsonLines((await lab('run old.mjs --target sim --runs 1 --json --out out')).output);
  const token = { ...parseReplayToken(replay.split(' ').at(-1)), release: '0.6.0+a6f2e6e1' };
  const replayed = (changes: object) => lab(`run old.mjs --json --replay ${replayToken({ ...token, ...changes })}`);
  expect(jsonLines((await replayed({})).output)).toMatchObject([{ historyHash }]);
  for (const history of ['0'.repeat(12), undefined])
    expect(await replayed({ history })).toMatchObject({
      code: 2,
      output: '',
      errors: expect.stringMatching(/find the failure again:\s+.*lab run old.mjs$/m),
    });
});

test("a catalog lab's token replays the variant that its parameters chose, unless it gives another run", async () => {
  const set = '--set strategy=set-nx-first --set crash-at=after-mark';
  const [{ replay, historyHash }] = jsonLines(
    (await lab(`run dedup ${set} --target sim --runs 1 --json --out out`)).output,
  );
  const { output, errors } = await lab(`${replay.split('mqlab lab ')[1]} --json`);
  expect(jsonLines(output), errors).toMatchObject([{ findings: ['EFFECT-LOSS'], historyHash }]);

  const token = { ...parseReplayToken(replay.split(' ').at(-1)), release: '0.6.0+a6f2e6e1', history: '0'.repeat(12) };
  expect(await lab(`run dedup --replay ${replayToken(token)}`)).toMatchObject({
    code: 2,
    output: '',
    errors: expect.stringMatching(/failure again:\s+.*lab run dedup\b/),
  });
});

test('a --runs whose results would not fit in memory is rejected', async () => {
  const { code, errors } = await lab('run dedup --runs 1000000000');
  expect([code, errors]).toEqual([2, expect.stringContaining('from 1 to 100000')]);
});

test('a diff shows programs of one line, and a replay that passes says how to test a fix', async () => {
  const write = (bug: number) =>
    writeFileSync(
      join(directory, 'short.mjs'),
      `import { defineLab } from 'mqlab';
async function consume({ consumer, store }, times) {
  while (consumer.running) {
    for (const record of await consumer.poll()) {
      for (let n = 0; n < times; n++) await store.apply(record);
      await consumer.commit(record);
    }
  }
}
export default defineLab({
  records: [{ key: 'alice', value: 1 }],
  faults: [],
  checks: ['no-duplicates'],
  bug: (context) => consume(context, ${bug}),
  fix: (context) => consume(context, 1),
});`,
    );
  write(2);
  const ran = await lab('run short.mjs --target sim --runs 1 --json --out out');
  expect(ran.code, ran.errors).toBe(0);
  expect(read('out/my-labs/short.mjs.md')).toMatch(/^- .*consume\(context, 2\),\n\+ .*consume\(context, 1\),$/m);
  const replay = jsonLines(ran.output)[0].replay.split('mqlab lab ')[1];
  expect((await lab(replay)).output).not.toContain('run without --replay');

  write(1);
  const { output } = await lab(replay);
  expect(output).toContain('run without --replay');
  expect(output).not.toContain('raise --runs');
  expect((await lab('run short.mjs --target sim --runs 1 --out out')).output).toContain('raise --runs');
});
