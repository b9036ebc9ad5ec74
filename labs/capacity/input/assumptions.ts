/** Notes that say which values of a plan did not come from the user. */

import { DEFAULT_BATCHING } from '@mqlab/bench/capacity/cpu/batching.ts';
import { cpuScaleOf } from '@mqlab/bench/capacity/cpu/limit/limit-model.ts';
import { cpuOverloadWith } from '@mqlab/bench/capacity/model/advice.ts';
import { CATALOG, type Catalog } from '@mqlab/bench/capacity/model/catalog.ts';
import type { Hardware, Question } from '@mqlab/bench/capacity/model/question.ts';
import type { ClusterPlan } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { BACKGROUND_LOAD_MAX } from '@mqlab/bench/measure/rounds.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { perDisk, rate, size } from '../text.ts';

/** @param known The fields of `hardware` that come from flags or from a live cluster. */
export function assumedHardware(hardware: Hardware, known: readonly string[], source: string): string {
  const missing = Object.entries({
    cores: ['--cores', String(hardware.cores)],
    memoryBytes: ['--memory', `${formatNumber(hardware.memoryBytes / 2 ** 30)} GiB`],
    diskBytes: ['--disk-size', perDisk(hardware, hardware.diskBytes, size)],
    diskBytesPerSecond: ['--disk-throughput', perDisk(hardware, hardware.diskBytesPerSecond, rate)],
    networkBytesPerSecond: ['--network', `${formatNumber((hardware.networkBytesPerSecond * 8) / 1e9)} Gbit/s`],
  }).flatMap(([name, flagAndValue]) => (known.includes(name) ? [] : [flagAndValue]));
  if (hardware.name !== 'custom') return `Assumed machine: ${source}. Change it with --provider or --instance.`;
  const partitions = `at most ${formatNumber(hardware.partitionsMax)} partition replicas per broker`;
  return `Assumed from ${source.split(' (')[0]}: ${[...missing.map((each) => each.join(' ')), partitions].join(', ')}.`;
}

/** Lists the built-in prices that the cost of the user's own machine depends on. */
export function assumedPrices({ prices }: Question, { cost }: ClusterPlan, catalog: Catalog = CATALOG): string[] {
  const used = [
    cost.disks !== null && `disks $${prices.diskPerGibMonth} per month`,
    cost.tieredStorage > 0 && `tiered storage $${prices.tieredPerGibMonth} per month`,
    cost.crossZone > 0 && `cross-zone traffic $${prices.crossZonePerGib}`,
  ].filter((each) => each !== false);
  const whose = catalog.prices === CATALOG.prices ? 'AWS' : 'list';
  return used.length === 0 ? [] : [`Assumed ${whose} prices per GiB: ${used.join(', ')}. Set yours with --instances.`];
}

/** Below this CPU utilization, twice the requests would not change the plan. */
const CPU_NOTEWORTHY = 0.1;

export function assumedBatching(question: Question, plan: ClusterPlan): string[] {
  const { topics, hardware } = question;
  if (hardware.rated) return [];
  const unkeyed = topics.filter((each) => !each.isKeyed).length;
  const overload = cpuOverloadWith({ ...question, topics: topics.map((each) => ({ ...each, isKeyed: true })) }, plan);
  if (overload === null && plan.constraints.find(({ name }) => name === 'cpu')!.utilization < CPU_NOTEWORTHY) return [];
  const which = unkeyed < topics.length ? ` in ${formatNumber(unkeyed)} of ${formatNumber(topics.length)} topics` : '';
  const assumed = [
    topics.some((each) => each.producers === undefined) && `--producers ${DEFAULT_BATCHING.producers}`,
    topics.some((each) => each.batchBytes === undefined) && `--batch-size ${DEFAULT_BATCHING.batchBytes}`,
    topics.some((each) => each.lingerMs === undefined) && `--linger ${DEFAULT_BATCHING.lingerMs}ms`,
    unkeyed > 0 && `no keys${which} (${overload === null ? 'else add' : 'fails with'} --keyed)`,
  ].filter((each) => each !== false);
  return assumed.length === 0 ? [] : [`Assumed for CPU: ${assumed.join(', ')}.`];
}

/** Says where the CPU costs are from. The summary shows `notes`, and `--explain` also `method`. */
export function cpuNotes(question: Question): { readonly notes: string[]; readonly method: string[] } {
  const { system, machine, backgroundLoad, method, cluster, calibration } = question.constants;
  const fitted = 'CPU costs were fitted on three Apache Kafka brokers that shared one core.';
  if (calibration !== undefined)
    return {
      notes:
        calibration.scale === 1
          ? []
          : [`CPU costs are scaled by ${formatNumber(calibration.scale)}, from ${calibration.source}.`],
      method: [fitted],
    };
  if (cluster !== undefined)
    return { notes: [`A client cannot measure the CPU time of your brokers. ${fitted}`], method: [] };
  const scale = cpuScaleOf(question);
  if (scale === 1) return { notes: [], method: [`${fitted} Use --load-test and --measured to scale them to yours.`] };
  const shared = backgroundLoad > BACKGROUND_LOAD_MAX ? ' that was shared with other programs' : '';
  return {
    notes: [
      `CPU costs are scaled by ${formatNumber(scale)}, as measured for ${system} on a ${machine.cores}-core machine${shared}.`,
    ],
    method: [fitted, `Method of the CPU measurement: ${method}`],
  };
}
