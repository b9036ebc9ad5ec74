/** Imitates what the lag tools print or serve for the group `billing`, which reads the topic `orders`. */

export interface PartitionReading {
  readonly partition: number;
  /** Null before the first commit. */
  readonly committed: number | null;
  readonly start: number;
  readonly end: number;
  readonly member: string | null;
  /** The tool has no row for it, although its totals and the metrics of the topic include it. */
  readonly isDropped?: boolean;
}

export interface Reading {
  /** Seconds since the epoch. */
  readonly time: number;
  readonly cluster: string;
  readonly partitions: readonly PartitionReading[];
}

export interface Format {
  readonly print: (reading: Reading) => string;
  /** What else it shows. `totals` is anything that reveals a dropped last partition. */
  readonly shows: readonly ('commits' | 'offsets' | 'starts' | 'totals' | 'cluster' | 'members')[];
  /** What its tool or `curl` prints when it fails. */
  readonly error: string;
  /** It has a queue `orders-N` for each partition. */
  readonly isQueues?: boolean;
}

type Cell = string | number | null;
type Labels = Readonly<Record<string, Cell>>;

const lagOf = ({ committed, end }: PartitionReading): number | null => (committed === null ? null : end - committed);
const totalOf = ({ partitions }: Reading): number => partitions.reduce((all, each) => all + (lagOf(each) ?? 0), 0);
const rowsOf = ({ partitions }: Reading): PartitionReading[] => partitions.filter(({ isDropped }) => !isDropped);
const membersOf = ({ partitions }: Reading): number => new Set(partitions.flatMap(({ member }) => member ?? [])).size;

function aligned(header: string, rows: readonly (readonly Cell[])[], absent = '-'): string {
  const lines = [header.split(' '), ...rows].map((row) =>
    row.map((cell) => String(cell ?? absent).padEnd(15)).join(' '),
  );
  return `${lines.join('\n')}\n`;
}

const KAFKA_ERROR = 'Error: Executing consumer group command failed due to Timed out waiting for a node assignment.';
const CURL_ERROR = 'curl: (28) Operation timed out after 10001 milliseconds';

function kafka(header: string, banner = ''): Format {
  const print = (reading: Reading): string => {
    const rows = rowsOf(reading).map((each) => {
      const { partition, committed, end, member } = each;
      const cells: Labels = {
        GROUP: 'billing',
        TOPIC: 'orders',
        PARTITION: partition,
        'LEADER-EPOCH': committed && 4,
        'CURRENT-OFFSET': committed,
        'LOG-END-OFFSET': end,
        LAG: lagOf(each),
        'CONSUMER-ID': member,
        HOST: member && '/192.0.2.1',
        'CLIENT-ID': member && 'app',
      };
      return header.split(' ').map((name) => cells[name]!);
    });
    return `$ kafka-consumer-groups.sh --describe --group billing\n${banner}\n${aligned(header, rows)}`;
  };
  return { print, shows: ['commits', 'offsets', 'members'], error: KAFKA_ERROR };
}

function rpk(isNew: boolean): Format {
  const print = (reading: Reading): string => {
    const rows = rowsOf(reading).map((each) => {
      const { partition, committed, start, end, member } = each;
      const owner = member === null ? [] : [member, 'app', '192.0.2.1'];
      return ['orders', partition, committed, ...(isNew ? [start] : []), end, lagOf(each) ?? end - start, ...owner];
    });
    const header = `TOPIC PARTITION CURRENT-OFFSET ${isNew ? 'LOG-START-OFFSET ' : ''}LOG-END-OFFSET LAG MEMBER-ID CLIENT-ID HOST`;
    return [
      'GROUP        billing',
      isNew ? 'COORDINATOR-NODE  1\nCOORDINATOR-PARTITION  __consumer_offsets/7' : 'COORDINATOR  1',
      `STATE        ${membersOf(reading) > 0 ? 'Stable' : 'Empty'}`,
      'BALANCER     range',
      `MEMBERS      ${membersOf(reading)}${isNew ? `\nTOTAL-LAG    ${totalOf(reading)}\n` : ''}`,
      aligned(header, rows),
    ].join('\n');
  };
  const error = 'unable to describe groups: context deadline exceeded';
  return { print, shows: ['commits', 'offsets', 'members', ...(isNew ? (['starts', 'totals'] as const) : [])], error };
}

