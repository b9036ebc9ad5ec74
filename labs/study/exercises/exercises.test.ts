import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { paragraph } from '@mqlab/core/cli/kit/layout.ts';
import { widthOf } from '@mqlab/core/support/wrap.ts';
import { describe, expect, test } from 'vitest';
import { resultWith } from '../../check/service/report/test/results.ts';
import type { ServiceResult } from '../../check/service/result.ts';
import { settingsOf } from '../../check/service/setup/settings.ts';
import { SLOW_CALL_MS } from '../../check/service/timing.ts';
import { EXERCISES, LANGUAGES, WORST_CASE } from './catalog.ts';
import { addTicketFaults } from './faults/list.ts';
import { failureOf, gradeOfPasses } from './grade.ts';
import { PROJECTS, sourcesOf } from './projects.ts';
import { ATTEMPTS } from './test/attempts.ts';
import { LANGS, textOf } from './text.ts';

const codeIn = (blocks: readonly string[]): string[] => [...new Set(blocks.join().match(/`[^`]+`/g))].sort();

/** The words with which a ticket promises each fault, in English and in Chinese. */
const PROMISES: Readonly<Record<string, readonly [string, string]>> = {
  'failing-call': [
    `no response for ${WORST_CASE.hangSeconds} seconds, and then only errors for ${WORST_CASE.errorSeconds} more`,
    `${WORST_CASE.hangSeconds} 秒没有响应，接着连续报错 ${WORST_CASE.errorSeconds} 秒`,
  ],
  'rejected-write': [
    `For ${WORST_CASE.rejectionSeconds} seconds, Kafka can reject`,
    `连续 ${WORST_CASE.rejectionSeconds} 秒拒绝`,
  ],
  deadline: [`within ${WORST_CASE.publishSeconds} seconds`, `${WORST_CASE.publishSeconds} 秒内发到`],
  'slow-backlog': [`100 ms, or ${100 + SLOW_CALL_MS} ms`, `繁忙时是 ${100 + SLOW_CALL_MS} ms`],
  'kill-pending': ['can be killed', '被强杀'],
  rebalance: ['can rebalance', '再平衡'],
  evict: ['remove it from the group', '把消费者踢出组'],
  duplicate: ['published twice', '发两遍'],
  'lost-response': ['may have charged', '可能已经扣了'],
  'closed-connection': ['close before the response', '响应之前断开'],
  concurrent: ['can be concurrent', '请求可能并发'],
  'bad-record': ['record that is not JSON', '不是 JSON 或者'],
  'bad-message': ['message that is not JSON', '不是 JSON 的消息不能'],
  'connection-close': ['can close the connection', '关闭连接'],
  'channel-close': ['close the channel', '关闭信道'],
  cancel: ['cancel the consumer', '取消消费者'],
  'lost-ack': ['acknowledgement can be lost', 'ack 也可能丢失'],
  'lost-confirm': ['just after it has stored', '刚刚存下'],
  'not-stored': [
    `For ${WORST_CASE.rejectionSeconds} seconds, RabbitMQ can fail to store`,
    `连续 ${WORST_CASE.rejectionSeconds} 秒存不下`,
  ],
  'no-binding': [
    `For ${WORST_CASE.rejectionSeconds} seconds, an order can match no binding`,
    `连续 ${WORST_CASE.rejectionSeconds} 秒匹配不到`,
  ],
  'sale-race': [`delayed by ${WORST_CASE.delaySeconds} second`, `延迟 ${WORST_CASE.delaySeconds} 秒`],
  'sale-expiry': ['time to live may have expired', '可能都已经过期'],
  'sale-lost-response': ['take effect and lose its response', '已经生效，响应却丢了'],
  'sale-redis-outage': [
    `unreachable for ${WORST_CASE.rejectionSeconds} seconds`,
    `连续 ${WORST_CASE.rejectionSeconds} 秒连不上`,
  ],
  'sale-database-outage': [
    `table can fail for ${WORST_CASE.rejectionSeconds} seconds`,
    `连续 ${WORST_CASE.rejectionSeconds} 秒插入失败`,
  ],
  'overlapping-publishes': [`up to ${WORST_CASE.confirmSeconds} seconds`, `最多要 ${WORST_CASE.confirmSeconds} 秒`],
  'broker-restart': ['RabbitMQ can restart', '停机后重启'],
};

addTicketFaults();

describe.each(EXERCISES)('$name', (exercise) => {
  test('the services have fewer than 80 lines', () => {
    for (const language of LANGUAGES)
      for (const side of ['starter', 'solution'] as const)
        expect(sourcesOf(exercise, language, side).get(PROJECTS[language].service)!.split('\n').length).toBeLessThan(
          80,
        );
  });

  test('both texts have three hints and three interview sentences, and quote the same code', () => {
    const [en, zh] = LANGS.map((lang) => textOf(exercise, lang));
    for (const { hints, interview } of [en!, zh!]) expect([hints.length, interview.length]).toEqual([3, 3]);
    for (const part of ['requirements', 'hints', 'solution', 'interview'] as const) {
      expect(zh![part]).toHaveLength(en![part].length);
      expect(codeIn(zh![part])).toEqual(codeIn(en![part]));
    }
  });

  test('the requirements name every topic, queue, route and table that is graded', () => {
    const requirements = textOf(exercise, 'en').requirements.join();
    for (const { overlapping, ...check } of exercise.checks) {
      expect(() => settingsOf({ ...check, command: ['service'] })).not.toThrow();
      const route = Object.keys(check.stubs ?? {})[0]?.replace(' ', () => ' $API_URL');
      for (const name of [
        check.topic,
        check.effectsTopic,
        check.queue,
        check.effectsQueue,
        exercise.deadLetterQueue,
        exercise.table,
        route,
      ])
        if (name !== undefined) expect(requirements).toContain(`\`${name}\``);
    }
  });

  test.each(LANGS)('the ticket in %s promises a fault if and only if the grade has it', (lang) => {
    const requirements = textOf(exercise, lang).requirements.join();
    const kinds = exercise.checks.flatMap(({ faults, overlapping = [] }) => [...faults, ...overlapping]);
    // The dead letter of a bad record is rejected too.
    if (kinds.includes('bad-record')) kinds.push('rejected-write');
    if (kinds.includes('published-twice')) kinds.push('duplicate');
    if (kinds.includes('sale-kill')) kinds.push('kill-pending');
    if (kinds.includes('sale-kafka-outage')) kinds.push('rejected-write');
    const promised = Object.keys(PROMISES).filter((kind) =>
      requirements.includes(PROMISES[kind]![LANGS.indexOf(lang)]!),
    );
    expect(promised).toEqual(Object.keys(PROMISES).filter((kind) => kinds.includes(kind)));
  });

  test('the interview points do not say what the learner did', () => {
    for (const lang of LANGS) expect(textOf(exercise, lang).interview.join(' ')).not.toMatch(/\b(I|[Ww]e|our)\b|我/);
  });

  test('CI submits a tempting fix', () => {
    const fixes = ATTEMPTS.filter(({ title }) => !/ (starter|solution|does nothing)$/.test(title));
    expect(fixes.some((each) => each.exercise === exercise && each.isInCi && each.expected[0] !== 'pass')).toBe(true);
  });
});

