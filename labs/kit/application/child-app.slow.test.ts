import { expect, onTestFinished, test } from 'vitest';
import { Recorder } from '../history/history.ts';
import { openTarget } from '../targets/open-target.ts';
import { runChild } from './child-app.ts';
import { Members } from './members.ts';

/** Runs `script` as the process `a`, and returns the types of the recorded events. Each exit is a `store` event. */
async function supervised(script: string, body: (members: Members) => Promise<unknown>): Promise<string[]> {
  const target = await openTarget('local', { seed: 1 });
  onTestFinished(() => target.close());
  const recorder = new Recorder(() => target.clock.monotonic());
  const onExit = (): void => void recorder.note('a', { type: 'store', text: 'exit' });
  const members = new Members(
    { target, recorder, client: 'mqlab', seed: 1, input: [], options: {} },
    { names: ['a'], faults: [], main: (life) => runChild(life, ['-e', script], onExit) },
  );
  members.start('a');
  await target.run(() => body(members)).finally(() => members.close());
  return recorder.operations.map(({ data }) => data.type);
}

test('the last events of a killed child process precede its crash, and its restart shuts down on request', async () => {
  const events = await supervised("process.stdin.on('data', () => process.exit(0))", async (members) => {
    await members.crash('a', 1);
    await members.stop('a');
  });
  expect(events).toEqual(['store', 'crash', 'store']);
}, 60_000);

test('a child process that fails makes the run fail with its output', async () => {
  const run = supervised("console.error('no disk'); process.exitCode = 7", () => new Promise(() => {}));
  await expect(run).rejects.toThrow('a exited with code 7\nno disk');
}, 60_000);
