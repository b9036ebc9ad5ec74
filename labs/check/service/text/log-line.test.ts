import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { isErrorLine, shortLogLine } from './log-line.ts';

const caller = 'example/internal/'.repeat(100);

test.for([
  [JSON.stringify({ level: 'WARN', caller, message: 'duplicate "key"', trace: caller }), 'WARN duplicate "key"'],
  [`{"level":"WARN","caller":"${caller}","message":'not "JSON"'}`, 'WARN not "JSON"'],
  [`time=1 level=error caller=${caller} msg="insert failed" err=EOF`, 'error insert failed: EOF'],
])('a long structured log line is reduced to its message (%#)', ([line, short]) => {
  expect(shortLogLine(line!, 240)).toBe(short);
});

test('a long plain log line keeps its end', () => {
  const short = shortLogLine(`12:00 ${caller} - insert failed`, 240);
  expect(short).toMatch(/^12:00 .*….* - insert failed$/);
  expect(short).toHaveLength(240);
});

test.for([
  ['ERROR order-1 Unknown Topic', true],
  ['{"level":50,"msg":"order-1"}', true],
  ['KeyError: order-1', true],
  ['INFO order-1 status=ERROR', false],
  ['order-1 done, error=nil', false],
  ['{"level":"info","error":null}', false],
] as const)('"%s" is an error line: %s', ([line, expected]) => {
  expect(isErrorLine(line)).toBe(expected);
});

/** The output of each library for the same failed insert. */
const SAMPLES: Record<string, string> = JSON.parse(
  readFileSync(new URL('../test/log-lines.json', import.meta.url), 'utf8'),
);
const shown = (line: string) => shortLogLine(shortLogLine(line, 1000), 240);

test.for(Object.entries(SAMPLES))('a long line of %s keeps its level, message, root cause and id', ([, line]) => {
  expect(isErrorLine(line)).toBe(true);
  expect(shown(line.padEnd(1001))).toMatch(/^error insert failed.*: connection refused.*=order-7/i);
});

test('the root cause survives a long message, a deep stack trace and a line that was cut off', () => {
  const frames = '\tat a.B.c(B.java:1)\n'.repeat(100);
  const trace = `a.ListenerException: failed\n${frames}Caused by: a.SQLException: deadlock\n${frames}`;
  const line = JSON.stringify({ message: 'record '.repeat(80), level: 'ERROR', stack_trace: trace });
  for (const each of [line, line.slice(0, -50)]) expect(shown(each)).toMatch(/^ERROR a.SQLException: deadlock: record/);
});

test('a reduced line omits credentials, and does not take its level from a payload', () => {
  const line = JSON.stringify({ alert: { level: 'error' }, level: 'info', msg: 'saved', apiKey: 'k', caller });
  expect([shown(line), isErrorLine(line)]).toEqual(['info saved', false]);
});
