// Invalid command lines exit with code 2, print nothing on stdout, and name the error and the allowed values.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { mqlab } from './mqlab.ts';

const directory = mkdtempSync(join(tmpdir(), 'mqlab-bad-input-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function file(name: string, text: string): string {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
}

const properties = file('server.properties', 'num.partitions=3\nlog.retention.hour=1\nnum.io.threads=many\n');
const broken = file('broken.ndjson', '{"airport":"SFO","n":1}\n{"airport":"JFK","n":2}\n{"airport":\n');
const fine = file('fine.ndjson', '{"airport":"SFO","n":1}\n{"airport":"JFK","n":2}\n');
const unreachable = '127.0.0.1:1';

// All invalid settings are reported together, so one run covers them.
const settings = [
  'ssl.no.such.setting=1',
  'log.retention.hour=1',
  'compression.type=fast',
  'num.partitions=0',
  'log.segment.bytes=1g',
  'unclean.leader.election.enable=maybe',
];

// The labs take a second to load, so there are few cases here. Other input file rules are tested next to their code.
const cases: readonly [what: string, args: readonly string[], says: readonly (string | RegExp)[]][] = [
  [
    'unknown settings, and values that are not allowed',
    ['broker', ...settings.flatMap((each) => ['--set', each])],
    [
      'ssl.no.such.setting',
      /log\.retention\.hour.*log\.retention\.hours/,
      /fast.*compression\.type.*uncompressed, zstd, lz4, snappy, gzip, producer/,
      /0.*num\.partitions.*at least 1/,
      /1g.*log\.segment\.bytes.*integer/,
      /maybe.*unclean\.leader\.election\.enable.*true/,
    ],
  ],
  ['an invalid listener', ['broker', '--set', 'listeners=9092'], ['listeners', 'NAME://HOST:PORT']],
  ['TLS without a certificate', ['broker', '--set', 'listeners=SSL://127.0.0.1:0'], ['SSL', 'ssl.keystore.location']],
  ['a flag without a value', ['broker', '--set', 'listeners'], ['listeners', 'KEY=VALUE']],
  ['a missing config file', ['broker', '--config', join(directory, 'absent')], ['absent']],
  ['two bad lines in a config file', ['broker', '--config', properties], ['log.retention.hour', 'num.io.threads']],
  ['an unknown command', ['brokre'], ['brokre']],
  ['an unknown flag', ['topics', '--lsit'], ['--lsit']],
  [
    'an invalid count',
    ['topics', '--create', '--topic', 't', '--partitions', 'x', '--bootstrap-server', unreachable],
    ['--partitions', 'expected an integer'],
  ],
  [
    'an invalid address',
    ['produce', '--topic', 't', '--bootstrap-server', 'nonsense'],
    ['--bootstrap-server', 'HOST:PORT'],
  ],
  ['an unknown lab', ['lab', 'run', 'no-such-lab'], ['no-such-lab', 'dedup', 'ordering']],
  ['an unknown target', ['lab', 'run', 'dedup', '--target', 'mars'], ['--target', 'sim, local']],
  [
    'an input file that does not parse',
    ['lab', 'run', 'dedup', '--input', broken, '--key', 'airport'],
    ['broken.ndjson', /:3|line 3/],
  ],
  ['a field that is not in the input', ['lab', 'run', 'dedup', '--input', fine, '--key', 'port'], ['port', 'airport']],
];

test.concurrent.for(cases)('exits with code 2 and a clear message: %s', async ([, args, says]) => {
  const { code, stdout, stderr } = await mqlab(args);
  for (const each of says) expect(stderr).toMatch(each);
  expect(stderr).not.toMatch(/\n\s+at /); // no stack
  expect([code, stdout]).toEqual([2, '']);
});
