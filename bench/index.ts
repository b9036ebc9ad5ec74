/** The public API of the bench workspace: the measurement loop, statistics, the capacity planner and the peers. */

export { median, pairedRatios, percentile, type Spread, spreadOf } from '@mqlab/core/support/statistics.ts';
export type { Figures } from './capacity/estimate/figures.ts';
export { type CapacityInputs, PLAN_INPUTS } from './capacity/estimate/inputs.ts';
export { type Plan, type PlanOptions, type PlanSection, planCapacity } from './capacity/estimate/plan.ts';
export type { PlanLine } from './capacity/estimate/plan-line.ts';
export { RECORDED_CONSTANTS } from './capacity/measurement/kafka/recorded.ts';
export { CATALOG } from './capacity/model/catalog.ts';
export { DEFAULT_POLICY, type Hardware, type Question, type TopicLoad } from './capacity/model/question.ts';
export { assessCluster, type ClusterPlan, sizeCluster } from './capacity/model/size-cluster.ts';
export { measureRounds, type Results, type Round, type RoundsOptions } from './common/measure/rounds.ts';
export { type KafkaCluster, startKafkaCluster } from './internal/peers/kafka/cluster.ts';
export type { Peer, PeerDriver, RunningPeer } from './internal/peers/peer.ts';
export { PEERS } from './internal/peers/peers.ts';