/** A metric with its labels and its value for each partition, or for the group. Null leaves out the sample. */
type Metric = readonly [name: string, samples: readonly (readonly [labels: Labels, value: number | null])[]];

function exporter(shows: Format['shows'], metricsOf: (reading: Reading) => readonly Metric[]): Format {
  const print = (reading: Reading): string =>
    [['go_goroutines', [[{}, 14]]] as Metric, ...metricsOf(reading)]
      .flatMap(([name, samples]) => [
        `# TYPE ${name} gauge`,
        ...samples.flatMap(([labels, value]) => {
          const pairs = Object.entries({ cluster: reading.cluster, ...labels }).map(
            ([key, each]) => `${key}="${each}"`,
          );
          return value === null ? [] : `${name}{${pairs.join()}} ${value >= 1e6 ? value.toExponential() : value}`;
        }),
      ])
      .join('\n')
      .concat('\n');
  return { print, shows: [...shows, 'cluster'], error: CURL_ERROR };
}

/** Builds the samples of the group's rows, and those of all partitions of the topic. */
function samplesBy(reading: Reading, group: string, topic = 'topic', partition = 'partition') {
  type Of = (each: PartitionReading) => number | null;
  const place = (each: PartitionReading): Labels => ({ [topic]: 'orders', [partition]: each.partition });
  return {
    ofGroup: (of: Of, more = (_: PartitionReading): Labels => ({})): Metric[1] =>
      rowsOf(reading).map((each) => [{ [group]: 'billing', ...place(each), ...more(each) }, of(each)]),
    ofTopic: (of: Of): Metric[1] => [
      ...reading.partitions.map((each) => [place(each), of(each)] as const),
      [{ [topic]: 'unrelated', [partition]: 0 }, Math.round(reading.time)],
    ],
    total: (value: number, labels: Labels = {}): Metric[1] => [[{ [group]: 'billing', ...labels }, value]],
  };
}

