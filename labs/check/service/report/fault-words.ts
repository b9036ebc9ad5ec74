/** Faults in plain words: a kind by its title, and a point by its request. */

import { groupBy } from '@mqlab/core/support/lists.ts';
import { definitionOf } from '../faults/list.ts';
import { channelOf } from '../plan/fault.ts';
import type { ServiceResult } from '../result.ts';
import { counted } from '../text/words.ts';

const KINDS_SHOWN_MAX = 3;
const FAULT_NAME = /\b([a-z-]+)@[^\s,]*\w/g;

type Points = ServiceResult['points'];

export function kindOf(fault: string): string {
  return fault.split('@')[0]!;
}

function titleOf(kind: string): string {
  return definitionOf(kind)?.title ?? kind;
}

/** Such as `a backlog, a lost response and 3 other kinds`. */
export function kindsText(faults: readonly string[]): string {
  const all = [...new Set(faults.map(kindOf))].map(titleOf);
  const shown = all.length > KINDS_SHOWN_MAX ? all.slice(0, KINDS_SHOWN_MAX - 1) : all.slice(0, -1);
  const last = all.length > KINDS_SHOWN_MAX ? counted(all.length - shown.length, 'other kind') : all.at(-1)!;
  return shown.length === 0 ? last : `${shown.join(', ')} and ${last}`;
}

/** One row for each kind: the number of its faults, its name in `--faults`, and its title. */
export function kindRows(faults: readonly string[]): string[][] {
  return [...groupBy(faults, kindOf)].map(([kind, { length }]) => [String(length), kind, titleOf(kind)]);
}

/** Such as `"COMMIT" to DATABASE_URL (deadlock)` for `server-error@DATABASE_URL#1+2/deadlock`. */
export function placeOf(fault: string, points: Points): string {
  const place = fault.slice(kindOf(fault).length + 1);
  const [, point, position, variant] = /^(.*?#([^/]*))(?:\/(.*))?$/.exec(place) ?? [];
  if (point === undefined) return place;
  const [channel, request] = [channelOf(point), points[point]];
  const remarks = [request === undefined && position !== '1' && positionText(position!), variant].filter(Boolean);
  return `${request === undefined ? '' : `"${request}" to `}${channel}${remarks.length > 0 ? ` (${remarks.join(', ')})` : ''}`;
}

function positionText(position: string): string {
  const [withId, after] = position.split('+');
  if (after === undefined) return /^\d/.test(position) ? `request ${position}` : `the next ${position}`;
  return `request ${after} after ${withId === '0' ? 'the delivery' : `request ${withId} with the id`}`;
}

/** Replaces each `KIND@POINT` in a sentence. */
export function withPlainFaults(text: string, points: Points): string {
  return text.replace(FAULT_NAME, (fault, kind) => {
    if (definitionOf(kind) === undefined) return fault;
    return `${titleOf(kind)} ${fault.includes('#') ? `at ${placeOf(fault, points)}` : `(${placeOf(fault, points)})`}`;
  });
}

/** Whether `--faults` has left out most kinds. */
export function isNarrowed({ runs, excludedKinds = [] }: ServiceResult): boolean {
  return new Set(runs.map(({ kind }) => kind)).size < excludedKinds.length;
}

/** Splits what is out of reach and no gap: the faults that were not tried, and what no fault could show. */
export function outOfReachOf(result: ServiceResult): Record<'faults' | 'blindSpots', string[]> {
  const { outOfReach, gaps, leftOut = [], excludedKinds = [], runs, points } = result;
  const listed = new Set(leftOut.map(kindOf));
  for (const { kind } of runs) listed.delete(kind);
  const [faults, blindSpots]: [string[], string[]] = [[], []];
  for (const line of outOfReach.filter((each) => !gaps.includes(each))) {
    const head = line.split(': ')[0]!;
    const names = head.split(', ');
    if (names.some((name) => definitionOf(kindOf(name)) === undefined)) blindSpots.push(line);
    // The faults that were left out have a list of their own.
    else if (!names.every((name) => listed.has(name))) {
      const titles = names.map((name) => (name.includes('@') ? name : `${titleOf(name)} (${name})`));
      // The user has asked for this kind, and must learn that it did not apply.
      const isAsked =
        isNarrowed(result) &&
        names.some((name) => !excludedKinds.includes(name) && runs.every(({ kind }) => kind !== kindOf(name)));
      (isAsked ? blindSpots : faults).push(withPlainFaults(titles.join(', '), points) + line.slice(head.length));
    }
  }
  return { faults, blindSpots };
}

export function leftOutHeading({ shard, leftOut = [] }: ServiceResult): string {
  return `${shard === undefined ? 'Left out by the quick profile' : 'Left to the other shards'}: ${counted(leftOut.length, 'fault')}`;
}
