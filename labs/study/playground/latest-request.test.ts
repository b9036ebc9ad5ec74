import { setImmediate as tick } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { LatestRequest, type Outcome } from './latest-request.ts';
import type { Engine } from './page/engine.ts';

type FakeWorker = {
  requests: unknown[];
  isEnded: boolean;
  onMessage(text: unknown): void;
  onError(text: string): void;
};

function setUp() {
  const workers: FakeWorker[] = [];
  const engine: Engine = {
    start: async (_, handlers) => {
      const worker: FakeWorker = { ...handlers, requests: [], isEnded: false };
      workers.push(worker);
      return { post: (request) => worker.requests.push(request), end: () => (worker.isEnded = true) };
    },
  };
  const requests = new LatestRequest<number, string>(engine, 'experiment');
  const outcomes: Outcome<string>[] = [];
  const send = (request: number): Promise<void> => tick(requests.send(request, (outcome) => outcomes.push(outcome)));
  return { workers, requests, outcomes, send };
}

test('of the requests that arrive during a run, only the last one runs and is delivered', async () => {
  const { workers, outcomes, send } = setUp();
  for (const request of [1, 2, 3, 4]) await send(request);
  await tick(workers[0]!.onMessage('one'));
  workers[0]!.onMessage('four');
  expect(workers).toMatchObject([{ requests: [1, 4] }]);
  expect(outcomes).toEqual([{ response: 'four' }]);
});

test('cancel() terminates a busy worker and ignores its late response, and keeps an idle worker', async () => {
  const { workers, requests, outcomes, send } = setUp();
  await send(1);
  requests.cancel();
  await send(2);
  workers[0]!.onMessage('one');
  workers[1]!.onMessage('two');
  await tick(requests.cancel());
  expect(outcomes).toEqual([{ response: 'two' }]);
  expect(workers).toMatchObject([{ isEnded: true }, { isEnded: false }]);
});

test('an error is delivered, and the next request gets a new worker', async () => {
  const { workers, outcomes, send } = setUp();
  await send(1);
  workers[0]!.onError('failed');
  await send(2);
  expect(outcomes).toEqual([{ error: 'failed' }]);
  expect(workers).toMatchObject([{ isEnded: true }, { requests: [2] }]);
});