export const EXPORTER_FORMATS: Readonly<Record<string, Format>> = {
  kafka_exporter: exporter(['commits', 'offsets', 'starts', 'totals', 'members'], (reading) => {
    const { ofGroup, ofTopic, total } = samplesBy(reading, 'consumergroup');
    return [
      ['kafka_consumergroup_current_offset', ofGroup(({ committed }) => committed ?? -1)],
      ['kafka_consumergroup_lag', ofGroup((each) => lagOf(each) ?? -1)],
      ['kafka_consumergroup_lag_sum', total(totalOf(reading), { topic: 'orders' })],
      ['kafka_consumergroup_members', total(membersOf(reading))],
      ['kafka_topic_partition_current_offset', ofTopic(({ end }) => end)],
      ['kafka_topic_partition_oldest_offset', ofTopic(({ start }) => start)],
      ['kafka_topic_partitions', [[{ topic: 'orders' }, reading.partitions.length]]],
    ];
  }),
  'kafka-lag-exporter': exporter(['commits', 'offsets', 'starts', 'totals', 'members'], (reading) => {
    const { ofGroup, ofTopic, total } = samplesBy(reading, 'group');
    const owner = ({ member }: PartitionReading): Labels => ({ consumer_id: member ?? 'unknown', client_id: 'app' });
    return [
      ['kafka_partition_earliest_offset', ofTopic(({ start }) => start)],
      ['kafka_consumergroup_group_lag', ofGroup((each) => lagOf(each) ?? Number.NaN, owner)],
      ['kafka_consumergroup_group_lag_seconds', ofGroup(() => 1.5, owner)],
      ['kafka_consumergroup_group_sum_lag', total(totalOf(reading))],
      ['kafka_partition_latest_offset', ofTopic(({ end }) => end)],
    ];
  }),
  KMinion: exporter(['commits', 'offsets', 'starts', 'totals', 'members'], (reading) => {
    const { ofGroup, ofTopic, total } = samplesBy(reading, 'group_id', 'topic_name', 'partition_id');
    return [
      ['kminion_exporter_up', [[{}, 1]]],
      ['kminion_kafka_consumer_group_members', total(membersOf(reading))],
      ['kminion_kafka_consumer_group_topic_lag', total(totalOf(reading), { topic_name: 'orders' })],
      ['kminion_kafka_consumer_group_topic_partition_lag', ofGroup(lagOf)],
      ['kminion_kafka_topic_partition_high_water_mark', ofTopic(({ end }) => end)],
      ['kminion_kafka_topic_partition_low_water_mark', ofTopic(({ start }) => start)],
    ];
  }),
  "Burrow's /metrics": exporter(['commits', 'offsets', 'totals'], (reading) => {
    const { ofGroup, ofTopic, total } = samplesBy(reading, 'consumer_group');
    return [
      ['burrow_kafka_consumer_current_offset', ofGroup(({ committed }) => committed)],
      ['burrow_kafka_consumer_lag_total', total(totalOf(reading))],
      ['burrow_kafka_consumer_partition_lag', ofGroup((each) => lagOf(each) ?? 0)],
      ['burrow_kafka_consumer_status', total(1)],
      ['burrow_kafka_topic_partition_offset', ofTopic(({ end }) => end)],
    ];
  }),
  burrow_exporter: exporter(['commits', 'offsets', 'totals'], (reading) => {
    const { ofGroup, ofTopic, total } = samplesBy(reading, 'group');
    return [
      ['kafka_burrow_partition_current_offset', ofGroup(({ committed }) => committed ?? 0)],
      ['kafka_burrow_partition_lag', ofGroup((each) => lagOf(each) ?? 0)],
      ['kafka_burrow_partition_max_offset', ofGroup(() => 0)],
      ['kafka_burrow_partition_status', ofGroup(() => 2)],
      ['kafka_burrow_topic_partition_offset', ofTopic(({ end }) => end)],
      ['kafka_burrow_total_lag', total(totalOf(reading))],
    ];
  }),
  Redpanda: exporter(['commits', 'offsets', 'totals', 'members'], (reading) => {
    const { ofGroup, ofTopic, total } = samplesBy(reading, 'redpanda_group', 'redpanda_topic', 'redpanda_partition');
    const ends = ofTopic(({ end }) => end).map(
      ([labels, end]) => [{ ...labels, redpanda_namespace: 'kafka' }, end] as const,
    );
    return [
      ['redpanda_kafka_consumer_group_committed_offset', ofGroup(({ committed }) => committed)],
      ['redpanda_kafka_consumer_group_consumers', total(membersOf(reading))],
      ['redpanda_kafka_max_offset', ends],
    ];
  }),
  "Redpanda's /metrics": exporter(['commits', 'offsets', 'starts', 'totals'], (reading) => {
    const { ofGroup, ofTopic } = samplesBy(reading, 'group');
    return [
      ['vectorized_cluster_partition_high_watermark', ofTopic(({ end }) => end)],
      ['vectorized_cluster_partition_start_offset', ofTopic(({ start }) => start)],
      [
        'vectorized_kafka_group_offset',
        ofGroup(
          ({ committed }) => committed,
          () => ({ shard: 1 }),
        ),
      ],
    ];
  }),
};

function burrow(isDetail: boolean): Format {
  const print = (reading: Reading): string => {
    const { cluster, time } = reading;
    const all = rowsOf(reading).map((each) => {
      const commit = each.committed === null ? null : { offset: each.committed, timestamp: 1000 * time, lag: 0 };
      const owner = { owner: each.member === null ? '' : '/192.0.2.1', client_id: each.member ?? '' };
      return { commit, owner, partition: each.partition, lag: lagOf(each) ?? 0 };
    });
    const partitions = all.map(({ commit, owner, partition, lag }) => ({
      topic: 'orders',
      partition,
      ...owner,
      status: 'OK',
      start: commit,
      end: commit,
      current_lag: lag,
    }));
    // The detail has an entry for each partition up to the highest that it knows.
    const orders = Array.from({ length: all.at(-1)!.partition + 1 }, (_, at) => {
      const { commit = null, owner, lag = 0 } = all.find(({ partition }) => partition === at) ?? {};
      return { offsets: [null, commit], ...owner, 'current-lag': lag };
    });
    const status = {
      cluster,
      group: 'billing',
      status: 'OK',
      complete: 1,
      partitions,
      partition_count: reading.partitions.length,
      totallag: totalOf(reading),
    };
    const request = { url: `/v3/kafka/${cluster}/consumer/billing${isDetail ? '' : '/lag'}`, host: 'burrow' };
    const body = { error: false, message: 'returned', ...(isDetail ? { topics: { orders } } : { status }), request };
    return JSON.stringify(body, null, isDetail ? 2 : 0);
  };
  const error = '{"error":true,"message":"cluster or consumer not found"}';
  return {
    print,
    shows: ['commits', 'offsets', 'cluster', 'members', ...(isDetail ? [] : (['totals'] as const))],
    error,
  };
}

