import { expect, test } from 'vitest';
import type { Service } from '../rig/setup.ts';
import { stubNamesOf } from '../rig/stub-names.ts';
import { placeOf } from './fault-words.ts';
import { summaryLines } from './summary.ts';
import { resultWith } from './test/results.ts';
import { inUserWords } from './user-words.ts';

const NAMES = { downstream: 'API', http: 'API' };

test.for([
  ['It sent "POST /x downstream" to downstream.', 'It sent "POST /x downstream" to API.'],
  ['Add --expect http=exactly-once.', 'Add --expect API=exactly-once.'],
  ['during a lost response (billing/downstream)', 'during a lost response (billing/API)'],
  ['It stalled after hang@billing/downstream#1.', 'It stalled after a call that hangs at "POST /x" to billing/API.'],
  ['{http}, --effects-http, net/http, http://a, topic downstream, downstream-0, downstream.id, join@example.com'],
])('the sentence %s gets the names of the user, and the log stays as it is', ([given = '', wanted = given]) => {
  const shown = inUserWords(
    {
      ...resultWith('fail', given),
      service: '',
      effects: [],
      unjudged: [],
      points: { 'billing/downstream#1': 'POST /x' },
    },
    NAMES,
  );
  expect(shown.violations).toMatchObject([{ cause: wanted, log: [given] }]);
  expect(shown.accepted).toMatchObject([{ reason: given }]);
});

test.for([
  [{ API: '{http}/v1' }, NAMES],
  [{ API: '{http.host}', PORT: '{http.port}' }, NAMES],
  [{ API: '{http}', OTHER: '{http}' }, { downstream: '{http}' }],
  [{}, {}],
])('with the variables %j, the stub is called %j', ([env, names]) => {
  expect(stubNamesOf([{ command: 'app', env } as Service], true)).toEqual(names);
});

test.for([
  ['server-error@DB#1+2/deadlock', '"COMMIT" to DB (deadlock)'],
  ['kill-after@DB#0+3', 'DB (request 3 after the delivery)'],
  ['kill-after@OffsetCommit#1', 'OffsetCommit'],
  ['join@traffic', 'traffic'],
])('%s is at %s', ([fault, place]) => {
  expect(placeOf(fault!, { 'DB#1+2': 'COMMIT' })).toBe(place);
});

test('a short pass keeps what limits it, and leaves out the faults that do not apply', () => {
  const outOfReach = ['CACHE: the service sent no request.', 'zombie, join: It needs a group.'];
  const unjudged = ['a', 'b', 'c'].map((name) => ({
    name,
    status: 'set-aside' as const,
    reason: name,
    isGuess: false,
  }));
  const result = { ...resultWith('pass', 'x'), outOfReach, unjudged, discovered: ['BROKERS was replaced.'] };
  const short = summaryLines(result, '').join('\n');
  expect(short).toMatch(/Warning poison.*Set aside +a, b, c: .*Not tried +CACHE: .*BROKERS was replaced/s);
  expect(short).not.toContain('zombie');
  expect(summaryLines(result, '', true).join()).toContain('a paused instance that resumes (zombie)');
});

test("a table of the user that has the stub's fixed name keeps it", () => {
  const result = { ...resultWith('fail', 'downstream'), service: 'billing' };
  expect(inUserWords(result, NAMES).effects).toEqual(result.effects);
});
