import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { predict, type Setup } from './cases.ts';
import recorded from './recorded.json' with { type: 'json' };

const manual = readFileSync(new URL('../../docs/capacity.md', import.meta.url), 'utf8').split('\n');

const latest = new Map(recorded.runs.flatMap(({ cases }) => [...cases]).map((each) => [each.name, each]));

test.each([...latest.values()])("the manual shows the current model's error for: $name", (each) => {
  const percent = (predict(each.setup as Setup) / each.measured - 1) * 100;
  const shown = `| ${percent < 0 ? '−' : '+'}${Math.abs(percent).toFixed(1)} %`;
  expect(manual.find((line) => line.startsWith(`| ${each.name} |`))).toContain(shown);
});
