/** Every kind of fault. Within a phase, the search tries them in this order. */
import type { BrokerFacts } from '../rig/broker-facts.ts';
import { aborted } from './aborted.ts';
import { addPartition } from './add-partition.ts';
import { backlog } from './backlog.ts';
import { brokerOutage } from './broker-outage.ts';
import { brokerRestart } from './broker-restart.ts';
import { concurrent } from './concurrent.ts';
import { cancel, channelClose, connectionClose, lostAck, lostConfirm } from './connection.ts';
import { denied } from './denied.ts';
import { dependencyError } from './dependency-error.ts';
import { downtime } from './downtime.ts';
import { duplicate } from './duplicate.ts';
import { evict } from './evict.ts';
import { hang } from './hang.ts';
import { holdThenKill } from './hold-then-kill.ts';
import { join } from './join.ts';
import { killAfter } from './kill-after.ts';
import { killBefore } from './kill-before.ts';
import { lastingError } from './lasting-error.ts';
import { latency } from './latency.ts';
import { leaderChange } from './leader-change.ts';
import { leave } from './leave.ts';
import { lostResponse } from './lost-response.ts';
import { newGroup } from './new-group.ts';
import { outage } from './outage.ts';
import { pair } from './pair.ts';
import type { FaultDefinition, FaultPlugin } from './plugin.ts';
import { poison, tombstone } from './poison.ts';
import { blocked, nack, unroutable } from './publishing.ts';
import { randomOf } from './random/random.ts';
import { retriableError } from './retriable-error.ts';
import { serverError } from './server-error.ts';
import { sigint, sigterm } from './shutdown.ts';
import { slowCall } from './slow-call.ts';
import { spread } from './spread.ts';
import { zombie } from './zombie.ts';

export const FAULTS = {
  duplicate,
  'dependency-error': dependencyError,
  'server-error': serverError,
  'lost-response': lostResponse,
  'slow-call': slowCall,
  'retriable-error': retriableError,
  'leader-change': leaderChange,
  evict,
  nack,
  'lost-confirm': lostConfirm,
  'lost-ack': lostAck,
  cancel,
  'connection-close': connectionClose,
  'channel-close': channelClose,
  backlog,
  concurrent,
  downtime,
  'hold-then-kill': holdThenKill,
  'kill-before': killBefore,
  'kill-after': killAfter,
  sigterm,
  zombie,
  sigint,
  'new-group': newGroup,
  'lasting-error': lastingError,
  outage,
  pair,
  hang,
  latency,
  spread,
  blocked,
  'broker-outage': brokerOutage,
  'broker-restart': brokerRestart,
  join,
  leave,
  random: randomOf(definitionOf),
  denied,
  unroutable,
  aborted,
  'add-partition': addPartition,
  poison,
  tombstone,
} as const satisfies Record<string, FaultDefinition>;

export type FaultKind = keyof typeof FAULTS;

/** The steps of random plans, in the order of the list. */
export const STEPS = Object.entries(FAULTS).flatMap(([kind, { step }]) => (step ? { kind, ...step } : []));

export const SENTENCES = Object.values(FAULTS).flatMap(({ sentences = [] }) => sentences);

export function kindsOn({ capabilities }: BrokerFacts): FaultKind[] {
  return (Object.keys(FAULTS) as FaultKind[]).filter((kind) =>
    (FAULTS[kind].needs ?? []).every((each) => capabilities.includes(each)),
  );
}

/** The run without a fault. */
const NONE: FaultPlugin = { description: 'No fault.', phase: 'no restart', points: () => [] };

/** The kinds that another part of mqlab brings, such as the exercises. A check tries one only if `faults` names it. */
export const ADDED_FAULTS = new Map<string, FaultPlugin>();

/** Undefined for the run without a fault, and for an added kind. */
export function definitionOf(kind: string): FaultDefinition | undefined {
  return FAULTS[kind as FaultKind];
}

export function pluginOf(kind: string): FaultPlugin {
  return definitionOf(kind) ?? ADDED_FAULTS.get(kind) ?? NONE;
}
