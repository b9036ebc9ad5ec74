/** Runs `mqlab check`: prints the result, and writes the reports. */
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { STOPPED, withCleanup } from '@mqlab/bench/common/cleanup/with-cleanup.ts';
import { note, say, sayJson } from '@mqlab/core/cli/kit/output.ts';
import { Progress } from '@mqlab/core/cli/kit/progress.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { visibleName } from '@mqlab/core/support/visible.ts';
import { checkReportPaths, writeReportFiles } from '@mqlab/reports/generated-files.ts';
import { checkAndCollect } from '../check/service/check-service.ts';
import type { ServiceCheck } from '../check/service/options.ts';
import { junitOf } from '../check/service/report/junit.ts';
import { reportFiles, reportPaths } from '../check/service/report/report.ts';
import { hanging, summaryLines } from '../check/service/report/summary.ts';
import { inUserWords } from '../check/service/report/user-words.ts';
import { commandName } from '../check/service/report/wording.ts';
import type { CheckSetupError, ServiceResult } from '../check/service/result.ts';
import type { Tuning } from '../check/service/rig/setup.ts';
import { HistoryCollector } from '../check/service/saved/collector.ts';
import { sealedText } from '../check/service/saved/format.ts';
import { givenOrDefault, type Output } from '../check/service/setup/option-table.ts';
import { withOptionsKey } from '../check/service/setup/token.ts';
import { cacheOptions } from './check-cache.ts';
import { type JudgeFlags, judgeFile } from './check-judge.ts';
import { askIfNotIsolated, type CheckFlags, optionsOf, switchOf } from './check-options.ts';
import { reportingOnSignal } from './check-signal.ts';
import { outputFile } from './output-file.ts';

const EXIT_CODES = { pass: 0, fail: 1, inconclusive: 3 } as const;
/** The example exits when a call fails, so a longer outage would show nothing more. */
const EXAMPLE_OUTAGE_SECONDS = 2;
const EXAMPLE_JOBS = 4;
const PIPE_INTERVAL_MS = 15_000;

export async function runCheck(words: readonly string[], flags: CheckFlags): Promise<void> {
  if (flags.judge !== undefined) {
    if (words.length > 0) throw new UsageError('--judge cannot be used with a command');
    if (flags.out !== undefined) note('--judge writes no report, so --out has no effect.');
    process.exitCode = EXIT_CODES[judgeFile(flags.judge, flags as JudgeFlags)];
    return;
  }
  if (flags.example && words.length > 0) throw new UsageError('--example cannot be used with a command');
  if (flags.example) return withCleanup(() => runExample(flags));
  const { out, junit, json, verbose, ...options } = optionsOf(words, flags);
  await askIfNotIsolated(options);
  const { verdict } = await withCleanup(() => check(options, { out, junit, json, verbose }, 'check'));
  process.exitCode = EXIT_CODES[verdict];
}

/** Succeeds if the bug is found and the fix passes. */
async function runExample(flags: CheckFlags): Promise<void> {
  const tell = flags.json ? note : say;
  const of = (program: URL, jobs: number): ServiceCheck => ({
    command: [process.execPath, fileURLToPath(program)],
    topic: 'orders',
    effectsHttp: true,
    outage: EXAMPLE_OUTAGE_SECONDS,
    jobs,
    env: { PAYMENTS_URL: '{http}' },
    // The example calls only its stub, and reads none of the user's configuration.
    isolate: switchOf(flags.isolate ?? 'auto') as ServiceCheck['isolate'],
    cwd: fileURLToPath(new URL('.', program)),
    ...(flags.lang !== undefined && { lang: flags.lang }),
  });
  tell('The example consumes orders and calls a payment API. It does not wait for the call before it polls again.\n');
  const buggy = await check(of(new URL('../check/service/example/billing.ts', import.meta.url), 1), flags, 'check');
  if (STOPPED.aborted) return;
  tell(
    '\nThe fixed version waits for each call and commits afterward. A pass takes longer, because every fault is tried.\n',
  );
  const fixed = await check(
    of(new URL('../check/service/example/billing-fixed.ts', import.meta.url), EXAMPLE_JOBS),
    flags,
    'check-fixed',
  );
  tell('\nTo check your own service against a test database:');
  tell(`  ${commandName()} check --dependency DATABASE_URL=postgres://app@localhost/shop -- node billing.js`);
  process.exitCode = buggy.verdict === 'fail' ? EXIT_CODES[fixed.verdict] : EXIT_CODES.fail;
}

