/** Checks the order of the readings against their log end offsets, which only grow. */
import { errorAt, listed, type Place, where } from './messages.ts';
import type { Candidate } from './overlaps.ts';
import type { Sheet } from './sheet.ts';

/** An exporter can report a stale offset for a few readings after a leader change. */
const DIP_READINGS_MAX = 10;

/** With written times, a rare step back is an event in the cluster and not an error. */
export function checkOrder(series: readonly Candidate[], places: readonly Place[], isTimed: boolean): void {
  const backward: (readonly [at: number, offsets: string])[] = [];
  for (let at = 1; at < places.length; at++) {
    const has = ({ lags, ends }: Candidate, row: number): boolean => lags[row]! >= 0 || (ends?.[row] ?? -1) >= 0;
    if (!isTimed && !series.some((each) => has(each, at) && has(each, at - 1)))
      throw errorAt(
        places[at]!,
        `this reading has no series in common with that at ${where(places[at - 1]!)}. Give the same partitions in each`,
      );
    let [produced, consumed] = [0, 0];
    for (const { ends, lags } of series) {
      if (ends === null) continue;
      produced += ends[at]! - ends[at - 1]! || 0;
      consumed += ends[at]! - lags[at]! - (ends[at - 1]! - lags[at - 1]!) || 0;
    }
    if (produced < 0) backward.push([at, 'log end']);
    else if (produced === 0 && consumed < 0 && !isTimed) backward.push([at, 'committed']);
  }
  if (backward.length === 0 || (isTimed && 2 * backward.length < places.length - 1)) return;
  const [at, offsets] = backward[0]!;
  throw errorAt(
    places[at]!,
    `the ${offsets} offsets are lower than at ${where(places[at - 1]!)}. ` +
      `${isTimed ? 'Check the times' : 'Give the readings in order, oldest first'}. ` +
      'If the offsets were reset or the topic was recreated, use only the readings since then',
  );
}

/** Erases a short dip, or else everything before the step back. */
export function eraseStepsBack(series: readonly Candidate[], sheet: Sheet): void {
  const names = new Set<string>();
  for (const { ends, lags, name } of series) {
    if (ends === null) continue;
    let highest = 0;
    for (let at = 0; at < ends.length; at++) {
      if (ends[at]! < highest) {
        names.add(name);
        const recovers = ends.subarray(at, at + DIP_READINGS_MAX).some((end) => end >= highest);
        if (!recovers && at >= ends.length - DIP_READINGS_MAX) sheet.omit('log-reset', name || 'lag');
        for (const values of [ends, lags]) values.fill(Number.NaN, recovers ? at : 0, recovers ? at + 1 : at);
      }
      if (ends[at]! >= 0) highest = ends[at]!;
    }
  }
  if (names.size === 0) return;
  sheet.remark(
    `The log end offset of ${listed(names)} goes back. The readings that contradict later ones are left out.`,
    `${listed(names)} 的日志末端位移出现回退，已忽略前后矛盾的读数。`,
  );
}
