import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { parse, read } from '../../docs/test/markdown.ts';
import { labText, written } from '../../kit/user-lab/test/lab-files.ts';
import { runLabFile } from './run-lab-file.ts';

test('the result for a seed is the same with 1 and 3 threads, and its text explains the failure', async () => {
  // The fix applies a record again after a crash, and the bug passes.
  const bug = `async bug({ consumer, store }) { while (consumer.running) { const records = await consumer.poll();
    for (const record of records)
      await store.transaction(async (tx) => (await tx.set(record.id, 1, { ifAbsent: true })) && tx.apply(record));
    await consumer.commit(records); } }`;
  const url = pathToFileURL(written({ 'own.mjs': labText({ lab: `faults: ['crash'], ${bug}` }) }));
  const [one, three] = await Promise.all([1, 3].map((threads) => runLabFile(url, { seed: 7, runs: 4, threads })));
  expect(three).toEqual(one);
  expect(one).toMatchObject({ ok: false, verdicts: [{ verdict: 'holds' }, { findings: ['EFFECT-DUPLICATE'] }] });
  expect(one!.text).toMatch(/fix should pass, but fails.*FAULT crash.*npx mqlab lab run \S+own\.mjs --replay mq1\./s);
});

test.each([
  ['an invalid lab', { lab: 'brokers: 9' }, {}, 'own.mjs: lab.brokers'],
  [
    'a parameter out of range',
    { lab: 'parameters: { n: { min: 1, max: 2 } }' },
    { parameters: { n: 3 } },
    'n=3: expected',
  ],
  ['a misspelled option', {}, { run: 1 }, 'options.run'],
])('runLabFile rejects %s', async (_, parts, options, message) => {
  await expect(runLabFile(written({ 'own.mjs': labText(parts) }), options as never)).rejects.toThrow(message);
});

test("each lab file in the manual's experiments page gets its expected verdicts", async () => {
  const labs = parse(read('labs/docs/experiments.md')).blocks.filter(({ content }) => content.includes('defineLab('));
  expect(labs).not.toEqual([]);
  for (const { content } of labs) {
    const { ok, text } = await runLabFile(written({ 'own.mjs': content }), { runs: 5, threads: 1 });
    expect(ok, text).toBe(true);
  }
});
