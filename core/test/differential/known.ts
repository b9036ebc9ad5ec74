// The known differences from Apache Kafka, with reasons. Any other difference fails the run. Each row is as narrow as
// its reason. `npm run docs` copies the reasons into core/docs/differences.md, so write them for users.
import type { Difference } from './compare.ts';
import type { Pair } from './play.ts';

export interface Known {
  readonly reason: string;
  readonly api?: string | readonly string[];
  readonly path?: RegExp;
  readonly what?: RegExp;
  readonly flow?: RegExp;
  readonly versions?: (version: number) => boolean;
  readonly when?: (difference: Difference, pair: Pair) => boolean;
}

/** Settings whose value says where a broker runs, or which way it was started. */
const ownSettings =
  /\.configs\.(controller\.quorum\.voters|listener\.security\.protocol\.map|listeners|log\.dirs)\.(value|synonyms|configSource)/;

export const KNOWN: readonly Known[] = [
  {
    reason: 'Errors have a message also where Kafka returns only the code.',
    path: /[eE]rrorMessage$/,
    when: ({ ours, kafka }) => ours === 'some words' && kafka === null,
  },
  {
    reason: 'Kafka Streams’ own groups (88, 89) are not built.',
    api: 'ApiVersions',
    path: /^apiKeys\.(88|89)$/,
  },
  {
    reason:
      'The metadata log is written at metadata.version 25 (Kafka 4.0), and only what works is finalized: no streams groups.',
    api: 'ApiVersions',
    path: /^(supportedFeatures|finalizedFeatures)\.(metadata\.version|streams\.version)/,
  },
  {
    reason: 'The ISR is listed in the order of joining. Kafka lists it in hash order.',
    flow: /^(eligible leader replicas|reassignments with a stopped broker) /,
    what: /^a member of the ELR is elected$|, after the broker returns$/,
    path: /\.isrNodes\[\d\]$/,
    when: ({ ours, kafka }) => typeof ours === 'number' && typeof kafka === 'number',
  },
  {
    reason:
      'A replica that a reassignment removes is not an eligible leader, because its log is deleted. Kafka lists it in the ELR.',
    flow: /^reassignments with a stopped broker /,
    what: /^the ISR ends below min\.insync\.replicas$/,
    path: /\.eligibleLeaderReplicas/,
  },
  {
    reason:
      'A replica with an empty disk is not elected as the last known leader. Kafka elects it once the ELR is empty, and the other replicas truncate their logs to zero.',
    flow: /^eligible leader replicas /,
    what: /^the last leader returns with an empty disk$/,
    path: /\.lastKnownElr\[0\]$/,
  },
  {
    reason: 'A negative load factor for the cleaner is rejected. Kafka accepts it.',
    api: 'IncrementalAlterConfigs',
    what: /^a load factor below 0$/,
  },
  {
    reason:
      'Of two topics in one request whose metric names collide, such as `a.b` and `a_b`, the second is rejected. Kafka creates both.',
    api: 'CreateTopics',
    what: /^a name that collides$/,
    path: /^topics\.topics_v\d_made\./,
  },
  {
    reason: 'Listeners, directories and voters have the defaults above.',
    api: 'DescribeConfigs',
    path: ownSettings,
  },
  {
    reason: 'Broker settings have no documentation text.',
    api: 'DescribeConfigs',
    path: /\.documentation$/,
    when: ({ ours }) => ours === null,
  },
  {
    reason: 'An unknown operation gets `INVALID_REQUEST`. Kafka returns `UNKNOWN_SERVER_ERROR`.',
    api: 'IncrementalAlterConfigs',
    what: /^operation 9$/,
  },
  {
    reason:
      'An ACL with a value that only a filter may have gets `INVALID_REQUEST`. Kafka returns `UNKNOWN_SERVER_ERROR`.',
    api: 'CreateAcls',
    path: /^results\[\d\]\.errorCode$/,
    what: /^what only a filter may say$/,
  },
  {
    reason:
      'A regular expression is resolved in the heartbeat that has it. Kafka bumps the epoch in a later heartbeat.',
    api: ['ConsumerGroupHeartbeat', 'ConsumerGroupDescribe'],
    path: /([eE]poch)$/,
    flow: /^consumer group v1$/,
    what: /^(an expression|both|empty)$/,
  },
  {
    reason: 'The metadata logs have other lengths, and Kafka’s own leader was elected more often.',
    api: 'DescribeQuorum',
    path: /\.(leaderEpoch|highWatermark|logEndOffset)$/,
  },
  {
    reason: 'A quorum of one in the broker’s own process: it has a directory, and no listener of its own.',
    api: 'DescribeQuorum',
    path: /(replicaDirectoryId|\.listeners\.[A-Z]+)$/,
  },
  {
    reason:
      'A write with another transactional id gets `INVALID_PRODUCER_ID_MAPPING`. Kafka does not verify it again, and checks only its sequence.',
    api: 'Produce',
    what: /^of another id$/,
  },
  {
    reason:
      'A producer with an older epoch is fenced immediately. Kafka first aborts the open transaction of the current producer, and fences it too.',
    flow: /^an older producer while a transaction is open/,
    api: ['InitProducerId', 'EndTxn'],
    what: /older/,
  },
  {
    reason: 'The protocol specifies -1 for an unknown leader. Kafka sends 0, which makes franz-go look for broker 0.',
    api: ['ShareFetch', 'ShareAcknowledge', 'DescribeQuorum'],
    path: /\.(leaderId|leaderEpoch)$/,
    when: ({ ours, kafka }) => ours === -1 && kafka === 0,
  },
  {
    reason: 'A request for an unknown partition gets a response. Kafka sends none.',
    api: 'DescribeShareGroupOffsets',
    what: /^unknown partition$/,
    when: (_, { kafka }) => kafka.kind === 'timeout',
  },
  {
    reason: 'Topics that the client may not describe come last. Kafka lists them in hash order.',
    api: 'DescribeTopicPartitions',
    flow: /^access /,
    path: /^topics\[\d\]\.name$/,
  },
  {
    reason: 'The error for a negative sequence has no log start offset.',
    api: 'Produce',
    what: /^a negative sequence$/,
    path: /logStartOffset$/,
  },
];

export function explain(pair: Pair, difference: Difference): Known | undefined {
  return KNOWN.find(
    (each) =>
      (each.api === undefined || each.api === pair.api || (Array.isArray(each.api) && each.api.includes(pair.api))) &&
      (each.path?.test(difference.path) ?? true) &&
      (each.what?.test(pair.what) ?? true) &&
      (each.flow?.test(pair.flow) ?? true) &&
      (each.versions?.(pair.version) ?? true) &&
      (each.when?.(difference, pair) ?? true),
  );
}
