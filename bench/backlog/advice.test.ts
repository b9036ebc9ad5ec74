import { answerOf, backlog } from '@mqlab/labs/cli/test/backlog.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';

type Flags = Readonly<Record<string, string | number | undefined>>;

const ask = (flags: Flags) =>
  answerOf(
    Object.entries(flags)
      .flatMap(([name, value]) => (value === undefined ? [] : `--${name} ${value}`))
      .join(' '),
  );
const maybe = <T>(...values: T[]): fc.Arbitrary<T | undefined> => fc.constantFrom(undefined, ...values);

const incidents = fc.record({
  records: fc.constantFrom('50k', '1M', '20M'),
  'messages-per-second': fc.integer({ min: 5, max: 150 }),
  'consumer-ms-per-record': fc.constantFrom(20, 100, 180),
  partitions: fc.integer({ min: 1, max: 24 }),
  consumers: fc.integer({ min: 1, max: 8 }),
  'hot-key': maybe('5%'),
  retention: maybe('6h', '2d'),
  within: maybe('2h', '3d'),
  'downstream-limit': maybe(100, 400),
});

function check(follow: (flags: Flags, answer: Awaited<ReturnType<typeof ask>>) => Promise<void>): Promise<void> {
  const property = fc.asyncProperty(incidents, async (flags) => follow(flags, await ask(flags)));
  return fc.assert(property, { seed: 12, numRuns: Number(process.env.MQLAB_PLANS ?? 25) });
}

test('consumersToKeepUp is the fewest consumers that catch up, and null only if no number does', () =>
  check(async (flags, { consumersToKeepUp: consumers, threadsToKeepUp: threads }) => {
    const statusWith = async (more: Flags): Promise<string> => (await ask({ ...flags, ...more })).status;
    if (consumers === null) expect(await statusWith({ consumers: flags.partitions })).toBe('never');
    else expect(await statusWith({ consumers })).toBe('draining');
    if (consumers > 1) expect(await statusWith({ consumers: consumers - 1 })).toBe('never');
    const even = { partitions: threads, consumers: threads, 'hot-key': undefined, 'downstream-limit': undefined };
    expect(await statusWith(even)).toBe('draining');
  }));

test('the consumers that are advised for the peak keep up with it', () =>
  check(async (flags) => {
    const unlimited = { ...flags, 'downstream-limit': undefined };
    const { notes } = await ask({ ...unlimited, peak: '2x' });
    const consumers = /at peak takes (\d+)/.exec(JSON.stringify(notes))?.[1];
    const atPeak = { ...unlimited, 'messages-per-second': 2 * Number(flags['messages-per-second']) };
    const { status } = await ask({ ...atPeak, consumers: consumers ?? flags.partitions });
    expect(status).toBe(consumers === undefined ? 'never' : 'draining');
  }));

test('the recommended remedy meets the deadline, and loses nothing with the advised retention', () =>
  check(async (flags, { recommended, remedies, longerRetention, steps }) => {
    const more = remedies.find(({ name }: { name: string }) => name === 'consumers');
    expect((await ask({ ...flags, consumers: more.size })).drainSeconds).toBe(more.drainSeconds);
    if (recommended === null) return;
    const { size } = remedies.find(({ name }: { name: string }) => name === recommended);
    // A longer retention does not make the records older.
    const age = Math.min(
      Number(String(flags.records).replace('k', 'e3').replace('M', 'e6')) / Number(flags['messages-per-second']),
      { '6h': 21_600, '2d': 172_800 }[String(flags.retention)] ?? Infinity,
    );
    const raised = longerRetention.length > 0 && { retention: `${longerRetention[0].seconds}s`, lag: `${age}s` };
    const followed = await ask({ ...flags, ...raised, ...(recommended !== 'wait' && { remedy: recommended, size }) });
    expect(
      followed.remedies.find(({ name }: { name: string }) => name === recommended),
      JSON.stringify(steps),
    ).toMatchObject({ meetsDeadline: true, loss: null });
  }));

test('the downstream rate that a deadline is said to need is enough for it', async () => {
  const flags = '--records 1000003 --messages-per-second 100 --consumer-ms-per-record 1 --partitions 4 --within 1h';
  const { stdout } = await backlog(`${flags} --downstream-limit 200`);
  const needed = /([\d,]+) calls\/s/.exec(stdout.replace(/\s+/g, ' '))![1]!.replaceAll(',', '');
  expect((await answerOf(`${flags} --downstream-limit ${needed}`)).recommended).not.toBeNull();
});
