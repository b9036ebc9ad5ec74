import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { ServiceCheck } from '../../../service/options.ts';
import { outlineOf } from '../../../service/report/outline.ts';
import { summaryLines } from '../../../service/report/summary.ts';
import { HistoryCollector } from '../../../service/saved/collector.ts';
import { historyText, parseHistory } from '../../../service/saved/format.ts';
import { judgeAgain } from '../../../service/saved/judge-again.ts';
import { consuming, type Order, retry } from '../parts.ts';
import type { Script, Service } from '../script.ts';
import { simulate } from '../simulate.ts';

const FAULTS = 'duplicate,dependency-error';

type Rule = (service: Service, order: Order & { readonly country?: string }) => Promise<boolean>;

/** The saved history must give the same result. */
async function check(script: Script, options: Partial<ServiceCheck> = {}) {
  const collector = new HistoryCollector();
  const result = await simulate(script, { faults: FAULTS, ...options }, { collector });
  const again = judgeAgain(parseHistory(historyText(collector.saved(result.reason)), 'history'));
  expect(again.verdict).toBe(result.verdict);
  expect(again.violations.map(({ headline }) => headline)).toEqual(result.violations.map(({ headline }) => headline));
  return result;
}

/** Sends the payouts that the rule allows, and refuses the others. The bugs also refuse after a database error. */
function payouts(allows: Rule, bug?: 'refuses' | 'keeps-refusing', refusal = 'refused'): Script {
  return (service) => {
    let hasFailed = false;
    const store = async (order: Order): Promise<unknown> => {
      const status = !hasFailed && (await allows(service, order)) ? 'sent' : refusal;
      return service.db.claim('payouts', { id: order.id, status, at: new Date(service.wall()).toISOString() });
    };
    const onError = (): boolean => {
      hasFailed = bug !== undefined;
      return false;
    };
    return consuming(async (_, order) => {
      await retry(service, () => store(order), onError);
      hasFailed &&= bug === 'keeps-refusing';
      await service.sleep(40);
    })(service);
  };
}

function atMost(limit: number, periodMs = 86_400_000): Rule {
  return async (service) => {
    const above = { at: new Date(service.wall() - periodMs).toISOString() };
    return (await service.db.select('payouts', { where: { status: 'sent' }, above, limit })).length < limit;
  };
}

/** Refuses some messages of the first fault, so that the outcome is known before any error. */
function refusing(from: number, to: number): Rule {
  const ids = new Set<string>();
  return async (_, { id }) => {
    const at = [...ids.add(id)].indexOf(id);
    return at < from || at >= to;
  };
}

describe('a rate limit that has refused messages without a fault', () => {
  test('does not excuse a payout that a database error has refused', async () => {
    const { violations, otherOutcomes } = await check(payouts(atMost(26, 5000), 'refuses'));
    expect(otherOutcomes?.marks).toEqual(['payouts.status = refused']);
    expect(violations).toMatchObject([
      { kind: 'lost', effect: 'payouts.status', hasWrongValue: true, control: { reproduced: 0 } },
    ]);
    expect(violations[0]!.fault).toMatch(/^dependency-error/);
    const replayed = await check(payouts(atMost(26, 5000), 'refuses'), { replay: violations[0]!.replay });
    expect(replayed.verdict).toBe('fail');
  });

  test.for([
    [26, 5000],
    [26, 60_000],
  ] as const)('is no violation at %i payouts in %i ms', async ([limit, periodMs]) => {
    const { violations, otherOutcomes } = await check(payouts(atMost(limit, periodMs)));
    expect([violations, otherOutcomes?.marks]).toEqual([[], ['payouts.status = refused']]);
  });
});

describe('an outcome that an earlier control has shown', () => {
  test('passes if no fault causes it, and the result counts its messages', async () => {
    const result = await check(payouts(refusing(30, 50)));
    expect(result).toMatchObject({ verdict: 'pass', otherOutcomes: { messages: 20 } });
    const { total } = result.otherOutcomes!;
    for (const [lang, line] of [
      ['en', `20 of ${total} messages had another outcome than the first ones: payouts.status = refused.`],
      ['zh', `${total} 条消息中，有 20 条的处理结果与最初几条不同`],
    ] as const) {
      expect(summaryLines({ ...result, lang }, 'check.html').join()).toContain(line);
      expect(JSON.stringify(outlineOf({ ...result, lang }, []))).toContain(line);
    }
  });

  test('fails if an error causes it, unless the user accepts that loss', async () => {
    expect((await check(payouts(refusing(30, 50), 'refuses'))).verdict).toBe('fail');
    const accept = [{ kind: 'lost', effect: 'payouts.status', reason: 'Support sends them again' }] as const;
    const { verdict, accepted } = await check(payouts(refusing(30, 50), 'refuses'), { accept: [...accept] });
    expect([verdict, accepted![0]!.status]).toEqual(['pass', 'occurred']);
  });

  test('does not pass if an error causes it for every message until a restart', async () => {
    const { verdict, reason } = await check(payouts(refusing(30, 50), 'keeps-refusing'));
    expect([verdict, reason]).toEqual(['inconclusive', expect.stringContaining('--seed')]);
  });
});

test('a check in which most messages are refused is inconclusive, although each fault was tested', async () => {
  const { verdict, reason } = await check(payouts(refusing(100, 550)), { faults: 'duplicate,backlog' });
  expect([verdict, reason]).toEqual(['inconclusive', expect.stringMatching(/^Most messages \(450 of \d+\)/)]);
});

test('a quota that has run out leaves the later faults untried, even if only a status shows it', async () => {
  const { verdict, runs } = await check(payouts(atMost(30), 'refuses'));
  expect(verdict).toBe('inconclusive');
  expect(runs.filter(({ kind }) => kind === 'dependency-error').map(({ outcome }) => outcome)).not.toContain('pass');
});

describe('a validation of the records of --input', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-imitations-'));
  afterAll(() => rmSync(directory, { recursive: true }));
  const isValid: Rule = async (_, { country }) => country === 'DE';

  function invalidFrom(first: number): Partial<ServiceCheck> {
    const countryOf = (at: number): string => (at >= first && at % 5 === 3 ? 'XX' : 'DE');
    const records = Array.from({ length: 90 }, (_, at) => ({ id: `o-${1000 + at}`, country: countryOf(at) }));
    const input = join(directory, `${first}.ndjson`);
    writeFileSync(input, records.map((each) => JSON.stringify(each)).join('\n'));
    return { input, id: 'id', message: undefined };
  }

  test.for([0, 30])('that refuses some from record %i on passes, and fails if an error refuses too', async (first) => {
    expect((await check(payouts(isValid), invalidFrom(first))).verdict).toBe('pass');
    expect((await check(payouts(isValid, 'refuses'), invalidFrom(first))).violations).toMatchObject([
      { kind: 'lost', effect: 'payouts.status' },
    ]);
  });

  test('does not fail if its status speaks of a failure', async () => {
    expect((await check(payouts(isValid, undefined, 'failed'), invalidFrom(30))).violations).toEqual([]);
  });
});
