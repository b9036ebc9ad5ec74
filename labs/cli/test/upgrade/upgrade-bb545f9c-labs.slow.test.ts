// The run data of the main labs of release bb545f9c still opens.
// core/test/upgrade/README.md describes the fixtures.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { markdownProse } from '@mqlab/reports/escape.ts';
import type { LabRunData } from '@mqlab/reports/run-data.ts';
import { expect, test } from 'vitest';
import { directoryFor } from '../../../check/service/test/checks.ts';
import { at, mqlab } from './fixtures.ts';

test('report build renders the run data of each lab, with its summary and its claims, in both languages', (context) => {
  const directory = directoryFor(context);
  mkdirSync(join(directory, 'data'));
  const runs = ['dedup', 'ordering', 'backlog', 'capacity'].map((lab): LabRunData => {
    const text = gunzipSync(readFileSync(at(`labs-bb545f9c/${lab}.json.gz`))).toString();
    writeFileSync(join(directory, 'data', `${lab}.json`), text);
    return JSON.parse(text);
  });
  mqlab(0, 'report', 'build', '--out', directory);
  for (const { lab, summary, verdicts } of runs) {
    for (const [language, file] of [
      ['en', `${lab}.md`],
      ['zh', `${lab}.zh.md`],
    ] as const) {
      const [lesson, evidence] = [file, file.replace('.', '.evidence.')].map((name) =>
        readFileSync(join(directory, name), 'utf8'),
      );
      const { headline, paragraphs, table } = summary![language];
      const texts = [headline!, ...paragraphs, table!.title];
      for (const { claim } of verdicts) expect(evidence, file).toContain(claim);
      expect(
        texts.filter((text) => !lesson!.includes(markdownProse(text))),
        file,
      ).toEqual([]);
    }
  }
});
