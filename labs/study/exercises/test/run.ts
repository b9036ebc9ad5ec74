// `npm run exercises -- [PATTERN...] [--parallel N] [--package] [--verbose]`: grades every attempt whose title matches
// a pattern. With --package, it does so from the installed package, on MQLAB_PACKAGE_NODE.
// Exits with 1 if a grade is not the expected one.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startSharedRabbitmq, whyNoRabbitmq } from '../../../check/test/harness/rabbitmq.ts';
import { inParallel } from '../../../check/test/harness/run-check.ts';
import { installedPackage, packageNode } from '../../../package/test/installed.ts';
import { isOnRabbitmq } from '../catalog.ts';
import { ATTEMPTS } from './attempts.ts';
import { dependenciesOf, submit } from './submit.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { parallel: { type: 'string', default: '3' }, package: { type: 'boolean' }, verbose: { type: 'boolean' } },
});
const selected = ATTEMPTS.filter(
  ({ title }) => positionals.length === 0 || positionals.some((pattern) => new RegExp(pattern).test(title)),
);
const width = Math.max(...selected.map(({ title }) => title.length));

async function fromPackage(): Promise<{ readonly launcher: string; readonly node: string }> {
  const parent = mkdtempSync(join(tmpdir(), 'mqlab-exercises-'));
  process.once('exit', () => rmSync(parent, { recursive: true, force: true }));
  const installed = await installedPackage(parent);
  if ('missing' in installed) throw new Error(installed.missing);
  return { launcher: installed.launcher, node: packageNode };
}

const mqlab = values.package ? await fromPackage() : {};
for (const { exercise, language } of selected) await dependenciesOf(exercise, language);
const sharing = selected.filter(({ exercise, needsRestart }) => isOnRabbitmq(exercise) && !needsRestart);
const rabbitmq = sharing.length > 0 && whyNoRabbitmq() === null ? await startSharedRabbitmq(sharing.length) : undefined;
const results = await inParallel(selected, Number(values.parallel), async (attempt) => {
  const outcome = await submit(attempt, {
    ...mqlab,
    broker: sharing.includes(attempt) ? rabbitmq?.nextUrl() : undefined,
  });
  const title = attempt.title.padEnd(width);
  if ('missing' in outcome) {
    console.log(`${title}  ${outcome.missing}`);
    return false;
  }
  const isRight = attempt.expected.includes(outcome.grade);
  const remark = isRight ? 'as expected' : `EXPECTED ${attempt.expected.join(' or ')}`;
  console.log(`${title}  ${outcome.grade.padEnd(12)} ${outcome.seconds.toFixed(0).padStart(4)} s  ${remark}`);
  if (!isRight || values.verbose) console.log(outcome.output);
  return isRight;
}).finally(() => rabbitmq?.stop());
const count = results.filter(Boolean).length;
console.log(`${count} of ${selected.length} grades as expected`);
process.exitCode = count > 0 && count === selected.length ? 0 : 1;
