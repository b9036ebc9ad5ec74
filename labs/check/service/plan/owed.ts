/**
 * Marks the scenarios that a pass needs. `../judge/coverage.ts` says whether they were tried.
 *
 * Invariant: a dependency that the service writes has a scenario of each kind with a `dose`, if need be at any write.
 */
import type { FaultPlugin, Points, Scenario, Spot } from '../faults/plugin.ts';
import { ANY_WRITE, mainWriteOf, writesOrCommits } from '../faults/writes.ts';
import { channelOf } from './fault.ts';

type OwedSpot = Spot & Pick<Scenario, 'owed' | 'isAtWrite'>;

export function spotsOf(plugin: FaultPlugin, points: Points, service: string): OwedSpot[] {
  const { dose, kills } = plugin;
  const { profile, rig } = points.search;
  const written = profile.written.flatMap((each) => (each.service === service ? each.channel : []));
  const isIn = (list: Points['work'], { point }: Spot): boolean => list.some((each) => each.point === point);
  const writes = points.calls.filter((each) => written.includes(each.channel) && writesOrCommits(each));
  const own = plugin.points(points);
  const lacking = (dose !== undefined && plugin.fitsWrite !== undefined ? written : []).filter(
    (channel) => !own.some((spot) => channelOf(spot.point) === channel && isIn(writes, spot)),
  );
  const named = (name: string): string => [service, name].filter(Boolean).join('/');
  return [...own, ...lacking.map((channel) => ({ point: channel + ANY_WRITE }))].map((spot) => {
    const isAtWrite = isIn(writes, spot) || spot.point.endsWith(ANY_WRITE);
    const target = isAtWrite ? channelOf(spot.point) : isIn(points.produces, spot) && rig.conversation.broker;
    const owed =
      kills === undefined
        ? dose && target && { dose, target: named(target) }
        : { dose: 'a crash' as const, target: service || rig.settings.service };
    return { ...spot, ...(isAtWrite && { isAtWrite }), ...(owed && { owed }) };
  });
}

/** Whether the quick profile needs the scenario, so that each dependency has a failed write. */
export function isFirstDose({ owed, isAtWrite, point, variant }: Scenario, { calls }: Points): boolean {
  if (owed?.dose !== 'a failed request' || !isAtWrite || variant !== undefined) return false;
  const own = calls.filter(({ channel }) => channel === channelOf(point));
  return point.endsWith(ANY_WRITE) || point === mainWriteOf(own).point;
}
