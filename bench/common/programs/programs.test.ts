import { Lister } from '@mqlab/core/ports/real/listing.ts';
import { LSOF, NETSTAT } from '@mqlab/core/ports/real/socket-table.ts';
import { describe, expect, test } from 'vitest';
import { howToInstall } from './install-advice.ts';
import { familyIn, POWERSHELL, PS, WMIC } from './process-table.ts';
import { caseInsensitive, findProgram, spawnProgramSync } from './start.ts';

test('a missing program is not found, and its start fails with ENOENT', () => {
  expect(findProgram('mqlab-no-such-program')).toBeUndefined();
  expect(spawnProgramSync('mqlab-no-such-program', []).error).toMatchObject({ code: 'ENOENT' });
  expect(spawnProgramSync(process.execPath, ['-v'])).toMatchObject({ status: 0, error: undefined });
});

test('on Windows, a variable replaces an inherited one whose name differs in case', () => {
  const env = { DATABASE_URL: 'real', Path: 'a', database_url: 'proxy' };
  expect(caseInsensitive(env)).toEqual({ Path: 'a', database_url: 'proxy' });
});

test.each([
  ['rabbitmq', 'apt-get', 'apt-get install rabbitmq-server'],
  ['rabbitmq', 'brew', 'brew install rabbitmq'],
  ['jdk', 'winget', 'winget install EclipseAdoptium.Temurin.21.JDK'],
  ['maven', 'winget', 'https://maven.apache.org/install.html'],
  ['python', 'pacman', 'https://www.python.org/downloads'],
] as const)('the advice for %s on a machine with %s is %s', (software, manager, advice) => {
  expect(howToInstall(software, (program) => program === manager)).toBe(advice);
});

describe('the table of sockets', () => {
  test("is read from netstat in any of Windows's languages, without attempts and closed connections", () => {
    const text = `Aktive Verbindungen
  Proto  Lokale Adresse         Remoteadresse          Status           PID
  TCP    0.0.0.0:8080           0.0.0.0:0              ABHÖREN          12
  TCP    127.0.0.1:50001        127.0.0.1:5432         HERGESTELLT      12
  TCP    127.0.0.1:50002        127.0.0.1:4317         SYN_GESENDET     12
  TCP    127.0.0.1:50003        127.0.0.1:5432         WARTEND          0
  TCP    [fe80::1%7]:50004      [fe80::2%7]:6379       ESTABLISHED      13
  UDP    0.0.0.0:123            *:*                                     14`;
    expect(NETSTAT.parse(text)).toEqual([
      { pid: 12, local: '0.0.0.0:8080' },
      { pid: 12, local: '127.0.0.1:50001', remote: '127.0.0.1:5432' },
      { pid: 13, local: '[fe80::1]:50004', remote: '[fe80::2]:6379' },
    ]);
  });

  test('is read from lsof', () => {
    expect(LSOF.parse('p12\nf20\nn*:8080\np13\nf5\nn[::ffff:127.0.0.1]:50001->[::ffff:127.0.0.1]:5432\n')).toEqual([
      { pid: 12, local: '*:8080' },
      { pid: 13, local: '127.0.0.1:50001', remote: '127.0.0.1:5432' },
    ]);
  });
});

describe('the family of a process', () => {
  test.each([
    ['wmic', WMIC, (at: number) => `2027010410000${at}.000000+480`],
    ['PowerShell', POWERSHELL, (at: number) => `63934665600${at}000000`],
  ])('in the table of %s lacks the child of an earlier process with the same pid', (_, listing, time) => {
    const rows = [`${time(2)} 1 10`, `${time(3)} 10 11`, `${time(4)} 11 12`, `${time(1)} 10 13`, `${time(5)} 13 14`];
    expect(familyIn(listing.parse(['CreationDate ParentProcessId ProcessId', ...rows].join('\n')), 10)).toEqual([
      10, 11, 12,
    ]);
  });

  test('in the table of ps has the orphans of its group, and children in other groups', () => {
    expect(familyIn(PS.parse(' 10 9 10\n 11 1 10\n 12 11 12\n 13 9 9\n'), 10)).toEqual([10, 11, 12]);
  });
});

test('a listing uses the first tool that prints a row, also in UTF-16', async () => {
  const printing = (code: string) => ({ ...PS, command: [process.execPath, '-e', code] as const });
  const listings = [
    { ...PS, command: ['mqlab-no-such-program'] as const },
    printing('console.log("Invalid query")'),
    printing(String.raw`process.stdout.write("\ufeff1 2 3\r\n", "utf16le")`),
  ];
  const rows = [{ pid: 1, parent: 2, group: 3 }];
  expect([new Lister(listings).listSync(), await new Lister(listings).list()]).toEqual([rows, rows]);
});
