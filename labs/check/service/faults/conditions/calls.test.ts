import { expect, test } from 'vitest';
import { type Call, Conversation } from '../../rig/conversation.ts';
import { CLOSED, failing, held } from './calls.ts';
import { stageOf } from './stage.ts';

function setUp() {
  const conversation = new Conversation({} as never, 1);
  const stage = stageOf({ rig: { conversation }, fault: {} } as never);
  const instance = { name: 'A', service: '', isAlive: true };
  const call = { instance, channel: 'DB', protocol: 'tcp', points: new Map([[{ id: 'm1' }, 'DB#1']]) };
  return { conversation, stage, send: () => conversation.call(call as unknown as Call) };
}
const all = () => true;

test('a delay does not hide an error that starts later, and each heals separately', () => {
  const { stage, send } = setUp();
  const [release, repair] = [held(all)(stage), failing(all, () => CLOSED)(stage)];
  expect(send()).toBe('disconnect');
  repair();
  expect(send()).toBeInstanceOf(Promise);
  release();
  expect(send()).toBe('pass');
});

test('a call that two conditions hold waits for both', async () => {
  const { conversation, stage, send } = setUp();
  const [first, second] = [held(all)(stage), held(all)(stage)];
  const arrived = send();
  first();
  await new Promise(setImmediate);
  expect(conversation.held.size).toBe(1);
  second();
  await arrived;
  expect(conversation.held.size).toBe(0);
});