describe('a check that passes', () => {
  const run = (kind: string, outcome: 'pass' | 'untried') => ({
    fault: kind,
    kind,
    description: '',
    outcome,
    seconds: 1,
  });
  const verdictOf = (changes: Partial<ServiceResult>): string =>
    failureOf({ ...resultWith('pass', ''), ...changes }, EXERCISES[0]!, 'en')?.verdict ?? 'pass';

  test("is inconclusive if the ticket's worst case did not happen", () => {
    expect(verdictOf({ runs: [run('evict', 'pass'), run('failing-call', 'pass')] })).toBe('pass');
    expect(verdictOf({ runs: [run('evict', 'pass'), run('failing-call', 'untried')] })).toBe('inconclusive');
  });

  test.for([
    ['poison-message', 'bad-record'],
    ['rabbitmq-consumer', 'bad-message'],
  ] as const)('%s fails for a missing dead letter only if its bad record was sent', ([name, kind]) => {
    const exercise = EXERCISES.find((each) => each.name === name)!;
    const gradeOf = (...runs: ServiceResult['runs']) => failureOf({ ...resultWith('pass', ''), runs }, exercise, 'en');
    expect(gradeOf(run(kind, 'pass'))).toMatchObject({ verdict: 'fail', kind: 'dead-letters' });
    expect(gradeOf(run(kind, 'pass'), { ...run(kind, 'untried'), reason: 'It was not sent.' })).toEqual({
      verdict: 'inconclusive',
      reason: expect.stringContaining('It was not sent.'),
    });
  });

  test('fails for never committing only if the service sent no commit, and not if a fault missed one', () => {
    const gradeOf = (hasCommitted: boolean, outcome: 'pass' | 'untried') => {
      const runs = [run('evict@OffsetCommit#1', outcome)];
      return gradeOfPasses([{ ...resultWith('pass', ''), runs, hasCommitted }], EXERCISES[0]!, 'en');
    };
    expect(gradeOf(false, 'untried')).toEqual({ verdict: 'fail', kind: 'no-commit' });
    expect(gradeOf(true, 'untried').verdict).toBe('inconclusive');
    expect(gradeOf(true, 'pass').verdict).toBe('pass');
  });

  test('is inconclusive if the service stalled once', () => {
    expect(verdictOf({ warnings: [{ kind: 'stall', text: '', fix: '' }] })).toBe('inconclusive');
  });
});

test('each exercise is linked from its question', () => {
  const file = join(import.meta.dirname, '../questions/contents.json');
  const entries = JSON.parse(readFileSync(file, 'utf8')) as { name: string; exercise?: string | string[] }[];
  const linked = entries.flatMap(({ name, exercise = [] }) =>
    [exercise].flat().map((each) => `${name.replace(/^\d+-/, '')} ${each}`),
  );
  expect(linked.sort()).toEqual(EXERCISES.map(({ question, name }) => `${question} ${name}`).sort());
});

test('wrapped text keeps every character, fits the terminal, and starts no line with punctuation', () => {
  for (const exercise of EXERCISES)
    for (const lang of LANGS)
      for (const text of Object.values(textOf(exercise, lang)).flat() as string[]) {
        const wrapped = paragraph(text, '- ', 72);
        expect(wrapped.replace(/\s/g, '')).toBe(`-${text.replace(/\s/g, '')}`);
        expect(wrapped.split('\n').filter((line) => widthOf(line) > 72 || /^ *[，。；：、？]/.test(line))).toEqual([]);
      }
});