const QUEUE_COLUMNS = ['name', 'messages_ready', 'messages_unacknowledged', 'consumers'];
const BANNER = 'Timeout: 60.0 seconds ...\nListing queues for vhost / ...\n';

/** A consumer holds up to a few seconds of messages. */
function queuesOf(reading: Reading): (readonly [name: string, ready: number, held: number, consumers: number])[] {
  return rowsOf(reading).map((each) => {
    const [lag, consumers] = [lagOf(each) ?? 0, Number(each.member !== null)];
    const held = consumers * Math.min(lag, 10);
    return [`orders-${each.partition}`, lag - held, held, consumers];
  });
}

function listing(print: (rows: readonly (readonly Cell[])[]) => string): Format {
  const error = 'Some queue(s) are unresponsive, use list_unresponsive_queues command.';
  return {
    print: (reading) => print([QUEUE_COLUMNS, ...queuesOf(reading)]),
    shows: ['members'],
    error,
    isQueues: true,
  };
}

const framed = (row: readonly Cell[]): string => ['', ...row.map((cell) => ` ${cell} `), ''].join('\x1b(0x\x1b(B');

export const RABBITMQ_PLUGIN: Format = {
  ...exporter(['members'], (reading) => {
    const of = (value: (queue: ReturnType<typeof queuesOf>[number]) => number): Metric[1] =>
      queuesOf(reading).map((queue) => [{ vhost: '/', queue: queue[0] }, value(queue)]);
    return [
      ['rabbitmq_queue_messages_ready', of(([, ready]) => ready)],
      ['rabbitmq_queue_messages_unacked', of(([, , held]) => held)],
      ['rabbitmq_queue_messages', of(([, ready, held]) => ready + held)],
      ['rabbitmq_queue_consumers', of(([, , , consumers]) => consumers)],
    ];
  }),
  isQueues: true,
};

export const FORMATS: Readonly<Record<string, Format>> = {
  'Kafka 1.0': kafka(
    'TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID',
    'Note: This will not show information about old Zookeeper-based consumers.\n',
  ),
  'Kafka 3': kafka(
    'GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID',
    'SLF4J: Failed to load class "org.slf4j.impl.StaticLoggerBinder".\n',
  ),
  'Kafka 4 --verbose': kafka(
    'GROUP TOPIC PARTITION LEADER-EPOCH CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID',
  ),
  'rpk 21': rpk(false),
  'rpk 25': rpk(true),
  'rpk --format json': {
    ...rpk(true),
    print(reading) {
      const partitions = rowsOf(reading).map((each) => ({
        partition: each.partition,
        current_offset: each.committed ?? -1,
        log_start_offset: each.start,
        log_end_offset: each.end,
        lag: lagOf(each) ?? each.end - each.start,
        topic: 'orders',
        member_id: each.member ?? '',
      }));
      const summary = {
        group_name: 'billing',
        state: 'Stable',
        members: membersOf(reading),
        total_lag: totalOf(reading),
      };
      return `${JSON.stringify([{ ...summary, partitions }])}\n`;
    },
  },
  ...EXPORTER_FORMATS,
  "Burrow's /lag": burrow(false),
  "Burrow's consumer detail": burrow(true),
  CSV: {
    print: (reading) =>
      `cluster,topic,partition,log start offset,log end offset,lag,note\n${rowsOf(reading)
        .map(
          (each) => `${reading.cluster},orders,${each.partition},${each.start},${each.end},${lagOf(each) ?? ''},ok\n`,
        )
        .join('')}`,
    shows: ['commits', 'offsets', 'starts', 'cluster'],
    error: KAFKA_ERROR,
  },
  rabbitmqctl: listing((rows) => `${BANNER}${rows.map((row) => row.join('\t')).join('\n')}\n`),
  'rabbitmqctl pretty_table': listing((rows) => `${BANNER}${rows.map(framed).join('\n\x1b(0tqqqnqqqu\x1b(B\n')}\n`),
  'rabbitmqctl csv': listing((rows) => rows.map((row) => `"${row.join('","')}"\n`).join('')),
  'rabbitmqctl json': listing(([, ...rows]) => {
    const objects = rows.map((row) =>
      JSON.stringify(Object.fromEntries(QUEUE_COLUMNS.map((name, at) => [name, row[at]]))),
    );
    return `[\n${objects.join('\n,')}\n]\n`;
  }),
  "RabbitMQ's plugin": RABBITMQ_PLUGIN,
};
