// The quick profile, shards, the order of findings and `accept`, on running services.
import { describe, test } from 'vitest';
import { parse } from 'yaml';
import { checkAndCollect, checkService } from '../check-service.ts';
import type { EarlyFinding, ServiceCheck } from '../options.ts';
import { acceptanceLines, entriesToPaste, nextStep } from '../report/acceptance.ts';
import { headline, scopeLine } from '../report/wording.ts';
import type { ServiceResult } from '../result.ts';
import { HistoryCollector } from '../saved/collector.ts';
import { judgeAgain } from '../saved/judge-again.ts';
import { optionsFor } from '../test/checks.ts';

const DUPLICATE = { kind: 'duplicated', effect: 'http', reason: 'Known' } as const;
const kindsOf = ({ violations }: { violations: readonly { kind: string }[] }) => violations.map(({ kind }) => kind);
const pasted = (result: ServiceResult) => parse(entriesToPaste(result).replaceAll('""', 'Known'));

/** Also requires the same verdict from the saved history. */
async function check(options: ServiceCheck, { expect }: Parameters<typeof optionsFor>[0]) {
  const collector = new HistoryCollector();
  const result = await checkAndCollect(options, collector);
  const again = judgeAgain(collector.saved(result.reason));
  expect([again.verdict, kindsOf(again), again.warnings.length]).toEqual([
    result.verdict,
    kindsOf(result),
    result.warnings.length,
  ]);
  return result;
}

describe.concurrent('checkService', { timeout: 300_000 }, () => {
  test('reports the loss behind a duplicate first, and passes with the entries that it prints', async (context) => {
    const seen: EarlyFinding[] = [];
    const options = optionsFor(context, 'http swallow log');
    const result = await check({ ...options, onProgress: ({ finding }) => finding && seen.push(finding) }, context);
    context.expect(seen.map(({ kind }) => kind)).toEqual(['duplicated', 'lost']);
    context.expect(kindsOf(result)).toEqual(['lost', 'duplicated']);
    context.expect(nextStep(result)).toMatch(/^Fix the loss first.*http=at-least-once.*--all/);
    // Only the next check shows all the faults to which the entry could be limited.
    context.expect(entriesToPaste(result)).not.toContain('faults');
    // The later runs must not replace the output of the duplicate's run.
    context.expect(result.violations[1]!.log.join()).toContain(result.violations[1]!.ids[0]);

    const known = await check(
      { ...options, ...pasted(result), faults: 'duplicate,dependency-error,slow-call' },
      context,
    );
    context
      .expect(known)
      .toMatchObject({ verdict: 'pass', accepted: [{ status: 'occurred' }, { status: 'occurred' }] });
    context
      .expect(acceptanceLines(known).at(-1)!.join())
      .toMatch(/^Caution.*no other loss in http.*faults: \[dependency-error\]$/);
    context.expect(headline(known)).toMatch(/had no new violation under 5 faults, with 2 accepted findings$/);
    context.expect(known.runs.filter(({ outcome }) => outcome !== 'accepted')).toMatchObject([{ kind: 'slow-call' }]);
  });

  test('an accepted duplicate does not hide a new loss', async (context) => {
    const accept = [DUPLICATE, { kind: 'lost', effect: 'payments', reason: 'Another effect' }] as const;
    const result = await check(optionsFor(context, 'http swallow', { accept, profile: 'quick' }), context);
    context.expect(result).toMatchObject({
      verdict: 'fail',
      violations: [{ kind: 'lost', effect: 'http' }],
      accepted: [{ status: 'occurred' }, { status: 'no-such-effect' }],
    });
  });

  test('a loss that is accepted under one kind of fault still fails under another', async (context) => {
    const accept = [{ kind: 'lost', effect: 'http', faults: ['dependency-error'], reason: 'Known' }] as const;
    const result = await check(
      optionsFor(context, 'http swallow', { accept, faults: 'dependency-error,server-error' }),
      context,
    );
    context.expect(result).toMatchObject({ verdict: 'fail', accepted: [{ seenUnder: ['dependency-error'] }] });
    context.expect(pasted(result)).toEqual([{ ...accept[0], faults: ['server-error'] }]);
  });

  test('--all prints every kind of fault that an accepted loss must list', async (context) => {
    const options = optionsFor(context, 'http swallow', { faults: 'dependency-error,server-error' });
    const entries = entriesToPaste(await checkService({ ...options, all: true }));
    const { faults } = parse(/faults: .*/.exec(entries)![0]);
    context.expect(faults).toEqual(['dependency-error', 'server-error']);
    const accept = [{ kind: 'lost', effect: 'http', faults, reason: 'Known' }] as const;
    context.expect((await check({ ...options, accept }, context)).verdict).toBe('pass');
  });

  test('the search continues after an accepted stall', async (context) => {
    const accept = [{ kind: 'stuck', reason: 'Known' }] as const;
    const more = { accept, faults: 'duplicate,leader-change' };
    const { verdict, runs } = await check(optionsFor(context, 'crash-on-repeat', more), context);
    context.expect([verdict, ...runs.map(({ outcome }) => outcome)]).toEqual(['pass', 'accepted', 'accepted', 'pass']);
  });

  test('--strict allows accepted warnings', async (context) => {
    const options = optionsFor(context, 'http idempotent latest', { strict: true, faults: 'poison' });
    const { accept } = pasted(await checkService(options));
    context.expect(accept).toEqual([{ kind: 'offset-reset', reason: 'Known' }]);
    const result = await check({ ...options, accept: [...accept, { kind: 'poison', reason: 'Known' }] }, context);
    context
      .expect(result)
      .toMatchObject({ verdict: 'pass', warnings: [], accepted: [{ status: 'occurred' }, { status: 'occurred' }] });
  });

  test('a quick pass says what it left out, and calls no entry obsolete', async (context) => {
    const result = await check(
      optionsFor(context, 'http retry idempotent', { profile: 'quick', accept: [DUPLICATE] }),
      context,
    );
    context.expect(result).toMatchObject({ verdict: 'pass', profile: 'quick', accepted: [{ status: 'not-seen' }] });
    context
      .expect(result.runs)
      .toContainEqual(context.expect.objectContaining({ fault: 'random@quick', outcome: 'pass' }));
    context.expect(result.runs.filter(({ kind }) => /kill|sig|zombie|join/.test(kind))).toHaveLength(4);
    context.expect(scopeLine(result)).toMatch(/left out \d+ faults, such as .*a malformed message/);
  });

  test('four shards together try what one check tries, each fault once', async (context) => {
    const faults = 'duplicate,dependency-error,server-error,slow-call,leader-change,sigint';
    const options = optionsFor(context, 'http retry idempotent', { faults });
    const results = [];
    for (const shard of ['1/4', '2/4', '3/4', '4/4']) results.push(await checkService({ ...options, shard }));
    const tried = (each: ServiceResult) => each.runs.map(({ fault, outcome }) => `${fault} ${outcome}`);
    context.expect(results.flatMap(tried).sort()).toEqual(tried(await checkService(options)).sort());
    context.expect(results.map(({ verdict }) => verdict)).toEqual(Array(4).fill('pass'));
  });
});
