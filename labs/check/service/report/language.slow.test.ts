import { readdirSync } from 'node:fs';
import { widthOf } from '@mqlab/core/support/wrap.ts';
import { expect, test } from 'vitest';
import { BROKERS, brokerNamed } from '../brokers/list.ts';
import { SENTENCES } from '../faults/list.ts';
import type { Cause } from '../judge/causes.ts';
import { brokerIn, type Event, eventsOf } from '../judge/history.ts';
import { sightingsIn } from '../judge/sightings.ts';
import { FAULTS_EN, type Fact, namedError } from '../phrases/faults.en.ts';
import { phraseOf, recordOf } from '../phrases/phrases.ts';
import type { Deed } from '../phrases/sentence.ts';
import type { ServiceResult, StoryLine } from '../result.ts';
import { castOf } from '../rig/broker-facts.ts';
import { judgeAgain } from '../saved/judge-again.ts';
import type { SavedHistory } from '../saved/saved-history.ts';
import { DIRECTORY, kept } from '../saved/test/kept.ts';
import { settingsOf } from '../setup/settings.ts';
import { ADVICE, RULES, ruleOf } from './advice.ts';
import { reportFiles } from './report.ts';
import { storyOf } from './story.ts';
import { summaryLines } from './summary.ts';

const FAILING = readdirSync(DIRECTORY)
  .map((file) => file.replace('.json', ''))
  .filter((name) => kept(name).expected.startsWith('fail'));
const LANGUAGES = ['en', 'zh'] as const;
const HAN = /\p{Script=Han}/u;
/** Two words in a row, or one that only a sentence has. */
const ENGLISH = /\b[A-Za-z][a-z]+ (?!offset|topic)[a-z]{2,}\b|\b(Instance|Caller|It|[Tt]he|was|and|rows?|records?)\b/;

/** Without the service's requests, RabbitMQ's error texts, and the names of topics, queues and exchanges. */
function proseOf(text: string): string {
  return text.replace(/“.*”|(topic|queue|exchange) \S+|（[A-Z_]+ - .*?）/g, '');
}

function withFaults(name: string, edit: (event: Event & { type: 'fault' }) => Event): SavedHistory {
  const saved = kept(name);
  const runs = saved.runs.map((run) => ({
    ...run,
    events: run.events.map((each) => (each.type === 'fault' ? edit(each) : each)),
  }));
  return { ...saved, runs };
}

function storyIn(saved: SavedHistory, lang: 'en' | 'zh'): readonly StoryLine[] {
  return judgeAgain(saved, lang).violations[0]!.story;
}

function resultIn(name: string, lang: 'en' | 'zh'): ServiceResult {
  const { violations, ...judgment } = judgeAgain(kept(name), lang);
  return {
    ...{ profile: 'default', badDeadLetters: 0, unjudged: [], retries: [], serviceLimits: [], gaps: [], exits: 0 },
    ...judgment,
    violations: violations.map((each) => ({ ...each, replay: 'token', messages: 1 })),
    ...{ deadLetters: 0, effects: [], commands: [], discovered: [], runs: [], points: {}, outOfReach: [] },
    ...{ expect: 'exactly-once', ordered: false, client: null, seconds: 1, starts: 1 },
    faults: { tried: 1, total: 1 },
    limits: { outageSeconds: 0, backlogMessages: 0, lateSeconds: 0 },
    time: { startup: 0, faults: 0, other: 1 },
  };
}

test.for(FAILING)('the Chinese story of %s has the steps of the English one, and no English sentence', (name) => {
  const [english, chinese] = [storyIn(kept(name), 'en'), storyIn(kept(name), 'zh')];
  const numbersOf = (text: string): string[] => [...new Set(text.replace('twice', '2').match(/\d+/g))].sort();
  const shapeOf = ({ text, from, to = '', isFault }: StoryLine) => ({
    lanes: `${from} ${to}`.replaceAll('实例', 'Instance').replace('调用方', 'Caller'),
    numbers: numbersOf(`${from} ${text}`),
    isFault,
  });
  expect(chinese.map(shapeOf)).toEqual(english.map(shapeOf));
  expect(chinese.filter(({ text }) => !HAN.test(text) || ENGLISH.test(proseOf(text)))).toEqual([]);
  expect(proseOf(judgeAgain(kept(name), 'zh').violations[0]!.headline)).not.toMatch(ENGLISH);
});

