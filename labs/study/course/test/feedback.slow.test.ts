import { expect, test } from 'vitest';
import { feedbackOf, summaryOf } from '../feedback/feedback.ts';
import { hintFor } from '../hints/choice.ts';
import { planOfToken, tokenOf } from '../plans/token.ts';
import { type Edit, withGrader } from './attempt.ts';
import { WRONG_SOLUTIONS } from './wrong-solutions.ts';

function wrong(mistake: string, ...more: Edit[]) {
  const [stage, , , ...edits] = WRONG_SOLUTIONS.find(([, each]) => each === mistake)!;
  return { stage, edits: [...edits, ...more] };
}

test('a torn write shrinks to one record, shows the damaged file, and replays from its token', () =>
  withGrader(wrong('trusts JSON that parses'), async (grader) => {
    const shortest = (await grader.shrink((await grader.grade(3)).failure!))!;
    const summary = summaryOf(shortest, 'en');
    expect(summary.story).toEqual([
      'A producer sends m1 to n1.',
      'n1 appends 33 bytes (m1) to "log".',
      'n1 loses power, and restarts.',
      'A client sends fetch (offset 0, max 500) to n1.',
      'n1 replies to the fetch: records [?], start 0, end 1.',
    ]);
    const text = feedbackOf(shortest, 'en').join('\n');
    const damaged = /never produced: (".*?")/.exec(summary.message)![1];
    expect(text).toMatch(/3\. +\| +\[ POWER FAILURE \]/);
    expect(text).toMatch(new RegExp(`unflushed \\| \\w{8} \\[${damaged}\\]`));
    expect(summaryOf((await grader.run(planOfToken(summary.replay))).failure!, 'en')).toEqual(summary);
  }));

test('the story of a delayed truncation has the message, its delay and its effect, and replays from its token', () =>
  withGrader(wrong('checks the epoch of requests, but not of responses'), async (grader) => {
    const shortest = (await grader.shrink((await grader.grade(9)).failure!))!;
    const summary = summaryOf(shortest, 'en');
    expect(summary.story.join('\n')).toMatch(
      /delayed[^\n]*"diverged".*acknowledges m1.*only now receives what n2 sent in epoch 2[^\n]*"diverged".*truncates/s,
    );
    expect(hintFor(9, shortest)).toBe('fence');
    expect(summaryOf((await grader.run(planOfToken(summary.replay))).failure!, 'en')).toEqual(summary);
  }));

test('the story of a missing truncation has the message in which the logs were compared', () =>
  withGrader(wrong('ignores an epoch that the leader lacks'), async (grader) => {
    const { story } = summaryOf((await grader.shrink((await grader.grade(9)).failure!))!, 'en');
    expect(story.join('\n')).toMatch(/Epoch (\d): [^\n]*\n.*"pull","epoch":\1,"offset":[1-9],"lastEpoch":[1-9]/s);
  }));

