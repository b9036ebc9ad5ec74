import fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { checkService } from '../check-service.ts';
import { hasFailedCall } from '../judge/failed-calls.ts';
import { type Event, type EventData, eventsOf, type History } from '../judge/history.ts';
import { withoutRepeats } from '../judge/repeats.ts';
import { optionsFor } from '../test/checks.ts';
import { Conversation } from './conversation.ts';
import { commandEffects } from './given-effects.ts';
import { EVENTS_MAX } from './history-bound.ts';
import type { Messages } from './messages.ts';

afterEach(() => void vi.restoreAllMocks());

const request = (id: string, outcome = '503') =>
  ({ type: 'request', to: 'API', label: 'POST /charges', ids: [id], outcome, isError: outcome !== '200' }) as const;

test('a retry loop does not push faults, failed calls or the last response out of the history', () => {
  const conversation = new Conversation({} as Messages, 1);
  const loop = (): void => {
    for (let at = 0; at < EVENTS_MAX; at++) conversation.note('A', request('m1'));
  };
  loop();
  const sinceMs = conversation.now();
  conversation.noteFault('A', 'SIGKILL', 'It was killed.');
  conversation.note('A', { type: 'failed', to: 'API', ids: ['m2'] });
  conversation.note('A', request('m2', '200'));
  loop();
  expect(conversation.overflow).toBeNull();
  expect(conversation.history.length).toBeLessThanOrEqual(EVENTS_MAX);
  const later = conversation.eventsSince(sinceMs).filter((each) => !('ids' in each) || each.ids?.[0] !== 'm1');
  expect(later).toMatchObject([{ label: 'SIGKILL' }, { type: 'failed' }, { outcome: '200' }]);
});

test('dropping repeats changes neither whose calls failed nor how they ended', () => {
  const ids = ['m1', 'm2'];
  const id = fc.constantFrom(...ids);
  const data = fc.oneof(
    fc.tuple(id, fc.constantFrom('200', '404', '503')).map((each): EventData => request(...each)),
    fc.constant<EventData>({ ...request(''), ids: [] }),
    id.map((each): EventData => ({ type: 'request', to: 'API', label: '', ids: [each], closedAtMs: 1 })),
    id.map((each): EventData => ({ type: 'delivered', source: 'a', lane: 'a', records: [{ id: each, position: 0 }] })),
    fc.constant<EventData>({ type: 'fault', label: 'exit', text: '' }),
  );
  const decided = (history: History) => [
    eventsOf(history, 'fault'),
    ids.map((each) => [
      eventsOf(history, 'request').findLast((call) => call.ids.includes(each)),
      [true, false].map((flag) =>
        hasFailedCall(history, { id: each, process: 'A', topic: 'dlq', countsTimeouts: flag, isUncommitted: !flag }),
      ),
    ]),
  ];
  fc.assert(
    fc.property(fc.array(fc.tuple(data, fc.constantFrom('A', 'B')), { maxLength: 60, size: 'max' }), (all) => {
      const history = all.map(([each, process], atMs): Event => ({ ...each, process, atMs }));
      expect(decided(withoutRepeats(history))).toEqual(decided(history));
    }),
  );
});

test('a run whose history cannot be thinned is inconclusive', async (context) => {
  const { noteFault } = Conversation.prototype;
  vi.spyOn(Conversation.prototype, 'noteFault').mockImplementation(function (this: Conversation, ...args) {
    for (let at = 0; at <= EVENTS_MAX; at++) this.note('A', { type: 'failed', to: 'API', ids: [`other-${at}`] });
    noteFault.apply(this, args);
  });
  expect(await checkService(optionsFor(context, 'http idempotent', { faults: 'dependency-error' }))).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringContaining(`over ${EVENTS_MAX} requests`),
  });
});

test('the output of --effects is not judged if it was truncated', async () => {
  const effects = commandEffects(async () => ({ exitCode: 0, stdout: 'm1', stderr: '', isTruncated: true }));
  await expect(effects.read()).rejects.toThrow('printed more than 64 MB');
});