test.for(FAILING)('the Chinese labels of %s fit in the diagram, and its lines in the terminal', (name) => {
  const result = resultIn(name, 'zh');
  const violation = result.violations[0]!;
  const svg = [...reportFiles(result, 'check')].find(([path]) => path.endsWith('.svg'))![1];
  // A step about two messages can have two long ids.
  const labels = violation.story.map(({ label }) => label).filter((each) => HAN.test(each) && !each.includes('、'));
  expect(labels.filter((label) => !svg.includes(`>${label}</text>`))).toEqual([]);
  const lines = summaryLines({ ...result, violations: [{ ...violation, log: [] }] }, 'report')
    .filter((line) => HAN.test(line))
    .join('\n');
  expect(Math.max(...lines.split('\n').map(widthOf))).toBeLessThanOrEqual(110);
});

test.for(FAILING)('the cause and the fix of %s are Chinese too', (name) => {
  const [english, chinese] = (['en', 'zh'] as const).map((lang) => judgeAgain(kept(name), lang).violations[0]!);
  expect(chinese!.causeId).toBe(english!.causeId);
  expect(chinese!.cause).toMatch(/^[^.]*\p{Script=Han}.*。$/u);
  expect(chinese!.fix).toMatch(/\p{Script=Han}.*。$/u);
});

test('each Chinese cause and fix names the flags, settings and calls of the English one', () => {
  const codeIn = (text: string): string[] => text.match(/--[a-z-]+|[\w.]+=[\w-]+|\w+\(\)|basic\.\w+|x-[a-z-]+/g) ?? [];
  const pairs = [
    ...BROKERS.flatMap(({ name }) =>
      (Object.keys(RULES) as Cause[]).map((cause) => LANGUAGES.map((lang) => ruleOf(cause, name, lang).join(' '))),
    ),
    ...ADVICE.map(({ fix, fixZh }) => [fix, fixZh]),
  ];
  for (const [english, chinese] of pairs) {
    expect(chinese, english).toMatch(HAN);
    expect(
      codeIn(english!).filter((code) => !chinese!.includes(code)),
      english,
    ).toEqual([]);
  }
});

test.for(['en', 'zh'] as const)('a delivery comes from RabbitMQ, and an automatic ack has no arrow (%s)', (lang) => {
  const [delivery, ack] = storyIn(kept('amqp-auto-ack'), lang);
  expect(delivery).toMatchObject({ from: 'RabbitMQ', to: expect.stringMatching(/ 1$/) });
  expect(ack).toMatchObject({ from: 'RabbitMQ', text: expect.stringMatching(/^(It uses automatic|它)/) });
  expect(ack).not.toHaveProperty('to');
});

test('retries are collapsed, and instances get pronouns and new numbers, in Chinese too', () => {
  expect(storyIn(kept('kept-buffer'), 'zh').map(({ text }) => text)).toEqual([
    '实例 1 加入了消费者组。',
    expect.stringMatching(/^实例 2 从 orders-0 拉取到 order-\d+（offset 16），共 2 次。$/),
    '它向 downstream 发出请求“POST /charges”（结果：200），共 2 次。',
    '它提交了 orders-0 的 offset 19。',
    expect.stringMatching(/^order-\d+ 生效了 2 次。$/),
  ]);
});

