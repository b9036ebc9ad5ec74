/** Compares the members of a group with each other. One that is much slower than the rest needs repair, not scaling. */

import { largest } from '@mqlab/core/support/lists.ts';
import { median } from '@mqlab/core/support/statistics.ts';
import type { Partition } from './model/backlog.ts';
import { atSpeed, lagOf, secondsOf } from './model/consumer.ts';
import { currentLayout } from './model/layouts.ts';
import type { Situation } from './situation.ts';

export interface SlowMember {
  readonly member: string;
  readonly rate: number;
  /** The median of the others on the same topic. If they keep up, it is a lower bound. */
  readonly peerRate: number;
  readonly peersKeepUp: boolean;
}

export interface Repair {
  readonly members: readonly SlowMember[];
  /** The drain time at the others' speed. Null if they keep up, and so do not show their speed. */
  readonly seconds: number | null;
  /** False if the group is known to need another remedy too. */
  readonly isEnough: boolean;
}

/** Of the others' speed. If the assignment is assumed, half of it may only mean that a member has two partitions. */
const SLOW_SHARE = { known: 0.75, assumed: 0.4 } as const;
const TOLERANCE = 0.15;

function slowMembersOf({ backlog, sampled, history }: Situation): SlowMember[] {
  if (sampled === null || history?.saved?.hasOffsets === false) return [];
  const share = SLOW_SHARE[history?.saved?.hasMembers === false ? 'assumed' : 'known'];
  const read = backlog.partitions.filter(({ member, consumeRate }) => member !== null && consumeRate > 0);
  const members = [...Map.groupBy(read, ({ member }) => member).values()];
  // Handlers differ by topic, so only members with the same topics are comparable.
  const teams = Map.groupBy(members, (own) => [...new Set(own.map(({ topic }) => topic.name))].join());
  return [...teams.values()].flatMap((team) => {
    const rateOf = (own: readonly Partition[]): number => own[0]!.consumeRate;
    const peers = team.sort((a, b) => rateOf(a) - rateOf(b)).slice(team.length >> 1);
    const [peerRate, peerPartitions] = [rateOf(peers[0]!), median(peers.map(({ length }) => length))];
    const peersKeepUp = peers.every((own) => lagOf(own) === 0);
    return team.flatMap((own) => {
      const [member, rate] = [own[0]!.member!, rateOf(own)];
      const isSlow = lagOf(own) > 0 && rate * (1 + sampled.errors.get(member)!) < share * peerRate;
      // With a thread for each partition, a member with fewer partitions is slower by just that much.
      const hasFewerThreads = Math.abs(rate / own.length / (peerRate / peerPartitions) - 1) < TOLERANCE;
      const isPartlyRead = history?.saved?.leftOut.members.has(member);
      return isSlow && !hasFewerThreads && !isPartlyRead ? [{ member, rate, peerRate, peersKeepUp }] : [];
    });
  });
}

/** Null if no member is slow. */
export function repairOf(situation: Situation, withinSeconds: number | null): Repair | null {
  const { backlog } = situation;
  const members = slowMembersOf(situation);
  if (members.length === 0) return null;
  const factors = new Map<string | null, number>(
    members.map(({ member, rate, peerRate }) => [member, peerRate / rate]),
  );
  const seconds = largest(currentLayout(backlog), (each) =>
    secondsOf(atSpeed(each, factors.get(each[0]!.partition!.member) ?? 1)),
  );
  if (members.some(({ peersKeepUp }) => peersKeepUp)) return { members, seconds: null, isEnough: true };
  return { members, seconds, isEnough: seconds < (withinSeconds ?? Infinity) };
}
