/** What holds for every lab of the catalog, and needs no run. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CATALOG_DIRECTORY } from '@mqlab/reports/content.ts';
import { translate } from '@mqlab/reports/study/labels.ts';
import { lessonOf } from '@mqlab/reports/study/lesson-file.ts';
import { describe, expect, test } from 'vitest';
import { labNames } from '../../kit/catalog/directories.ts';
import { testedIn } from '../../kit/lab.ts';
import { textIn } from '../../kit/parameters/parameter.ts';
import { loadLab, testedOf } from '../../kit/registry.ts';
import { CLAIMS, VERDICTS } from './released.ts';

const labs = await Promise.all(labNames().map(loadLab));
const HAN = /\p{Script=Han}/u;

test('the verdicts of all 241 released scenarios are saved, and their labs exist', () => {
  expect(VERDICTS).toHaveLength(241);
  expect(labNames()).toEqual(expect.arrayContaining(CLAIMS.map(({ lab }) => lab)));
});

describe.each(labs)('the $name lab', (lab) => {
  const directory = join(CATALOG_DIRECTORY, lab.name);
  const { en, zh } = lessonOf(lab.name)!;

  test('expects every released verdict, for the same claims, targets and clients', () => {
    for (const { scenario, variant, verdict, ...row } of VERDICTS.filter((row) => row.lab === lab.name)) {
      const lists = (['claims', 'targets', 'clients'] as const).map((name) => [
        name,
        expect.arrayContaining(row[name].split(',')),
      ]);
      const { expected, claims, targets, clients } = testedOf(lab, variant);
      expect({ expected, claims, targets, clients }, scenario).toEqual({
        expected: verdict,
        ...Object.fromEntries(lists),
      });
    }
  });

  test('concludes every released claim as the release did', () => {
    for (const { claim, verdicts } of CLAIMS.filter((row) => row.lab === lab.name)) {
      expect(lab.claims).toContain(claim);
      const measured = lab.measuredClaims?.flatMap((each) => (each.claim === claim ? each.expected : [])) ?? [];
      const concluded = lab.conclusions.find((each) => each.claim === claim)?.verdict;
      expect(concluded ?? ([...new Set(measured)].sort().join() || '-'), claim).toBe(verdicts);
    }
  });

  test('has lab files that import only mqlab and each other, and a lab.ts that can be copied alone', () => {
    for (const file of globSync(['{lab,variants,parameters}.ts', 'variants/*.ts'], { cwd: directory })) {
      // Without a lab file, parameters.ts belongs to the measurements.
      if (!existsSync(join(directory, 'lab.ts'))) continue;
      const text = readFileSync(join(directory, file), 'utf8');
      const allowed =
        file === 'lab.ts' && lab.variants
          ? /^mqlab$/
          : /^mqlab$|^\.\.?\/(lab|parameters|variants\/[\w-]+)\.ts$|^\.\/[\w-]+\.ts$/;
      for (const [, name] of text.matchAll(/(?:\bfrom |\bimport ?\(?|\brequire\()'([^']+)'/g)) {
        expect(name, file).toMatch(allowed);
        if (!file.startsWith('variants/')) expect(name, file).toMatch(/^mqlab$|^\.\/(lab|parameters|variants\/)/);
      }
    }
  });

  test('has the same lesson in both languages, and Chinese for its variants and parameters', () => {
    if (en.sections.opening === undefined) return;
    const shapeOf = ({ sections: { question, labels, ...sections } }: typeof en) =>
      Object.entries(sections).map(([name, parts]) => [
        name,
        parts.map(({ texts, rows }) =>
          [...(name === 'next' ? [] : texts), ...rows.flat()].map((text) => text.match(/\{\{\w+:[^:}]*/g)?.sort()),
        ),
      ]);
    expect(shapeOf(zh)).toEqual(shapeOf(en));
    for (const { title, claims } of testedIn(lab)) {
      expect(claims, title).not.toEqual([]);
      expect(translate(lab.name, title).zh).toMatch(HAN);
    }
    expect(Object.keys(lab.parameters ?? {})).not.toEqual([]);
    for (const { about } of Object.values(lab.parameters!)) expect(textIn('zh', about)).toMatch(HAN);
    expect(lab.next?.length).toBeGreaterThan(0);
  });
});
