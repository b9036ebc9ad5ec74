import { expect, test } from 'vitest';
import { type Edit, withGrader } from './attempt.ts';
import { gradeCountingStarts } from './count-starts.ts';

const NARROW = { seed: 1, runs: 1, breadth: 0.25 };
const NO_OFFER: Edit = ['reloads: event.id === 1 || undefined', ''];
const atLoad = (code: string): Edit => ['class Broker {', `${code}\nclass Broker {`];

test('a program that reloads gets the same grade from less than half the processes', async () => {
  const restarted = await gradeCountingStarts({ stage: 3, edits: [NO_OFFER] }, NARROW);
  const reloaded = await gradeCountingStarts({ stage: 3 }, NARROW);
  expect(restarted.grade.failure).toBeNull();
  expect(reloaded.grade).toEqual(restarted.grade);
  expect(reloaded.starts).toBeLessThan(restarted.starts / 2);
});

test('one plan at a time gives the same grade as several at once', async () => {
  const grade = (isSerial: boolean) => withGrader({ stage: 8, isSerial }, (grader) => grader.grade(8, NARROW));
  const parallel = await grade(false);
  expect(parallel.failure).toBeNull();
  expect(await grade(true)).toEqual(parallel);
});

test('a crash in the middle of an event reloads too, even if the program catches every exception', async () => {
  const edit: Edit = ["disk.fsync('log');", "disk.fsync('log'); try { disk.list(); } catch {}"];
  const { grade, starts } = await gradeCountingStarts({ stage: 3, edits: [edit] });
  expect(grade.failure).toBeNull();
  expect(starts).toBeLessThan(grade.crashes / 8);
});

test('a reload discards global variables and the state of imported modules', async () => {
  const code = `if (globalThis.seen || require('./entries.cjs').seen || require.main !== module) process.exit(1);
    globalThis.seen = require('./entries.cjs').seen = true;`;
  const { grade, starts } = await gradeCountingStarts({ stage: 3, edits: [atLoad(code)] });
  expect(grade.failure).toBeNull();
  expect(starts).toBeLessThan(grade.crashes);
});

test('a correct program that cannot be loaded twice passes in new processes', async () => {
  const code = "Object.defineProperty(Array.prototype, 'last', { value() {} });";
  const { grade, starts } = await gradeCountingStarts({ stage: 2, edits: [atLoad(code)] });
  expect(grade.failure).toBeNull();
  expect(starts).toBeGreaterThan(grade.crashes);
});

test('a program whose only storage is memory that survives a reload loses records', async () => {
  const code = `process.kept ??= '';
    disk.append = (_, data) => { process.kept += data; };
    disk.read = () => Buffer.from(process.kept);`;
  const { grade } = await gradeCountingStarts({ stage: 2, edits: [atLoad(code)] });
  expect(grade.failure?.kind).toBe('lost');
});
