/** The contract of a machine. Every test runs on the real one and on the simulated one. */
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { describe, expect, test } from 'vitest';
import { simulatedMachine } from '../../test/simulation/machine.ts';
import type { Program } from '../../test/simulation/process.ts';
import { VirtualClock } from '../../test/simulation/virtual-clock.ts';
import { eventsOf } from '../judge/history.ts';
import type { Socket } from '../network.ts';
import { settingsOf } from '../setup/settings.ts';
import type { Instance } from './instance.ts';
import type { Machine } from './machine.ts';
import { REAL_MACHINE } from './real/machine.ts';
import { Rig } from './rig.ts';

const WAIT_MS_MAX = 60_000;
const tick: Program = async (process) => {
  for (;;) await process.sleep(10).then(() => process.log('tick'));
};
const TICK = 'setInterval(() => console.log(`tick`), 10)';

/** Each program in JavaScript for Node.js, and for the simulated machine. */
const PROGRAMS = {
  ticks: [TICK, tick],
  graceful: [
    `process.on('SIGTERM', () => { console.log('bye'); process.exit(); }); ${TICK}`,
    (process, args) => {
      process.signalHandlers.set('SIGTERM', () => [process.log('bye'), process.exit(0)]);
      return tick(process, args);
    },
  ],
  fails: [
    'console.log(process.env.WORD); process.exitCode = 3',
    (process) => Promise.all([process.log(process.env.WORD!), process.exit(3)]),
  ],
} as const satisfies Record<string, readonly [string, Program]>;

type Name = keyof typeof PROGRAMS;

interface Subject {
  commandOf(program: Name): string[];
  run(work: (machine: Machine, open: typeof Rig.open) => Promise<void>): Promise<void>;
}

const real: Subject = {
  commandOf: (program) => [process.execPath, '-e', PROGRAMS[program][0]],
  run: (work) => work(REAL_MACHINE, Rig.open),
};

const simulated: Subject = {
  commandOf: (program) => [program],
  run(work) {
    const clock = new VirtualClock();
    const machine = simulatedMachine(clock, new Map(Object.entries(PROGRAMS).map(([name, [, each]]) => [name, each])));
    return clock.run(() => work(machine, (settings) => clock.outside(Rig.open(settings, machine))));
  },
};

