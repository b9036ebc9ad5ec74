// `--judge` with `--expect` and `--ignore`, against live checks with the same flags.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Script, Service } from '../../test/simulation/script.ts';
import { simulate } from '../../test/simulation/simulate.ts';
import type { ServiceCheck } from '../options.ts';
import type { ServiceResult } from '../result.ts';
import type { Choices } from './choices.ts';
import { HistoryCollector } from './collector.ts';
import { historyText, parseHistory, sealedText } from './format.ts';
import { type Judgment, judgeAgain } from './judge-again.ts';
import type { SavedHistory } from './saved-history.ts';

type Handler = (service: Service, id: string, isNew: boolean) => Promise<unknown>;

/** Stores each order once, and then does some more. */
function consumer(more: Handler, commitsFirst = false): Script {
  return async (service) => {
    const consumer = service.consumer();
    for (;;) {
      const records = await consumer.poll();
      if (records.length > 0 && commitsFirst) await consumer.commit();
      for (const { value } of records) {
        const { id } = JSON.parse(value!);
        await more(service, id, await service.db.claim('orders', { id }));
      }
      if (records.length > 0 && !commitsFirst) await consumer.commit();
    }
  };
}

const SERVICES = {
  'repeats a mail': consumer(({ db }, id) => db.insert('mails', { order_id: id })),
  'claims a mail': consumer(({ db }, id) => db.claim('mails', { id })),
  'skips a mail after a retry': consumer(async ({ db }, id, isNew) => isNew && db.insert('mails', { order_id: id })),
  'repeats a charge': consumer(async ({ http }, id) => expect(await http.post('/charges', id)).toBe(200)),
  'counts deliveries': consumer(({ db }) => db.add('shops', 'main', 'version', 1)),
  'skips a count after a retry': consumer(async ({ db }, _, isNew) => isNew && db.add('shops', 'main', 'version', 1)),
  'reports a repeat': consumer(async ({ http }, id, isNew) => isNew || http.post('/alerts', id)),
  'commits first': consumer(async () => {}, true),
} satisfies Record<string, Script>;
type Name = keyof typeof SERVICES;

/** With this timeout, the runs after a loss last longer than a live check would wait for it. */
const FAULTS = { faults: ['dependency-error', 'kill-before'], stuckTimeout: 2 };
const flags = (text: string): Choices => {
  const values = (name: string) =>
    [...text.matchAll(new RegExp(`--${name} (.+?)(?= --|$)`, 'g'))].map(([, each]) => each!);
  return { expect: values('expect'), ignore: values('ignore') };
};

const checks = new Map<string, Promise<{ result: ServiceResult; saved: SavedHistory }>>();

function check(name: Name, text: string, more: ServiceCheck = FAULTS) {
  const key = JSON.stringify([name, text, more]);
  const collector = new HistoryCollector();
  const run = async () => {
    const result = await simulate(SERVICES[name], { ...more, ...flags(text) }, { collector });
    return { result, saved: parseHistory(sealedText(collector.saved(result.reason, result.accepted)), name) };
  };
  return checks.get(key) ?? checks.set(key, run()).get(key)!;
}

const judged = async (name: Name, recorded: string, given: string, more?: ServiceCheck): Promise<Judgment> =>
  judgeAgain((await check(name, recorded, more)).saved, undefined, flags(given));

const outcomeOf = ({ verdict, violations: [first] }: Judgment | ServiceResult): string =>
  first === undefined ? verdict : `${first.kind} ${first.effect}`;

