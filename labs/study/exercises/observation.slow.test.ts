import { expect, test } from 'vitest';
import { resultWith } from '../../check/service/report/test/results.ts';
import { CheckSetupError } from '../../check/service/result.ts';
import type { Symptom } from '../../check/service/symptom.ts';
import { EXERCISES } from './catalog.ts';
import { feedbackOf } from './feedback.ts';
import { grade } from './grade.ts';
import { errorReasonOf, inconclusiveReasonOf, progressText } from './observation.ts';
import { LANGS } from './text.ts';

const exercise = EXERCISES.find(({ name }) => name === 'double-charge')!;

function reasonsOf(symptom: Symptom | undefined): string[] {
  const error = new CheckSetupError('It failed. Add --seed for that.\nIts output', { symptom, output: ['boom'] });
  return [errorReasonOf(error, exercise, 'en'), errorReasonOf(error, exercise, 'zh')];
}

test("the reason of an error uses the ticket's names, and ends with the service's output", () => {
  expect(reasonsOf({ type: 'no-effect', effect: 'effects', sample: undefined, message: undefined })).toEqual([
    'The service received messages, but none of them appeared in the table payments.\nIts output ended with:\n  | boom',
    '服务收到了消息，但没有一条出现在 payments 表中。\n服务最后的输出：\n  | boom',
  ]);
  expect(reasonsOf({ type: 'repeated', effect: 'http', id: 'order-1', times: 2 })).toEqual([
    expect.stringContaining('order-1 appears 2 times in the calls to the API.'),
    expect.stringContaining('order-1 在 API 收到的请求中出现了 2 次。'),
  ]);
});

test('an error without a symptom stays in English, without its advice about options', () => {
  expect(reasonsOf(undefined)[1]).toBe('It failed.\n服务最后的输出：\n  | boom');
});

test('an inconclusive grade says in Chinese which faults could not be tried, and why', () => {
  const untried = { fault: 'evict@OffsetCommit#1', kind: 'evict', description: '', seconds: 0 };
  const runs = [{ ...untried, outcome: 'untried', reason: 'No commit.', reasonId: 'no-commit' } as const];
  const result = {
    ...resultWith('inconclusive', ''),
    reasonId: 'coverage',
    faults: { tried: 1, total: 3 },
    runs,
  } as const;
  expect(inconclusiveReasonOf(result, 'zh').split('\n')).toEqual([
    '计划注入 3 个故障，只成功注入了 1 个。',
    '被踢出消费者组：服务处理完消息后，6 秒内没有提交 offset。',
  ]);
});

test.each(LANGS)("feedback in %s has none of Kafka's terms on RabbitMQ", (lang) => {
  const consumer = EXERCISES.find(({ name }) => name === 'rabbitmq-consumer')!;
  const symptoms: Symptom[] = [
    { type: 'exited', code: 1, signal: null, hasConnected: false },
    { type: 'not-connected' },
    { type: 'not-subscribed', topic: 'orders', others: [] },
    { type: 'dead-letters', topics: ['queue orders-dlq'] },
    { type: 'unpublished', seconds: 10 },
    { type: 'no-commit' },
  ];
  const texts = [
    ...symptoms.map((symptom) => errorReasonOf(new CheckSetupError('', { symptom }), consumer, lang)),
    ...feedbackOf({ verdict: 'fail', kind: 'no-commit' }, consumer, lang),
    ...feedbackOf({ verdict: 'fail', kind: 'dead-letters', actual: 0, expected: 1 }, consumer, lang),
  ];
  expect(texts.filter((text) => text === '' || /kafka|offset|topic|commit|record/i.test(text))).toEqual([]);
});

test.each(LANGS)('a pass in %s without the restart of RabbitMQ says that it was not tested', (lang) => {
  const publisher = EXERCISES.find(({ name }) => name === 'rabbitmq-publisher')!;
  const blocks = feedbackOf({ verdict: 'pass', faults: 9, untested: ['broker-restart'] }, publisher, lang);
  expect(blocks[1]).toMatch(/^NOT TESTED .*RabbitMQ/);
  expect(feedbackOf({ verdict: 'pass', faults: 10 }, publisher, lang).join()).not.toContain('NOT TESTED');
});

test('a service that exits at once gets its progress and its reason in Chinese', async () => {
  const progress = new Set<string>();
  const result = await grade({
    exercise,
    directory: import.meta.dirname,
    lang: 'zh',
    command: async () => [process.execPath, '-e', 'console.log("boom"); process.exitCode = 7'],
    onProgress: (each) => progress.add(progressText(each, 'zh')),
  });
  expect(progress).toContain('正在启动服务');
  expect(result).toEqual({
    verdict: 'error',
    reason: expect.stringMatching(/^服务还没连上 Kafka 就退出了，退出码为 7。.*\n服务最后的输出：\n {2}\| boom$/),
  });
});

test.for([
  ['failing-call@downstream#1', 'a call that hangs and then keeps failing'],
  ['lost-response@downstream#1', 'a lost response'],
] as const)('progress names the fault %s without its point', ([fault, text]) => {
  expect(progressText({ tried: 0, total: 1, text: fault, activity: { type: 'injecting', fault } }, 'en')).toBe(text);
});
