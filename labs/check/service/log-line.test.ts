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