test('the English sentence of a saved fact is the one that was saved with it', () => {
  const runs = FAILING.flatMap((name) => kept(name).runs);
  const faults = runs.flatMap(({ events }) =>
    eventsOf(events, 'fault').map((each) => ({ ...each, broker: brokerIn(events) })),
  );
  const deedOf = (fact: Fact): Deed => {
    const wording = SENTENCES.find(({ type }) => type === fact.type);
    return wording ? { fact, wording } : fact;
  };
  const told = faults.filter(({ fact }) => fact !== undefined);
  expect(told.length).toBeGreaterThan(50);
  expect(
    told.map(({ fact, process, broker }) => recordOf(deedOf(fact!), process, castOf(brokerNamed(broker))).text),
  ).toEqual(told.map(({ text }) => text));
});

test.for([
  ['no fact', undefined],
  ['the fact of a later release', { type: 'constructor' } as unknown as Fact],
] as const)('a fault with %s is told in its English text', ([, fact]) => {
  const without = (name: string): SavedHistory => withFaults(name, (event) => ({ ...event, fact }));
  const textsOf = (saved: SavedHistory): string[] => storyIn(saved, 'en').map(({ text }) => text);
  for (const name of FAILING) expect(textsOf(without(name))).toEqual(textsOf(kept(name)));
  expect(storyIn(without('crash-loop'), 'zh')[4]!.text).toBe('Instance 2 exited with code 1.');
  expect(storyIn(without('node-saga'), 'zh').map(({ text }) => text)).toContain('shipping 1 exited with code 1.');
});

const FACT_TYPES = [...Object.keys(FAULTS_EN), ...SENTENCES.map(({ type }) => type)];

test('no fact has two sentences', () => {
  expect([...new Set(FACT_TYPES)]).toEqual(FACT_TYPES);
});

test.for(FACT_TYPES)('the Chinese sentence of the fact %s has every value of the English one', (type) => {
  const { name, text, shownCode: code } = namedError('deadlock', '901');
  const request = { type: 'call', to: 'DB902', id: 'id-903' };
  const fact = {
    ...{ type, request, when: { type: 'pending', request }, cause: { type: 'error', name, text, code } },
    ...{ id: 'id-904', before: 'id-905', after: 'id-906', to: 'DB907', topic: 't908', partition: 't-909' },
    ...{ seconds: 910, ms: 911, size: 912, count: 913, acks: 914, signal: 'SIG915', ids: ['id-918', 'id-919'] },
  } as Fact;
  const [english, chinese] = (['en', 'zh'] as const).map(
    (each) => phraseOf(fact, { who: 'w916', broker: 'w917', name: String }, each, SENTENCES)!,
  );
  expect(chinese![0].match(/9\d\d/g)?.sort()).toEqual(english![0].match(/9\d\d/g)?.sort());
  expect(chinese![0]).toMatch(HAN);
  expect(proseOf(chinese!.join('。'))).not.toMatch(ENGLISH);
});

test('storyNames replaces the names of effects and dependencies, but not the text of a request', () => {
  const [sighting] = sightingsIn(kept('hand-off').runs[0]!.events);
  const storyNames = { downstream: 'the API', [sighting!.finding.effect!]: 'the calls to the API', POST: 'no' };
  const story = storyOf(sighting!, { storyNames });
  expect(story[1]).toMatchObject({ text: 'It sent "POST /charges" to the API (no response).', to: 'API' });
  expect(story.at(-1)!.text).toMatch(/^order-\d+ never appeared in the calls to the API\.$/);
});

test('a Chinese report has Chinese headings and declares its language, unless it has no story', () => {
  const result = resultIn('hand-off', 'zh');
  const files = reportFiles(result, 'check');
  expect(files.get('check.md')).toMatch(/丢失了 order-.*可能的原因.*## 事情经过.*重放这个故障.*背景知识.*易错点/s);
  expect(files.get('check.html')).toContain('<html lang="zh">');
  const passed = reportFiles({ ...result, verdict: 'pass', violations: [] }, 'check');
  expect(passed.get('check.html')).toContain('<html lang="en">');
});

test('an unknown language is rejected', () => {
  expect(() => settingsOf({ command: 'true', topic: 'orders', lang: 'fr' as 'en' })).toThrow('expected en or zh');
});