test('a follower that cannot truncate an earlier segment is shown in its loop, with the hint on truncation', () =>
  withGrader(
    { stage: 9, edits: [['truncate(offset) {', 'truncate(offset) { offset = Math.max(offset, this.bases.at(-1));']] },
    async (grader) => {
      const shortest = (await grader.shrink((await grader.grade(9)).failure!, 30))!;
      expect(summaryOf(shortest, 'en').story.join('\n')).toMatch(/and \d+ more times: {"type":"diverged"/);
      expect(hintFor(9, shortest)).toBe('truncate');
    },
  ));

test("the story of an early acknowledgement has each follower's last message", () =>
  withGrader(wrong('does not fsync on followers'), async (grader) => {
    const { story } = summaryOf((await grader.grade(8)).failure!, 'en');
    for (const node of ['n2', 'n3']) expect(story).toContain(`n1 receives from ${node}: {"type":"pull","offset":1}`);
  }));

test('an exceeded limit shows totals, and neither steps nor a diagram', () =>
  withGrader({ stage: 3 }, async (grader) => {
    const blocks = feedbackOf((await grader.grade(4)).failure!, 'en');
    expect(blocks).toEqual([expect.stringContaining('300 (limit 75)'), expect.stringMatching(/Fsyncs of "log": 30\d/)]);
  }));

test('three nodes that stall at random and print in pieces have the same history as fast ones', async () => {
  const stall: Edit = [
    'at += writeSync(1, bytes, at);',
    `if (Math.random() < 0.02) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 15);
     at += writeSync(1, bytes, at, Math.ceil(Math.random() * (bytes.length - at)));`,
  ];
  const failureOf = (...more: Edit[]) =>
    withGrader(
      { ...wrong('ignores an epoch that the leader lacks', ...more), isSerial: false },
      async (grader) => (await grader.grade(9)).failure,
    );
  const fast = await failureOf();
  expect(fast!.timeline.length).toBeGreaterThan(100);
  expect(await failureOf(stall)).toEqual(fast);
});

test('a failure that depends on a real file is reported as not repeatable', () =>
  withGrader(wrong('uses a real file'), async (grader) => {
    expect(await grader.shrink((await grader.grade(2)).failure!)).toBeNull();
  }));

test.each([
  ['loops forever', 'for (;;);', 'hang', 'did not finish the'],
  ['floods stderr', "for (;;) try { fs.writeSync(2, 'x'.repeat(999)) } catch {}", 'hang', 'endless loop'],
  ['exits', 'process.exit(0)', 'exit', 'exited (code 0) before it had handled the "produce" event'],
  ['throws', "throw new Error('boom\\x1b[2J')", 'exit', 'Error: boom'],
  ['prints text', "print('got \\x1b[31mit')", 'not-protocol', 'own messages to stderr. The line was: got \\'],
  ['prints JSON that is not a command', "print('null')", 'not-protocol', 'The line was: null'],
  ['prints commands forever', "for (;;) disk.fsync('log');", 'flood', '{"type":"fsync","file":"log"}'],
  ['prints one endless line', "for (;;) try { fs.writeSync(1, 'x'.repeat(65536)) } catch {}", 'flood', 'xxx...'],
  ['reads forever', "disk.truncate('a', 1e6); for (;;) disk.read('a');", 'flood', '"type":"read"'],
  [
    'multiplies its timers',
    'const f = () => { for (let n = 0; n < 99; n++) after(0, f); }; f()',
    'event-flood',
    'timers',
  ],
  ['invents a command', `print('{"type":"constructor"}')`, 'unknown-command', 'one of done, reply'],
  ['names a file outside its disk', "disk.append('../log', 'x')", 'bad-field', '"file" is missing or invalid'],
  ['appends text without base64', `print('{"type":"append","file":"a","data":"a b!"}')`, 'bad-field', 'base64'],
  ['replies with a string as the offset', "reply(request, { offset: '0' })", 'bad-field', 'It must be an integer'],
  ['sends to an unknown node', "send('n7', 1)", 'bad-field', 'the name of a node'],
  ['replies twice', 'reply(request, { offset: 0 })', 'wrong-reply', 'already has a reply'],
  ['ends another event', `print('{"type":"done","id":1}')`, 'wrong-done', 'for event 1 during event 2'],
  ['fills the disk', "disk.truncate('a', 2 ** 50)", 'disk-error', 'the disk is full'],
  ['returns its reply', 'return { offset: 0 }', 'no-reply', '"produce" request got no reply'],
])('a program that %s gets a message that names the cause', (_, code, kind, message) => {
  const edits: Edit[] = [
    [
      'const { reply,',
      "const fs = require('node:fs'); const print = (line) => fs.writeSync(1, line + '\\n');\nconst { after, disk, send, reply,",
    ],
    ['const offset =', `${code};\nconst offset =`],
  ];
  return withGrader({ stage: 1, edits, timeoutMs: kind === 'hang' ? 500 : undefined }, async (grader) => {
    const { failure } = await grader.grade(1);
    expect(failure?.kind).toBe(kind);
    const text = feedbackOf(failure!, 'en').join('\n');
    expect(text.replace(/\s+/g, ' ')).toContain(message);
    expect(text).not.toContain('\x1b');
    expect(text.length).toBeLessThan(5000);
  });
});

test.each([
  ['mq1.abc', 'does not start with course1.'],
  ['course1.abc', 'truncated or corrupt'],
  [tokenOf({ stage: 3, seed: 1, steps: [{ do: 'fill', rounds: 1e9 }] }), 'no plan that this release can run'],
])('the replay token %s is rejected', (token, reason) => {
  expect(() => planOfToken(token)).toThrow(reason);
});
