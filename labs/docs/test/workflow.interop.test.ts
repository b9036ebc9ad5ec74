/** Checks the GitHub workflows of this repository, and the one in the CI manual. None of them runs here. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { GITHUB } from './ci-recipes.ts';
import { MANUALS, read } from './markdown.ts';

const WORKFLOW = read('.github/workflows/readme.yml');
const PAGES = read('.github/workflows/pages.yml');

test.for([
  ['the README', WORKFLOW],
  ['GitHub Pages', PAGES],
  ['the CI manual', JSON.stringify(GITHUB, null, 2)],
])('actionlint accepts the workflow of %s', ([, input], { skip }) => {
  const { error, status, stdout } = spawnSync('actionlint', ['-shellcheck=', '-'], { input, encoding: 'utf8' });
  if (error !== undefined) skip('actionlint is not installed. conda-forge has it');
  expect(status, stdout).toBe(0);
});

test("the workflow's npm and npx commands are in the README or a manual", () => {
  const steps: { run?: string }[] = parseYaml(WORKFLOW).jobs.readme.steps;
  const commands = steps.flatMap(({ run = '' }) => (/^np[mx] /.test(run) ? run : []));
  expect(commands.length).toBeGreaterThan(10);
  const manuals = MANUALS.map(read).join('\n');
  expect(commands.filter((each) => !manuals.includes(each.replace(/^npx /, '')))).toEqual([]);
});

test('the Pages workflow publishes a directory outside the checkout, which holds no run of the user’s', () => {
  const [build, upload] = parseYaml(PAGES).jobs.build.steps.slice(-2);
  expect(build.run).toBe('npx mqlab report build --out "$RUNNER_TEMP/site"');
  expect(upload.with.path).toMatch(/^\$\{\{ runner\.temp \}\}\/site$/);
});
