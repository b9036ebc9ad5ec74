import fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyFlags } from './any-flags.ts';
import { capacity, flat, planOf } from './command.ts';

/** Checks the topic with its own arithmetic, so that a constraint which the planner omits is found too. */
async function unmetWith(flags: string): Promise<string[]> {
  const { constraints, topics, policy, unmet = [] } = await planOf(flags);
  const [topic] = topics;
  const peak = (topic.bytesPerSecond * topic.peakFactor) / topic.partitions;
  const ofBusiest = peak * Math.ceil(topic.partitions / (topic.consumers ?? topic.partitions));
  const limit = policy.targetUtilization * (1 + 1e-9);
  return [
    ...unmet,
    ...constraints.flatMap(({ name, holds }: { name: string; holds: boolean }) => (holds ? [] : [name])),
    ...(((ofBusiest / topic.recordBytes) * topic.consumerMsPerRecord) / 1000 > limit ? ['consumers'] : []),
    ...((peak * topic.diskRatio) / policy.partitionBytesPerSecond > limit ? ['partition-throughput'] : []),
  ];
}

/** Adds flags to a command, and replaces those that it has. */
function edited(flags: string, changes: string): string {
  const all = `${flags} ${changes}`.trim().split(/ +(?=--)/);
  return [...new Map(all.map((flag) => [flag.split(' ')[0], flag])).values()].join(' ');
}

/** Returns the changes of flags that the summary offers. Each must be enough. */
function adviceIn(summary: string): string[] {
  const plain = (text: string): string => flat(text).replace(/(?<=\d),(?=\d)/g, '');
  const top = plain(summary.split('\n\n')[0]!);
  const partitions = /^\d+ partition.*With (--partitions [^,]*), you need/.exec(top)?.[1] ?? '';
  const offers: readonly (readonly [RegExp, (...found: string[]) => string])[] = [
    [/enough[^:]*You need (?:\d+ partitions and )?(\d+)/g, (n) => `--brokers ${n}`],
    [/With the present \w+, you need (\d+)/g, (n) => `--brokers ${n}`],
    [
      /With (?:these partitions and )?(--(?:partitions|provider|instance|disk)[^,]*), you need (\d+)/g,
      (flags, n) => `${flags} --brokers ${n}`,
    ],
    [/With (--partitions [^,]*), the brokers sustain/g, (flags) => flags],
    [/with at least (.*?) of disk each/g, (size) => `--disk-size ${size.replaceAll(' ', '')}`],
    [/To keep the disks, use (--local-retention \w+)/g, (flags) => flags],
    [/To keep the disks, use .*?at most (\d+) ([hd])/g, (n, unit) => `--retention ${n}${unit}`],
  ];
  const found = offers.flatMap(([pattern, flagsOf]) =>
    [...top.matchAll(pattern)].map(([, ...groups]) => edited(partitions, flagsOf(...groups))),
  );
  if (found.length > 0) return [...new Set(found)];
  const [, count, bytes] = /Use (\d+) partitions(?: and retention.bytes=(\d+))?/.exec(plain(summary)) ?? [];
  return [
    count === undefined ? '' : `--partitions ${count}${bytes === undefined ? '' : ` --retention-bytes ${bytes}`}`,
  ];
}

/** Cases that few random runs reach: a given throughput, a name that EC2 shares with MSK, and too few survivors. */
const EXAMPLES = [
  '--ingress 80MB/s --brokers 6 --tolerate zone --instance m7g.4xlarge --disk-size 2TB --disk-throughput 100MB/s',
  '--ingress 105MB/s --peak 4x --consumer-groups 3 --brokers 6 --instance m6i.4xlarge --disk-size 4x1TB',
  '--messages-per-second 20 --consumer-ms-per-record 180 --partitions 13 --brokers 3 --tolerate 2',
];

test('a plan that follows any advice meets every constraint, and a headline names those that are not met', async () => {
  const property = fc.asyncProperty(anyFlags, async (flags) => {
    const summary = await capacity(flags);
    for (const advice of adviceIn(summary)) {
      // Without --brokers, the count is a result, and the planner also chooses the machines.
      const changes = flags.includes('--brokers') ? advice : advice.replace(/--brokers \d+/, '');
      expect(await unmetWith(edited(flags, changes)), `after ${changes}`).toEqual([]);
    }
    const named = /^[^:]*(?:enough[^:]*Bottleneck|Not met): ([^.]*)/.exec(flat(summary))?.[1] ?? '';
    expect(named.split(/, (?:then )?/)).toEqual(expect.arrayContaining(await unmetWith(flags)));
  });
  await fc.assert(property, { seed: 81, numRuns: 30, examples: EXAMPLES.map((flags): [string] => [flags]) });
});
