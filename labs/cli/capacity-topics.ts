/** The topics and the cluster-wide settings of a plan, for `--explain` and the report. */
import { partitionsOf } from '@mqlab/bench/capacity/model/constraints.ts';
import { isTiered } from '@mqlab/bench/capacity/model/demand.ts';
import { table } from '@mqlab/core/cli/kit/table.ts';
import { visibleName } from '@mqlab/core/cli/kit/visible.ts';
import { formatNumber } from '@mqlab/reports/format.ts';
import type { Answer } from './capacity-answer.ts';
import { failureText, rate, size, time } from './capacity-summary.ts';

export interface InputTable {
  readonly title: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Together with the section `Inputs`, these tables hold every input that changes the result. */
export function inputTables({ question, plan }: Answer): InputTable[] {
  const { topics } = plan.demand;
  const onOff = (isOn: boolean): string => (isOn ? 'on' : 'off');
  return [
    {
      title: 'Topics',
      head: ['Topic', 'Average', 'Peak factor', 'Message', 'Compression', 'Replicas', 'Groups', 'Processing time'],
      rows: topics.map(({ topic }) => [
        topic.name,
        rate(topic.bytesPerSecond),
        formatNumber(topic.peakFactor),
        `${formatNumber(topic.recordBytes)} B`,
        topic.compression,
        formatNumber(topic.replicas),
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
          topic.retentionSeconds === 0 ? 'no limit' : time(topic.retentionSeconds),
          isTiered(topic) ? time(topic.localRetentionSeconds!) : '–',
          size(localBytes),
          `${formatNumber(partitions)}${topic.partitions === undefined ? '' : ' (given)'}`,
          size(localBytes / partitions),
        ];
      }),
    },
    {
      title: 'Cluster settings',
      head: ['Setting', 'Value'],
      rows: [
        ['Sized for', failureText(question)],
        ['TLS', onOff(question.tls)],
        ['Follower fetching', onOff(question.fetchFromFollower)],
        ['Cross-zone replication', question.hardware.freeReplication ? 'not billed' : 'billed'],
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
