/** The topics and the cluster-wide settings of a plan, for `--explain` and the report. */

import { table } from '@mqlab/core/cli/kit/table.ts';
import { visibleName } from '@mqlab/core/support/visible.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import { rate, size } from '../../common/measure/quantities.ts';
import { DEFAULT_BATCHING } from '../cpu/batching.ts';
import { cpuScaleOf } from '../cpu/limit/limit-model.ts';
import type { PlanSection } from '../estimate/plan-line.ts';
import { isTiered, minIsrOf, partitionsOf } from '../model/demand.ts';
import { groupOf } from '../model/recovery.ts';
import { providerOfHardware } from '../providers/providers.ts';
import type { Answer } from '../result.ts';
import { failureText } from './caveats.ts';
import { compressionText, retentionText } from './facts.ts';
import { time } from './text.ts';

interface InputTable {
  readonly title: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

const CROSS_ZONE_LINES = ['cross-zone', 'cross-zone-replication', 'cost-cross-zone'];
/** These do not apply where the provider rates a broker by its clients' traffic. */
const UNRATED_LINES = [
  ...[
    'brokers-by-disk-size',
    'brokers-by-disk-throughput',
    'brokers-by-cpu',
    'network-in',
    'network-out',
    'disk-reads',
  ],
  ...['linkEfficiency', 'lagSeconds', 'utilization-one-down', 'busy', 'utilization', 'cost-tiered'],
];
/** The costs per GB in full batches. They enter a plan only if the user measured them. */
const MEASURED_LINES = /^(knee|machine|(broker|machine)-(write|planned|fetch)|cpu-(produce.*|replication|fetch))$/;

/** Returns the lines that apply. The table of consumers replaces `per-consumer`, which fits only one topic. */
export function shownSections({ sections, question }: Answer): PlanSection[] {
  const hidden = ['per-consumer', ...(question.zones > 1 ? [] : CROSS_ZONE_LINES)];
  if (question.hardware.rated !== undefined) hidden.push(...UNRATED_LINES);
  const usesMeasured = question.constants.calibration === undefined && cpuScaleOf(question) !== 1;
  const isUnused = (name: string): boolean => MEASURED_LINES.test(name) && !usesMeasured;
  const unmanaged = providerOfHardware(question.hardware)?.isManaged ? ['Dedicated controllers'] : [];
  if (question.hardware.rated !== undefined) unmanaged.push('Disk', 'Memory per machine', 'CPU', 'CPU use');
  return sections
    .filter(({ title }) => !unmanaged.includes(title))
    .map((each) => ({
      ...each,
      lines: each.lines.filter(({ name, figure }) => figure !== null && !hidden.includes(name) && !isUnused(name)),
    }));
}

/** Returns no table if no topic has consumers. */
function consumerTables({ question, plan }: Pick<Answer, 'question' | 'plan'>): InputTable[] {
  const rows = plan.demand.topics
    .filter(({ topic }) => topic.consumerGroups > 0)
    .map((each) => {
      const { name, recordBytes, consumerMsPerRecord } = each.topic;
      const { consumers, bytesPerSecond } = groupOf(each, question, plan.brokers);
      const isForPeak = consumerMsPerRecord !== null && consumers >= each.consumers;
      const perConsumer =
        consumerMsPerRecord === null ? bytesPerSecond / consumers / recordBytes : 1000 / consumerMsPerRecord;
      return [
        name,
        `${formatNumber(perConsumer)} records/s`,
        `${formatNumber(consumers)} (${isForPeak ? 'as the peak needs' : 'one per partition'})`,
        formatNumber(partitionsOf(each, plan.brokers)),
      ];
    });
  const head = ['Topic', 'Throughput per consumer', 'Consumers per group', 'Partitions'];
  return rows.length === 0 ? [] : [{ title: 'Consumers that drain the backlog', head, rows }];
}

/** Together with the section `Inputs`, these tables hold every input that changes the result. */
export function inputTables({ question, plan }: Answer): InputTable[] {
  const { topics } = plan.demand;
  const onOff = (isOn: boolean): string => (isOn ? 'on' : 'off');
  return [
    {
      title: 'Topics',
      head: [
        'Topic',
        'Average',
        'Peak factor',
        'Message',
        'Compression',
        'Replicas',
        'Min ISR',
        'Groups',
        'Processing time',
      ],
      rows: topics.map(({ topic }) => [
        topic.name,
        rate(topic.bytesPerSecond),
        formatNumber(topic.peakFactor),
        `${formatNumber(topic.recordBytes)} B`,
        compressionText(topic).en,
        formatNumber(topic.replicas),
        formatNumber(minIsrOf(topic)),
        formatNumber(topic.consumerGroups),
        topic.consumerMsPerRecord === null ? '–' : `${topic.consumerMsPerRecord} ms`,
      ]),
    },
    {
      title: 'Retention and partitions',
      head: ['Topic', 'Retention', 'Local retention', 'One copy on the brokers', 'Partitions', 'Per partition'],
      rows: topics.map((each) => {
        const { topic, localBytes } = each;
        const partitions = partitionsOf(each, plan.brokers);
        return [
          topic.name,
          retentionText(topic)?.en ?? 'unlimited',
          isTiered(topic) ? time(topic.localRetentionSeconds!) : '–',
          size(localBytes),
          `${formatNumber(partitions)}${topic.partitions === undefined ? '' : ' (given)'}`,
          size(localBytes / partitions),
        ];
      }),
    },
    {
      title: 'Producers',
      head: ['Topic', 'Producers', 'batch.size', 'linger.ms', 'Keys'],
      rows: topics.map(({ topic }) => [
        topic.name,
        ...(['producers', 'batchBytes', 'lingerMs'] as const).map((field) =>
          topic[field] === undefined
            ? `${formatNumber(DEFAULT_BATCHING[field])} (default)`
            : formatNumber(topic[field]),
        ),
        topic.isKeyed ? 'yes' : 'no',
      ]),
    },
    ...consumerTables({ question, plan }),
    {
      title: 'Cluster settings',
      head: ['Setting', 'Value'],
      rows: [
        ['Sized for', failureText(question).en],
        ['TLS', onOff(question.tls)],
        ['Follower fetching', onOff(question.fetchFromFollower)],
        ...(question.zones > 1
          ? [
              [
                'Cross-zone replication',
                question.hardware.freeReplication || question.prices.crossZonePerGib === 0 ? 'not billed' : 'billed',
              ],
            ]
          : []),
      ],
    },
  ];
}

export function inputTablesText(answer: Answer): string {
  return inputTables(answer)
    .map(
      ({ title, head, rows }) =>
        `${title}\n${table(
          [...head],
          rows.map((row) => row.map((cell) => visibleName(cell))),
        )}\n`,
    )
    .join('\n');
}