describe.for(Object.entries({ real, simulated }))('the %s machine', ([, { commandOf, run }]) => {
  const withInstance = (program: Name, work: (instance: Instance, rig: Rig) => Promise<void>): Promise<void> =>
    run(async (_, open) => {
      const options = { command: commandOf(program), topic: 'orders', env: { WORD: 'hello' }, effectsStdout: 'tick' };
      const rig = await open(settingsOf({ isolate: false, ...options }));
      try {
        const instance = await rig.startInstance();
        expect(await rig.until(() => instance.output.length > 0, WAIT_MS_MAX)).toBe(true);
        await work(instance, rig);
      } finally {
        await rig.close();
      }
    });
  const linesOf = async (rig: Rig): Promise<number> => (await rig.sources[0]!.read()).length;

  test('timers fire in the order of their times, and not after they are cancelled', () =>
    run(async (machine) => {
      const clock = machine.startClock();
      const fired: string[] = [];
      const beganMs = clock.real();
      clock.after(20, () => fired.push('late'));
      clock.after(1, () => fired.push('early'));
      clock.after(5, () => fired.push('cancelled'))();
      const cancel = clock.every(2, () => [fired.push('repeated'), cancel()]);
      while (!fired.includes('late')) await clock.sleep(10);
      clock.stop();
      expect(fired.filter((each) => each !== 'repeated')).toEqual(['early', 'late']);
      expect(fired.filter((each) => each === 'repeated')).toHaveLength(1);
      expect(clock.real()).toBeGreaterThan(beganMs);
    }));

  test('a connection keeps the order of its bytes, and can respond after the client has closed its half', () =>
    run(async ({ network }) => {
      const echo = (socket: Socket): void => void socket.pipe(socket);
      const listener = await network.listen(echo, { allowHalfOpen: true });
      const client = network.connect({ host: '127.0.0.1', port: listener.port });
      const words = Array.from({ length: 50 }, (_, at) => `${at} `);
      for (const word of words) client.write(word);
      expect(await text(client.end())).toBe(words.join(''));
      listener.close();
    }));

  test('a client sees a reset, and a port that is no longer open', () =>
    run(async ({ network }) => {
      const listener = await network.listen((socket) => socket.once('data', () => socket.resetAndDestroy()));
      const errorOfRequest = async (): Promise<string> => {
        const client = network.connect({ host: '127.0.0.1', port: listener.port });
        client.resume().write('request');
        return (await once(client, 'error'))[0].code;
      };
      expect(await errorOfRequest()).toBe('ECONNRESET');
      listener.close();
      expect(await errorOfRequest()).toBe('ECONNREFUSED');
    }));

  test('an instance gets its environment, and its own exit is recorded with its code', () =>
    withInstance('fails', async (instance, rig) => {
      await instance.ended;
      expect(instance).toMatchObject({ isAlive: false, output: ['hello'], exit: 'exited with code 3' });
      expect(eventsOf(rig.conversation.history, 'fault')).toMatchObject([{ label: 'exit', fact: { code: 3 } }]);
    }));

  test('a killed instance prints nothing further, and counts as no exit', () =>
    withInstance('graceful', async (instance, rig) => {
      instance.kill();
      await instance.ended;
      const lines = await linesOf(rig);
      await rig.wait(100);
      expect([await linesOf(rig), instance.exit, rig.exits, rig.instances]).toEqual([lines, null, 0, []]);
      expect(instance.output).not.toContain('bye');
    }));

  test.skipIf(process.platform === 'win32')('a paused instance handles SIGTERM only when it has resumed', () =>
    withInstance('graceful', async (instance, rig) => {
      instance.signal('SIGSTOP');
      instance.signal('SIGTERM');
      await rig.wait(200);
      expect([instance.isAlive, instance.output.includes('bye')]).toEqual([true, false]);
      instance.signal('SIGCONT');
      await instance.ended;
      expect([instance.output.at(-1), instance.child.exitCode]).toEqual(['bye', 0]);
    }),
  );

  test.skipIf(process.platform === 'win32')('SIGTERM ends an instance that does not handle it', () =>
    withInstance('ticks', async (instance) => {
      instance.signal('SIGTERM');
      await instance.ended;
      expect(instance.child.signalCode).toBe('SIGTERM');
    }),
  );

  test('no instance outlives the rig, and none starts afterwards', () =>
    withInstance('ticks', async (instance, rig) => {
      await rig.close();
      expect(instance.child.exitCode ?? instance.child.signalCode).not.toBeNull();
      expect(() => rig.processes.start(commandOf('ticks'), {})).toThrow('The check has ended');
    }));

  test.skipIf(process.platform === 'win32')(
    'a command returns its output and exit code, or no code at its timeout',
    () =>
      withInstance('ticks', async (_, { processes }) => {
        const lineOf = (program: Name): string => commandOf(program).reduce((line, word) => `${line} '${word}'`);
        const failed = await processes.run(lineOf('fails'), { WORD: 'hi' }, WAIT_MS_MAX);
        expect(failed).toMatchObject({ exitCode: 3, stdout: 'hi\n', stderr: '' });
        expect(await processes.run(lineOf('ticks'), {}, 50)).toMatchObject({ exitCode: null });
      }),
  );

  test('the broker stores messages in their partitions, also in one that was added', () =>
    withInstance('ticks', async (_, rig) => {
      const { broker, conversation } = rig;
      await broker.partitions!.grow('orders', 3);
      const input = broker.inputOf(rig);
      await input.give([2, 2, 2, 2].map((partition) => conversation.messages.next(partition)));
      await broker.partitions!.truncate([{ topic: 'orders', partition: 2, offset: 4 }]);
      const [first, aborted, last] = [2, 2, 2].map((partition) => conversation.messages.next(partition));
      aborted!.isAborted = true;
      for (const message of [first!, aborted!, last!]) await input.give([message]);
      // The abort marker has offset 6.
      expect([first, aborted, last].map((each) => each!.places[0]!.offset)).toEqual([4, 5, 7]);
      const records = await rig.topicSource('orders').read();
      expect(records.map(({ key, partition }) => [key, partition])).toEqual([first, last].map((each) => [each!.id, 2]));
      expect(await broker.partitions!.count('orders')).toBe(3);
    }));
});
