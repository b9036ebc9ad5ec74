/** Random flags of `mqlab capacity` for property tests. */
import fc from 'fast-check';

const oneOf = (...flags: string[]): fc.Arbitrary<string> => fc.constantFrom(...flags);
const within = (min: number, max: number, flag: (value: number) => string): fc.Arbitrary<string> =>
  fc.integer({ min, max }).map(flag);

export const anyFlags: fc.Arbitrary<string> = fc
  .tuple(
    fc.oneof(
      within(1, 150, (n) => `--ingress ${n}MB/s`),
      within(20, 2000, (n) => `--messages-per-second ${n} --consumer-ms-per-record 180`),
      within(1, 40, (n) => `--ingress ${n}MB/s --consumer-ms-per-record 2 --compression lz4`),
    ),
    oneOf('', '--peak 2x', '--peak 4x --consumer-groups 3'),
    oneOf('', '--retention 6h', '--retention 14d'),
    fc.oneof(
      oneOf('', '--partitions 4 --retention-bytes 900GB'),
      within(1, 12, (n) => `--partitions ${n}`),
      within(13, 100, (n) => `--partitions ${n}`),
    ),
    oneOf('', '', '--brokers 3', '--brokers 6'),
    oneOf('', '', '--zones 3 --tolerate zone', '--tolerate 2'),
    oneOf(
      '',
      '--provider gcp',
      '--provider msk-express',
      '--instance m7g.large --disk-size 500GB',
      '--instance m7g.4xlarge --disk-size 2TB --disk-throughput 100MB/s',
      '--instance m6i.4xlarge --disk-size 4x1TB',
      '--instance i3en.xlarge',
      '--cores 2000m --disk-size 1TB',
      '--cores 32 --network 25G --disk-size 11x2TB',
    ),
  )
  .map((flags) => flags.filter(Boolean).join(' '));