test.for<[Name, string, string, string]>([
  ['repeats a charge', '', '--expect exactly-once', 'duplicated POST /charges'],
  ['repeats a charge', '', '--expect POST /ch*=exactly-once', 'duplicated POST /charges'],
  ['repeats a charge', '', '--ignore POST /charges', 'pass'],
  ['repeats a mail', '--expect at-least-once', '--expect exactly-once', 'duplicated mails'],
  ['repeats a mail', '--expect at-least-once', '--expect orders=exactly-once', 'pass'],
  ['repeats a mail', '--ignore mails', '--expect mails=exactly-once', 'duplicated mails'],
  ['repeats a mail', '--ignore mails', '--expect m*=at-least-once', 'pass'],
  ['repeats a mail', '', '--expect mails=at-most-once', 'duplicated mails'],
  ['claims a mail', '--expect at-least-once', '--expect exactly-once', 'pass'],
  ['skips a mail after a retry', '--ignore mails', '--expect mails=at-least-once', 'lost mails'],
  ['skips a mail after a retry', '--ignore mails', '--expect mails=at-most-once', 'pass'],
  ['skips a mail after a retry', '--expect mails=at-most-once', '--expect mails=exactly-once', 'lost mails'],
  ['counts deliveries', '', '--expect shops.version=exactly-once', 'duplicated shops.version'],
  ['counts deliveries', '', '--expect shops.version=at-least-once', 'pass'],
  ['counts deliveries', '', '--expect exactly-once', 'pass'],
  ['skips a count after a retry', '', '--expect shops.version=exactly-once', 'lost shops.version'],
  ['reports a repeat', '', '--ignore POST /alerts', 'pass'],
  ['commits first', '--expect at-most-once', '--expect at-least-once', 'lost orders'],
])(
  'a service that %s, checked with "%s" and judged with "%s", gives what a live check does: %s',
  async ([name, recorded, given, outcome]) => {
    const { result } = await check(name, `${recorded.replace('--ignore mails', '')} ${given}`.trim());
    const judgment = await judged(name, recorded, given);
    expect([outcomeOf(judgment), outcomeOf(result)]).toEqual([outcome, outcome]);
    if (outcome === 'pass') expect([judgment.effects, judgment.unjudged]).toEqual([result.effects, result.unjudged]);
    else expect(judgment.violations[0]!.causeId).toBe(result.violations[0]!.causeId);
  },
);

test.for(Object.keys(SERVICES) as Name[])(
  'without flags, a service that %s gets the result of its check',
  async (name) => {
    const { verdict, reason, effects, unjudged } = (await check(name, '')).result;
    expect(await judged(name, '', '')).toMatchObject({ verdict, reason, effects, unjudged });
  },
);

test('an effect that was set aside shows its deviation, and its violation is marked as not repeated', async () => {
  const notJudged = [{ name: 'shops.version', perMessage: '+1', observed: 'at least once' }];
  expect(await judged('counts deliveries', '', '')).toMatchObject({ verdict: 'pass', notJudged });
  const { violations } = await judged('counts deliveries', '', '--expect shops.version=exactly-once');
  expect(violations).toMatchObject([{ isRepeated: false, reproduced: 0 }]);
});

test.for<[Name, string, string, RegExp]>([
  ['repeats a mail', '', '--ignore mails', /no longer counts.*again with --ignore 'mails'/],
  ['repeats a mail', '', '--expect at-least-once', /no longer counts/],
  ['commits first', '', '--expect at-most-once', /no longer counts/],
  ['claims a mail', '--expect at-most-once', '--expect exactly-once', /left out faults/],
])(
  'a service that %s, checked with "%s" and judged with "%s", is inconclusive',
  async ([name, recorded, given, reason]) => {
    expect(await judged(name, recorded, given)).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(reason),
    });
  },
);

test.for([
  ['--expect payments=exactly-once', /no such effect. The effects are orders\./],
  ['--ignore payments', /no such effect. The service writes to orders, shops.version\./],
  ['--expect shops=exactly-once', /shops.version cannot be judged \(a version column\). To overrule/],
  ['--expect orders=exactly-once --ignore orders', /leaves no effect/],
  ['--expect twice', /expected exactly-once/],
] as const)('"%s" is rejected', async ([given, message]) => {
  await expect(judged('counts deliveries', '', given)).rejects.toThrow(message);
});

test('a copy that mqlab put into the broker is no duplicate under at-most-once, unless --faults asked for it', async () => {
  const { saved } = await check('repeats a charge', '', { faults: ['duplicate'] });
  const verdictWith = (faults: string[]) =>
    judgeAgain({ ...saved, summary: { ...saved.summary!, faults } }, undefined, flags('--expect at-most-once')).verdict;
  expect([verdictWith(['duplicate']), verdictWith([])]).toEqual(['fail', 'pass']);
});

