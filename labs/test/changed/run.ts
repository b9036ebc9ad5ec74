// `npm run test:changed [REF]`: runs the tests of every level that the changes since REF can affect.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '@mqlab/core/test/architecture/source-files.ts';
import { Command } from 'commander';
import { kindOf, LEVELS } from '../levels.ts';
import { runVitest } from '../vitest.ts';
import { type Changes, changesSince } from './git.ts';
import { TestSelector } from './select.ts';

const command: Command = new Command('npm run test:changed --')
  .argument('[ref]', 'Compare the working tree with this commit or branch', 'HEAD')
  .option('--list', 'Run nothing, and show how each selected test depends on the change')
  .option('--bail', 'Stop at the first failure')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse();
const [ref] = command.processedArgs as [string];
const { list, bail } = command.opts<{ list?: true; bail?: true }>();

const { paths, changed } = changesOrExit();
if (changed.length === 0) {
  console.log(`Nothing has changed since ${ref}. To test the last commit: npm run test:changed HEAD~1`);
  process.exit();
}

const exists = (path: string): boolean => existsSync(join(ROOT, path));
const read = (path: string): string => (exists(path) ? readFileSync(join(ROOT, path), 'utf8') : '');
const selection = new TestSelector(paths, read).select(changed);
const tests = [...selection.keys()].filter((path) => exists(path) && kindOf(path)?.level !== 'platforms');
const counts = LEVELS.map((level) => {
  const isOfLevel = (path: string): boolean => kindOf(path)?.level === level && exists(path);
  return `${tests.filter(isOfLevel).length} of ${paths.filter(isOfLevel).length} ${level}`;
});
console.log(`Files changed since ${ref}: ${changed.length}. Test files selected: ${counts.join(', ')}.`);

if (list) console.log(tests.flatMap((test) => selection.get(test)!.join(' > ') || []).join('\n'));
else await runVitest(tests, bail ? { bail: 1 } : {});

function changesOrExit(): Changes {
  try {
    return changesSince(ROOT, ref);
  } catch (error) {
    command.error((error as Error).message);
  }
}
