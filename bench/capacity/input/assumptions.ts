/** Notes that say which values of a plan did not come from the user. */

import { formatNumber } from '@mqlab/reports/format.ts';
import { en, joined } from '@mqlab/reports/language/bilingual.ts';
import type { Bilingual } from '@mqlab/reports/language/languages.ts';
import { rate, size } from '../../common/measure/quantities.ts';
import { BACKGROUND_LOAD_MAX } from '../../common/measure/rounds.ts';
import { DEFAULT_BATCHING } from '../cpu/batching.ts';
import { cpuScaleOf } from '../cpu/limit/limit-model.ts';
import { cpuOverloadWith } from '../model/advice.ts';
import { CATALOG, type Catalog } from '../model/catalog.ts';
import type { Hardware, Question } from '../model/question.ts';
import type { ClusterPlan } from '../model/size-cluster.ts';
import { perDisk } from '../output/text.ts';
import { type Instance, providerOfHardware } from '../providers/providers.ts';

/** The source that the user's own file names stays as it is. */
export function sourceOf(instance: Instance, { isRepriced }: Catalog): Bilingual {
  const provider = isRepriced ? undefined : providerOfHardware(instance);
  return { en: instance.source, zh: provider?.sourceZh ?? instance.source };
}

/** @param known The fields of `hardware` that come from flags or from a live cluster. */
export function hardwareNote(hardware: Hardware, known: readonly string[], source: Bilingual): Bilingual {
  const missing = Object.entries({
    cores: ['--cores', String(hardware.cores)],
    memoryBytes: ['--memory', `${formatNumber(hardware.memoryBytes / 2 ** 30)} GiB`],
    diskBytes: ['--disk-size', perDisk(hardware, hardware.diskBytes, size)],
    diskBytesPerSecond: ['--disk-throughput', perDisk(hardware, hardware.diskBytesPerSecond, rate)],
    networkBytesPerSecond: ['--network', `${formatNumber((hardware.networkBytesPerSecond * 8) / 1e9)} Gbit/s`],
  }).flatMap(([name, flagAndValue]) => (known.includes(name) ? [] : [flagAndValue.join(' ')]));
  if (hardware.name !== 'custom')
    return en`Assumed machine: ${source}. Change it with --provider or --instance.`
      .zh`假设的机型：${source}。可用 --provider 或 --instance 更换。`;
  const most = formatNumber(hardware.partitionsMax);
  const partitions = en`at most ${most} partition replicas per broker`.zh`单台最多${most}个分区副本`;
  const [type, values] = [source.en.split(' (')[0]!, joined([...missing, partitions], ', ')];
  return en`Assumed from ${type}: ${values}.`.zh`未指定的参数参照${type}：${values}。`;
}

/** Lists the built-in prices that the cost of the user's own machine depends on. */
export function priceNotes({ prices }: Question, { cost }: ClusterPlan, catalog: Catalog = CATALOG): Bilingual[] {
  const { diskPerGibMonth: disk, tieredPerGibMonth: tiered, crossZonePerGib: crossZone } = prices;
  const used = joined(
    [
      cost.disks !== null && en`disks $${disk} per month`.zh`磁盘每月 $${disk}`,
      cost.tieredStorage > 0 && en`tiered storage $${tiered} per month`.zh`分层存储每月 $${tiered}`,
      cost.crossZone > 0 && en`cross-zone traffic $${crossZone}`.zh`跨可用区流量 $${crossZone}`,
    ],
    ', ',
  );
  if (used.en === '') return [];
  const whose = catalog.prices === CATALOG.prices ? 'AWS' : en`list`.zh`目录价`;
  return [
    en`Assumed ${whose} prices per GiB: ${used}. Set yours with --instances.`
      .zh`每 GiB 单价参照${whose}：${used}。实际价格请用 --instances 指定。`,
  ];
}

/** Below this CPU utilization, twice the requests would not change the plan. */
const CPU_NOTEWORTHY = 0.1;

export function assumedBatching(question: Question, plan: ClusterPlan): Bilingual[] {
  const { topics, hardware } = question;
  if (hardware.rated) return [];
  const unkeyed = topics.filter((each) => !each.isKeyed).length;
  const overload = cpuOverloadWith({ ...question, topics: topics.map((each) => ({ ...each, isKeyed: true })) }, plan);
  if (overload === null && plan.constraints.find(({ name }) => name === 'cpu')!.utilization < CPU_NOTEWORTHY) return [];
  const [some, all] = [formatNumber(unkeyed), formatNumber(topics.length)];
  const which =
    unkeyed < topics.length ? en` in ${some} of ${all} topics`.zh`${all}个主题中有${some}个` : en``.zh`消息`;
  const keyed =
    overload === null ? en`else add --keyed`.zh`否则加 --keyed` : en`overloaded with --keyed`.zh`启用 --keyed 后会超限`;
  const assumed = joined(
    [
      topics.some((each) => each.producers === undefined) && `--producers ${DEFAULT_BATCHING.producers}`,
      topics.some((each) => each.batchBytes === undefined) && `--batch-size ${DEFAULT_BATCHING.batchBytes}`,
      topics.some((each) => each.lingerMs === undefined) && `--linger ${DEFAULT_BATCHING.lingerMs}ms`,
      unkeyed > 0 && en`no keys${which} (${keyed})`.zh`${which}不带 key（${keyed}）`,
    ],
    ', ',
  );
  return assumed.en === '' ? [] : [en`Assumed for CPU: ${assumed}.`.zh`估算 CPU 时假设：${assumed}。`];
}

/**
 * Says where the CPU costs are from. The summary shows `notes`, and `--explain` also `method`.
 *
 * @param source That of the calibration, unless it is from a saved plan, which has it only in English.
 */
export function cpuNotes(question: Question, source?: Bilingual): { notes: Bilingual[]; method: string[] } {
  const { system, machine, backgroundLoad, method, cluster, calibration } = question.constants;
  const fitted = en`CPU costs were fitted on three Apache Kafka brokers that shared one core.`
    .zh`CPU 开销由共用一个核的三台 Apache Kafka broker 的实测拟合而来。`;
  const scaled = (scale: number, basis: Bilingual): Bilingual[] =>
    scale === 1
      ? []
      : [
          en`CPU costs are scaled by ${formatNumber(scale)}, ${basis}.`
            .zh`CPU 开销已按${formatNumber(scale)}倍校准，依据是${basis}。`,
        ];
  if (calibration !== undefined) {
    const basis = en`from ${calibration.source}`.zh`${source ?? '--measured 文件中保存的结果'}`;
    return { notes: scaled(calibration.scale, basis), method: [fitted.en] };
  }
  if (cluster !== undefined) {
    const unseen = en`A client cannot measure the CPU time of your brokers.`.zh`客户端测不到 broker 的 CPU 时间。`;
    return { notes: [joined([unseen, fitted])], method: [] };
  }
  const scale = cpuScaleOf(question);
  if (scale === 1)
    return { notes: [], method: [`${fitted.en} Use --load-test and --measured to scale them to yours.`] };
  const shared =
    backgroundLoad > BACKGROUND_LOAD_MAX && en` that was shared with other programs`.zh`，当时还有其他程序在运行`;
  const basis = en`as measured for ${system} on a ${machine.cores}-core machine${shared}`
    .zh`${system}在${machine.cores}核机器上的实测${shared}`;
  return { notes: scaled(scale, basis), method: [fitted.en, `Method of the CPU measurement: ${method}`] };
}