test('a missing effect that nothing waited for is inconclusive if the check ended soon after it', async () => {
  const patient = { ...FAULTS, stuckTimeout: 60 };
  const { reason } = await judged(
    'skips a mail after a retry',
    '--ignore mails',
    '--expect mails=exactly-once',
    patient,
  );
  expect(reason).toMatch(/^In mails, a message looked lost/);
});

test('a stricter guarantee covers the runs of every job', async () => {
  const jobs = { ...FAULTS, jobs: 3 };
  const outcomes = (['repeats a mail', 'claims a mail'] as const).map((name) =>
    judged(name, '--ignore mails', '--expect mails=exactly-once', jobs).then(outcomeOf),
  );
  expect(await Promise.all(outcomes)).toEqual(['duplicated mails', 'pass']);
});

describe('a history that lacks evidence', () => {
  const STRICT = flags('--expect exactly-once');

  test('does not pass a stricter guarantee if the runs with a deviation are gone', async () => {
    const { saved } = await check('repeats a charge', '');
    const runs = saved.runs.filter(({ deviations }) => deviations === undefined);
    expect(judgeAgain({ ...saved, runs }, undefined, STRICT).reason).toMatch(
      /POST \/charges, a message looked duplicated/,
    );
  });

  test('still has such a run if only one fits into the file', async () => {
    const { saved } = await check('repeats a charge', '');
    const sizes = saved.runs.map((run) => Buffer.byteLength(sealedText({ ...saved, runs: [run] })));
    expect(judgeAgain(parseHistory(sealedText(saved, Math.max(...sizes)), 'file'), undefined, STRICT).verdict).toBe(
      'fail',
    );
  });

  test.for<[string, (saved: SavedHistory) => object]>([
    ['summary', () => ({ summary: undefined })],
    ['summary.deviations', ({ summary }) => ({ summary: { ...summary, deviations: [] } })],
    ['summary.effects', ({ summary }) => ({ summary: { ...summary, effects: [] } })],
    [
      'summary.setAside.0.judgedIf',
      ({ summary }) => ({ summary: { ...summary, setAside: [{ ...summary!.setAside[0], judgedIf: 1 }] } }),
    ],
  ])('is rejected without a digest if its %s is damaged', async ([path, change]) => {
    const { saved } = await check('counts deliveries', '');
    expect(parseHistory(historyText(saved), 'file')).toEqual(saved);
    expect(() => parseHistory(historyText({ ...saved, ...change(saved) }), 'file')).toThrow(`damaged at ${path}:`);
  });
});

describe('a history of release f02b1aa8', () => {
  const released = (name: string, given: string): Judgment => {
    const path = join(import.meta.dirname, `../../../cli/test/upgrade/check-f02b1aa8/${name}-history.json`);
    return judgeAgain(parseHistory(readFileSync(path, 'utf8'), name), undefined, flags(given));
  };

  test.for([
    ['kafka-pass', '--expect at-least-once', 'pass'],
    ['kafka-pass', '--expect at-most-once', 'pass'],
    ['kafka-fail', '--expect at-least-once', 'inconclusive'],
    ['kafka-fail', '--expect at-most-once', 'fail'],
  ])('%s with %s is %s', ([name, given, verdict]) => {
    expect(released(name!, given!).verdict).toBe(verdict);
  });

  test('says that it has nothing that was set aside', () => {
    expect(() => released('kafka-pass', '--expect shops.version=exactly-once')).toThrow(/from an earlier release/);
  });

  test.for([
    ['repeats a mail', 'fail'],
    ['claims a mail', 'inconclusive'],
  ] as const)('of a service that %s gives %s under a stricter guarantee', async ([name, verdict]) => {
    const { summary, runs, ...head } = (await check(name, '--expect at-least-once')).saved;
    const earlier = { ...head, runs: runs.map(({ events }) => ({ events })) };
    expect(judgeAgain(earlier, undefined, flags('--expect exactly-once')).verdict).toBe(verdict);
  });
});
