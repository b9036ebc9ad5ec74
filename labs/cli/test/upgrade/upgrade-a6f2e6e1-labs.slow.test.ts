// The lab files and sweeps of release a6f2e6e1 still work, and its tokens never replay another run.
// core/test/upgrade/README.md describes the fixtures.
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { directory, jsonLines, lab } from '../lab.ts';
import { missingFields } from './fields.ts';
import { at, read } from './fixtures.ts';

interface ReleasedVerdict {
  readonly lab: string;
  readonly target: 'sim' | 'local';
  readonly variant: string;
  readonly verdict: string;
  readonly findings: readonly string[];
  readonly replay: string;
  readonly historyHash: string;
}

const verdicts: readonly ReleasedVerdict[] = read('labs-a6f2e6e1/verdicts.json');
const simulated = verdicts.filter(({ target }) => target === 'sim');
const outcomeOf = ({ lab, variant, verdict, findings }: ReleasedVerdict) => ({ lab, variant, verdict, findings });

async function run(flags: string): Promise<ReleasedVerdict[]> {
  const { code, output, errors } = await lab(`${flags.replace('mqlab lab ', '')} --json`);
  expect(code, output + errors).toBe(0);
  return jsonLines(output);
}

beforeAll(() => cpSync(at('labs-a6f2e6e1'), directory, { recursive: true }));

test.each([...new Set(verdicts.map(({ lab }) => lab))])('the bug of %s is found, and its fix holds', async (file) => {
  const released = simulated.filter(({ lab }) => lab === file);
  const current = await run(`run ${file} --target sim --runs 5 --out .`);
  expect(current.map(outcomeOf)).toEqual(released.map(outcomeOf));
  expect(missingFields(released, current)).toEqual([]);
});

test.each([...simulated, verdicts.find(({ target }) => target === 'local')!])(
  'the token of $lab ($variant, $target) replays the same history, or gives the command of a new search',
  async (released) => {
    const { code, output, errors } = await lab(`${released.replay.replace('mqlab lab ', '')} --json`);
    if (code === 2)
      expect([output, errors]).toEqual(['', expect.stringMatching(`again:\\s+.*lab run ${released.lab}`)]);
    else expect(jsonLines(output)).toMatchObject([{ ...outcomeOf(released), historyHash: released.historyHash }]);
  },
);

test("the command in a sweep's report replaces its files, with the same results and columns", async () => {
  const textOf = (root: string, extension: string) =>
    readFileSync(join(root, `sweeps/backlog.hot-key.${extension}`), 'utf8');
  const columnsOf = (root: string) => {
    const [names, ...rows] = textOf(root, 'csv')
      .trim()
      .split(/\r?\n/)
      .map((line) => line.split(','));
    return Object.fromEntries(names!.map((name, index) => [name, rows.map((row) => row[index])]));
  };
  const fixture = at('labs-a6f2e6e1');
  const [command] = /^mqlab lab run .*/m.exec(textOf(fixture, 'md'))!;
  expect(await run(`${command} --out .`)).toMatchObject(read('labs-a6f2e6e1/sweep.json'));
  expect(readdirSync(join(directory, 'sweeps'))).toEqual(readdirSync(join(fixture, 'sweeps')));
  expect(columnsOf(directory)).toMatchObject(columnsOf(fixture));
});
