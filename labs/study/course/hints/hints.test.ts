import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadStageText } from '@mqlab/reports/study/course.ts';
import { expect, onTestFinished, test } from 'vitest';
import { LANGS } from '../../exercises/text.ts';
import type { Failure } from '../grade/run.ts';
import { type Course, openCourse, STAGES, saveCourse } from '../workspace.ts';
import { HINTS, hintFor } from './choice.ts';
import { nextHints, noteResult } from './progress.ts';

const records = ['m1'];
const disk = [{ name: 'log', bytes: Buffer.alloc(5), writtenBytes: 9, flushedBytes: 0 }];
const EVENTS: Record<string, object> = {
  produce: { records },
  retry: { kind: 'produce', records, isRetry: true },
  append: { file: 'log', records },
  roll: { kind: 'append', file: 'next', records: ['m2'] },
  fsync: { file: 'log' },
  truncate: { file: 'log', bytes: 0 },
  ack: { kind: 'acknowledge', records, reply: { offset: 0 } },
  fetch: { kind: 'call', records, request: { type: 'fetch' }, reply: {} },
  kill: { disk },
  power: { disk },
  role: { leader: 'n1', followers: ['n2'] },
  message: { hasEffect: true },
  late: { kind: 'message', hasEffect: true, lateFrom: 1 },
};
const COMMITTED = 'role produce append fsync message@n2 append@n2 fsync@n2 message ack';

function failureOf(kind: string, events: string): Failure {
  const timeline = events.split(' ').map((each) => {
    const [name, node = 'n1'] = each.split('@');
    return { kind: name, node, ...EVENTS[name!] };
  });
  return { kind, reason: { kind, records }, timeline } as unknown as Failure;
}

test.each(LANGS)('%s: the texts have exactly the hints that a failure can get, each with a unique name', (lang) => {
  expect(STAGES.map((stage) => loadStageText(stage, lang).hintNames)).toEqual(HINTS);
  expect(new Set(HINTS.flat()).size).toBe(HINTS.flat().length);
});

test.each([
  [2, 'lost', 'produce ack kill', 'append'],
  [2, 'lost', 'produce append ack truncate kill', 'no-rewrite'],
  [3, 'lost', 'produce append ack power', 'fsync'],
  [3, 'lost', 'produce append ack kill fetch power', 'fsync'],
  [3, 'lost', 'produce append kill fetch power', 'recovery-fsync'],
  [3, 'lost', 'power produce append fsync ack kill', 'torn-tail'],
  [3, 'corrupt', 'produce append power fetch', 'checksum'],
  [4, 'lost', 'produce append fetch power', 'flushed-offset'],
  [5, 'lost', 'produce append roll ack power', 'roll'],
  [6, 'lost', 'produce append retry ack power', 'retry-waits'],
  [6, 'duplicate', 'produce append ack retry ack', 'five-batches'],
  [6, 'duplicate', 'produce append ack kill retry ack', 'sequence-in-batch'],
  [6, 'duplicate', 'produce append ack roll kill retry ack', 'snapshot'],
  [7, 'wrong-committed', 'append power', 'group-log'],
  [8, 'premature', 'role produce append fsync message@n2 append@n2 ack', 'watermark'],
  [8, 'premature', 'role produce append fsync append@n2 kill@n2 ack', 'recovery-fsync'],
  [8, 'overwritten', `${COMMITTED} message@n2 append@n2 fetch@n2`, 'log-end'],
  [9, 'lost', `${COMMITTED} message@n2 truncate@n2`, 'truncate'],
  [9, 'lost', `${COMMITTED} role truncate@n2`, 'ask-first'],
  [9, 'lost', `${COMMITTED} late@n2 truncate@n2`, 'fence'],
  [9, 'overwritten', 'role produce append message truncate ack', 'waiting'],
  [9, 'overwritten', 'role produce append message truncate retry ack', 'rebuild'],
])('in stage %i, "%s" after "%s" gets the hint %s', (stage, kind, events, hint) => {
  expect(hintFor(stage, failureOf(kind, events))).toBe(hint);
});

const COURSE: Course = { directory: '', language: 'node', lang: 'en', stage: 3, passed: 2, hints: 1 };

test('hints start with the one for the last failure, and continue with those not yet shown', () => {
  const { hints } = loadStageText(3, 'en');
  let course: Course = { ...COURSE, failure: { stage: 3, hint: 'recovery-fsync' } };
  for (const expected of [[3], [3, 0, 1], [3, 0, 1, 2], [3, 0, 1, 2]]) {
    const { texts, count, after } = nextHints(course, 3, 'en');
    expect(texts.slice(0, count).map((text) => hints.indexOf(text))).toEqual(expected);
    course = after;
  }
});

test.each([
  { stage: 3, hint: 'unknown' },
  { stage: 2, hint: 'disk' },
])('the stored failure %j does not reorder the hints of stage 3', (failure) => {
  expect(nextHints({ ...COURSE, failure }, 3, 'en')).toMatchObject({ texts: loadStageText(3, 'en').hints, count: 2 });
});

test('a failure is remembered until its own stage passes', () => {
  const directory = mkdtempSync(join(tmpdir(), 'mqlab-hints-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  saveCourse({ ...COURSE, directory });
  noteResult(directory, 2, failureOf('outside-disk', 'kill'));
  noteResult(directory, 1, null);
  expect(openCourse(directory).failure).toEqual({ stage: 2, hint: 'disk' });
  noteResult(directory, 2, null);
  expect(openCourse(directory)).toEqual({ ...COURSE, directory });
});
