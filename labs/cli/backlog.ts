/** The flags of `mqlab backlog`. Those that `mqlab capacity` also has mean the same. */

import type { BacklogFlags } from '@mqlab/bench/backlog/inputs.ts';
import type { Rehearse } from '@mqlab/bench/backlog/rehearsal/result.ts';
import { command, type Flag, flag } from '@mqlab/core/cli/kit/flags.ts';
import type { Command } from 'commander';
import { langFlag } from './learner-flags.ts';

export function backlogCommand(): Command {
  const number = (flags: string, about: string): Flag => flag(flags, about).not('--bootstrap-server');
  const state = (flags: string, about: string): Flag => flag(flags, about).not('--group', '--from', '--prometheus');
  return command({
    name: 'backlog',
    about: 'Predict when a consumer group catches up, compare the remedies, and rehearse one',
    examples: [
      'mqlab backlog --records 14.5M --messages-per-second 110 --consumer-ms-per-record 180 --partitions 3',
      'mqlab backlog --from before.txt --from after.txt --interval 5m',
      'mqlab backlog --prometheus http://prometheus:9090 --group billing',
      'mqlab backlog --bootstrap-server kafka:9092 --group billing --within 2h',
      'mqlab backlog --bootstrap-server kafka:9092 --group billing --rehearse --out reports',
    ],
    flags: [
      flag('--from <file>', 'Saved output of a lag tool, a scrape or a CSV of lags. Repeatable, and - is stdin')
        .many()
        .not('--bootstrap-server', '--prometheus'),
      flag('--interval <time>', 'Time between readings that have no time of their own, such as 5m').with('--from'),
      flag('--prometheus <url>', 'Read the lag history from the metrics of a lag exporter, Redpanda or RabbitMQ').not(
        '--bootstrap-server',
      ),
      flag('--period <time>', 'Time to read from Prometheus (default: 7d)').with('--prometheus'),
      flag('--selector <labels>', 'Label matchers of one cluster, such as job="kafka"').with('--prometheus', '--from'),
      flag('--topic <name>', 'Use only this topic or queue').with('--from', '--prometheus', '--bootstrap-server'),
      flag('--group <id>', 'The consumer group to measure (read-only), or to select from the readings'),
      flag('--bootstrap-server <servers>', 'Comma-separated HOST:PORT addresses of brokers').with('--group'),
      flag('--command-config <file>', 'Properties file with client settings, such as those for TLS and SASL').with(
        '--bootstrap-server',
      ),
      flag('--sample <time>', 'How long to watch the group (default: 30s, or up to 2m if it commits rarely)').with(
        '--bootstrap-server',
      ),
      state('--records <n>', 'Lag of the whole group, such as 14.5M (default: the records produced in --lag)'),
      state('--partition-lags <list>', 'Lag of each partition in order, such as 0,12.8M,3400000').not('--records'),
      state('--lag <time>', 'Age of the oldest unread record (default: --records at the produce rate)').also(
        '--outage',
      ),
      number(
        '--messages-per-second <n>',
        'Rate at which new records arrive (default: measured, --records per --lag, or 0)',
      ),
      number('--messages-per-day <n>', 'The same rate per day').not('--messages-per-second'),
      number('--ingress <rate>', 'The same rate in bytes, such as 5MB/s. With a rate in records, it gives --bytes'),
      state('--peak <rate>', 'Rate at peak, such as 450 or 3x. The answer says how many consumers keep up with it'),
      state('--peak-factor <x>', 'Ratio of the peak rate to the average'),
      number('--partitions <n>', 'Partitions of the topic'),
      number('--consumers <n>', 'Consumers in the group, with one thread each (default: one per partition)'),
      flag('--consumer-ms-per-record <ms>', 'Processing time per record (default: measured, if there are offsets)'),
      number('--consume-rate <n>', 'Records per second that the whole group processes now, in place of that time'),
      flag('--retention <time>', "Retention time, such as 3d or -1 for unlimited (default: the topic's, or 7d)"),
      flag('--retention-bytes <size>', "Retention size of each partition (default: the topic's, or unlimited)"),
      flag('--bytes <n>', 'Size of a record on disk, such as 500 or 2KB').also('--message-size', '--record-size'),
      number('--replicas <n>', 'Replication factor (default: 3)').also('--replication-factor'),
      flag('--input <file>', 'Take the keys from the first 20,000 records of a CSV, JSON or NDJSON file'),
      flag('--key <field>', 'Field that is the record key (default: the first)').with('--input'),
      flag('--encoding <name>', 'Encoding of the file, such as gb18030 (default: UTF-8, or UTF-16 with a BOM)').with(
        '--input',
        '--from',
      ),
      number('--hot-key <share>', 'Share of all records that have the most frequent key, such as 20%').not('--input'),
      flag('--within <time>', 'Deadline for catching up, such as 2h (default: any time within the retention)'),
      flag('--downstream-limit <n>', 'Most records per second that the database or API behind the group accepts'),
      flag('--cpu-bound', 'The handler computes rather than waits, so in-memory queues do not help'),
      flag('--any-order', 'The handler accepts records in any order, so a remedy may reorder them'),
      flag('--queue-capacity <n>', 'Records that each in-memory queue holds (default: 100)').not('--cpu-bound'),
      flag('--dispatcher-rate <n>', 'Records per second that one thread polls and forwards (default: 25k)'),
      flag('--remedy <name>', 'Use consumers, queues, fan-out or round-robin in place of the recommended remedy'),
      flag('--size <n>', 'Its consumers, queues per consumer, or temporary partitions').with('--remedy'),
      flag('--steps', 'Also print the steps and commands of the remedy').not('--json'),
      flag('--rehearse', 'Run the remedy under crashes on a local broker, scaled to about a minute'),
      flag('--out <dir>', 'Also write a Markdown report with charts to this directory'),
      langFlag('en'),
      flag('--json', 'Print the result as one JSON object'),
    ],
  }).action(async (flags: BacklogFlags) => (await import('@mqlab/bench/backlog/run.ts')).runBacklog(flags, rehearse));
}

const rehearse: Rehearse = async (run, onProgress) =>
  (await import('../rehearsal/rehearse.ts')).rehearse(run, { target: 'local', onProgress });