function check(
  options: ServiceCheck,
  output: Output & Pick<CheckFlags, 'example'>,
  name: string,
): Promise<ServiceResult> {
  return reportingOnSignal((footprint) =>
    checkAndReport(options, output, name, { footprint, ownsStores: output.example }),
  );
}

async function checkAndReport(
  options: ServiceCheck,
  output: Output,
  name: string,
  tuning: Tuning,
): Promise<ServiceResult> {
  const { junit, json, verbose } = output;
  const out = givenOrDefault(output, 'out');
  const historyPath = `${name}-history.json`;
  checkReportPaths(out, [...reportPaths(name), historyPath]);
  const writeJunit = junit === undefined ? undefined : outputFile(junit, 'junit');
  const progress = new Progress();
  let nextLineAtMs = 0;
  const onProgress: ServiceCheck['onProgress'] = ({ tried, total, text, secondsLeft, finding, notice }) => {
    const news = finding?.text ?? notice;
    if (news !== undefined) {
      const start = `check after ${Math.round(process.uptime())} s: `;
      progress.clear();
      return note(process.stderr.isTTY ? `${hanging(start, news)}\n` : start + visibleName(news));
    }
    if (!process.stderr.isTTY && performance.now() < nextLineAtMs) return;
    nextLineAtMs = performance.now() + PIPE_INTERVAL_MS;
    const left = secondsLeft === undefined ? [] : [`about ${durationText(secondsLeft)} left`];
    // A narrow terminal cuts off the end of the line.
    if (process.stderr.isTTY) progress.show(left[0] ?? 'check', tried, total, text);
    else progress.show(`check after ${Math.round(process.uptime())} s`, tried, total, [text, ...left].join(', '));
  };
  const collector = new HistoryCollector();
  let lateError: Error | undefined;
  const found = await checkAndCollect({ ...options, onProgress }, collector, { signal: STOPPED, ...tuning })
    .catch((error: CheckSetupError) => {
      lateError = error;
      return error.result ?? Promise.reject(error);
    })
    .finally(() => progress.clear());
  const result = withSavedOptions(found, options);
  const report = join(out, `${name}.html`);
  const nearby = relative('.', report);
  const saved = collector.saved(result.reason, result.accepted, result.serviceLimits);
  const shown = inUserWords(result, saved.summary?.stubNames);
  if (json) sayJson(result);
  else for (const line of summaryLines(shown, nearby.startsWith('..') ? report : nearby, verbose)) say(line);
  writeJunit?.(junitOf(result));
  writeReportFiles(out, reportFiles(shown, name).set(historyPath, sealedText(saved)));
  if (lateError !== undefined) throw lateError;
  return result;
}

/** Finer than the estimate deserves, so that it is seen to move. */
function durationText(seconds: number): string {
  if (seconds < 60) return `${seconds} s`;
  const rounded = 5 * Math.round(seconds / 5);
  return `${Math.floor(rounded / 60)} min${rounded % 60 === 0 ? '' : ` ${rounded % 60} s`}`;
}

/** Saves the options if the result has replay tokens, and makes the tokens lead to them. */
function withSavedOptions(result: ServiceResult, options: ServiceCheck): ServiceResult {
  const { violations, warnings } = result;
  if (![...violations, ...warnings].some(({ replay }) => replay !== undefined)) return result;
  try {
    const { key, path, hasSecrets } = cacheOptions(options);
    if (hasSecrets)
      note(
        `mqlab: warning: ${path} keeps a password for --replay, encrypted and readable only by you. To avoid that, refer to an environment variable, as --init does.`,
      );
    const withKey = <T extends { readonly replay?: string }>(each: T): T =>
      each.replay === undefined ? each : { ...each, replay: withOptionsKey(each.replay, key) };
    return { ...result, violations: violations.map(withKey), warnings: warnings.map(withKey) };
  } catch (error) {
    note(`mqlab: to replay, repeat the options and the command. They could not be saved: ${(error as Error).message}`);
  }
  return result;
}
