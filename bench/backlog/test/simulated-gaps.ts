/** Simulates a group with one partition in trouble, and damages its readings as the lag tools do. */
import fc from 'fast-check';
import { expect } from 'vitest';
import type { Forecast } from '../forecast.ts';
import { answerJson } from '../output/json.ts';
import { backlogReport } from '../output/report.ts';
import { answerText } from '../output/terminal.ts';
import { en } from '../output/words.en.ts';
import { zh } from '../output/words.zh.ts';
import { simulate } from './simulated-readings.ts';
import type { Format, PartitionReading, Reading } from './tool-formats.ts';

const TROUBLES = ['none', 'slow', 'hung', 'leak', 'expires'] as const;
const DAMAGES = [
  'none',
  'no-commit',
  'dropped',
  'vanishes',
  'appears',
  'members-leave',
  'other-cluster',
  'error',
] as const;

export const cases = fc.record({
  trouble: fc.constantFrom(...TROUBLES),
  damage: fc.constantFrom(...DAMAGES),
  partitions: fc.integer({ min: 2, max: 4 }),
  /** The partition in trouble, modulo their number. */
  victim: fc.nat(11),
  readings: fc.integer({ min: 2, max: 8 }),
  interval: fc.constantFrom(120, 300, 600),
  rate: fc.integer({ min: 20, max: 400 }),
  /** Whether the healthy partitions still drain a backlog. */
  isBehind: fc.boolean(),
});
export type Case = typeof cases extends fc.Arbitrary<infer T> ? T : never;

const FIRST_OFFSET = 2_000_000;
const REASSURANCE =
  /no backlog|keeps up\.|(roup|billing|queues) catches up in|constant delay|needs no remedy|Leave the consumers|Nothing expires|No unread record expires|没有积压，|后追上|不用调整|不用处理|不会过期|固定延迟/;

const victimOf = ({ victim, partitions }: Case): number => victim % partitions;

/** The readings that a tool gives, the last of them at `endedAt`. */
export function readingsOf(each: Case, format: Format, endedAt: number): Reading[] {
  const { trouble, damage, partitions, interval, rate, isBehind } = each;
  const [victim, seconds] = [victimOf(each), interval * (each.readings - 1)];
  const speeds = { none: 1.5, slow: 0.6, hung: 0, leak: 0.97, expires: 0.5 };
  const { times, series } = simulate({
    seconds,
    interval,
    partitions,
    lag: isBehind || trouble === 'leak' ? rate * 6000 : 0,
    produced: () => rate,
    speed: (_, at) => rate * (at === victim ? speeds[trouble] : trouble === 'leak' && !isBehind ? 1e4 : 1.5),
    // RabbitMQ acknowledges each message.
    commitSeconds: format.isQueues ? 1 : 5,
    futureSeconds: 0,
  }).readings;
  return Array.from(times, (time, at): Reading => {
    const isLast = at === times.length - 1;
    const all = series.map(({ lags, ends }, partition): PartitionReading => {
      const end = FIRST_OFFSET + ends![at]!;
      // A queue that keeps up holds only the messages that are being processed.
      const lag = format.isQueues && lags[at]! <= rate ? Math.min(lags[at]!, (at + partition) % 4) : lags[at]!;
      const member = damage === 'members-leave' && isLast ? null : `worker-${partition}`;
      if (partition !== victim) return { partition, committed: end - lag, start: 0, end, member };
      const isDropped = damage === 'dropped' || damage === (isLast ? 'vanishes' : 'appears');
      const start = trouble === 'expires' ? end - 30 * rate : 0;
      return { partition, committed: damage === 'no-commit' ? null : end - lag, start, end, member, isDropped };
    });
    // Another cluster has a group of the same name, which has caught up.
    if (damage === 'other-cluster' && isLast)
      return { time: endedAt, cluster: 'staging', partitions: all.map((one) => ({ ...one, committed: one.end })) };
    return { time: endedAt - seconds + time, cluster: 'prod', partitions: all };
  });
}

/** Whether this format can show the damage at all. */
export function isVisible(each: Case, { shows, isQueues }: Format): boolean {
  switch (each.damage) {
    case 'no-commit':
      return shows.includes('commits');
    case 'dropped':
      return (
        !isQueues && (victimOf(each) < each.partitions - 1 || (shows.includes('totals') && each.trouble !== 'none'))
      );
    case 'appears':
      return each.trouble !== 'none';
    case 'members-leave':
      return shows.includes('members') && (each.trouble !== 'none' || each.isBehind);
    case 'other-cluster':
      return shows.includes('cluster');
    default:
      return true;
  }
}

/** The terminal, the report and the JSON, in both languages. */
function outputsOf(forecast: Forecast): { readonly language: string; readonly text: string }[] {
  return [en, zh].flatMap((words) => {
    const view = { forecast, words, connection: {} };
    const [report] = backlogReport(view, null).values().toArray().slice(-1);
    const texts = [answerText(view, true), report!.replaceAll('\\', ''), JSON.stringify(answerJson(view, null))];
    return texts.map((text) => ({ language: words.language, text: text.replace(/\s+/g, ' ') }));
  });
}

/** @param evidence What the answer quotes for the damage `error`. */
export async function expectHonest(
  each: Case,
  format: Format,
  answer: Promise<Forecast>,
  evidence: RegExp,
): Promise<void> {
  const { trouble, damage, isBehind } = each;
  if (damage === 'other-cluster') return expect(answer).rejects.toThrow(/cluster is "prod", "staging"/);
  const forecast = await answer;
  const { status } = forecast;
  if (damage === 'none' && trouble === 'none') {
    expect(status).toBe(isBehind ? 'draining' : 'caught-up');
    expect(answerJson({ forecast, words: en, connection: {} }, null)).toMatchObject({ leftOut: [] });
    for (const { language, text } of outputsOf(forecast)) if (language === 'en') expect(text).toMatch(REASSURANCE);
    return;
  }
  expect(['never', 'stuck', 'no-members', 'unknown']).toContain(status);
  const name = new RegExp(`orders- ?${victimOf(each)}|TOTAL-LAG|total_lag|partition_count`);
  const named =
    {
      'members-leave': format.isQueues ? /no consumers|没有消费者/ : /no members|没有成员/,
      error: evidence,
      none: /./,
    }[damage as string] ?? name;
  const hidesNothing = damage === 'none' || damage === 'members-leave';
  for (const { text } of outputsOf(forecast)) {
    expect(text).toMatch(named);
    expect(text).not.toMatch(/NaN|undefined|Infinity/);
    if (!hidesNothing) expect(text).not.toMatch(REASSURANCE);
    else if (trouble === 'expires' && format.shows.includes('starts'))
      expect(text).not.toMatch(/Nothing expires|不会过期/);
  }
}
