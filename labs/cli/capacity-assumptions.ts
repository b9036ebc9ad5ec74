/** Notes that say which hardware values and prices of a plan did not come from the user. */
import { DEFAULT_INSTANCE } from '@mqlab/bench/capacity/model/catalog.ts';
import type { Hardware, Question } from '@mqlab/bench/capacity/model/question.ts';
import type { ClusterPlan } from '@mqlab/bench/capacity/model/size-cluster.ts';
import { formatNumber, formatQuantity } from '@mqlab/reports/format.ts';

/** @param known The fields of `hardware` that come from flags or from a live cluster. */
export function assumedHardware(hardware: Hardware, known: readonly string[], source: string): string {
  const missing = Object.entries({
    cores: ['--cores', String(hardware.cores)],
    memoryBytes: ['--memory', `${formatNumber(hardware.memoryBytes / 2 ** 30)} GiB`],
    diskBytes: ['--disk-size', formatQuantity(hardware.diskBytes, 'bytes')],
    diskBytesPerSecond: ['--disk-throughput', formatQuantity(hardware.diskBytesPerSecond, 'bytes/s')],
    networkBytesPerSecond: ['--network', `${formatNumber((hardware.networkBytesPerSecond * 8) / 1e9)} Gbit/s`],
  }).flatMap(([name, flagAndValue]) => (known.includes(name) ? [] : [flagAndValue]));
  if (hardware.name !== 'custom')
    return `Assumed machine: ${source}. Change it with --instance or ${missing.map(([flag]) => flag).join(', ')}.`;
  const partitions = `at most ${formatNumber(hardware.partitionsMax)} partition replicas per broker`;
  return `Assumed from ${DEFAULT_INSTANCE}: ${[...missing.map((each) => each.join(' ')), partitions].join(', ')}.`;
}

/** Lists the built-in prices that the cost of the user's own machine depends on. */
export function assumedPrices({ prices }: Question, { cost }: ClusterPlan): string[] {
  const used = [
    cost.disks !== null && `disks $${prices.diskPerGibMonth} per month`,
    cost.tieredStorage > 0 && `tiered storage $${prices.tieredPerGibMonth} per month`,
    cost.crossZone > 0 && `cross-zone traffic $${prices.crossZonePerGib}`,
  ].filter((each) => each !== false);
  return used.length === 0 ? [] : [`Assumed AWS prices per GiB: ${used.join(', ')}. Set yours with --instances.`];
}
