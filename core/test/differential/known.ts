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
    reason: 'mqlab adds a message to some errors for which Kafka returns only the code.',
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
    reason: 'mqlab lists ISR members in the order in which they joined. Kafka uses hash order.',
    flow: /^(eligible leader replicas|reassignments with a stopped broker) /,
    what: /^a member of the ELR is elected$|, after the broker returns$/,
    path: /\.isrNodes\[\d\]$/,
    when: ({ ours, kafka }) => typeof ours === 'number' && typeof kafka === 'number',
  },
  {
    reason:
      'When a reassignment removes a replica, mqlab omits it from the eligible leader replicas (ELR), because its log is deleted. Kafka lists it.',
    flow: /^reassignments with a stopped broker /,
    what: /^the ISR ends below min\.insync\.replicas$/,
    path: /\.eligibleLeaderReplicas/,
  },
  {
    reason:
      'If the last known leader returns with an empty disk, mqlab does not elect it. Kafka does if no eligible replica remains, and the followers then truncate their logs to zero.',
    flow: /^eligible leader replicas /,
    what: /^the last leader returns with an empty disk$/,
    path: /\.lastKnownElr\[0\]$/,
  },
  {
    reason: 'mqlab rejects a negative `log.cleaner.io.buffer.load.factor`. Kafka accepts it.',
    api: 'IncrementalAlterConfigs',
    what: /^a load factor below 0$/,
  },
  {
    reason:
      'If one request creates two topics whose metric names collide, such as `a.b` and `a_b`, mqlab rejects the second. Kafka creates both.',
    api: 'CreateTopics',
    what: /^a name that collides$/,
    path: /^topics\.topics_v\d_made\./,
  },
  {
    reason: 'The settings for listeners, log directories and quorum voters show [mqlab’s defaults](#defaults).',
    api: 'DescribeConfigs',
    path: ownSettings,
  },
  {
    reason: 'mqlab returns no documentation text for broker settings.',
    api: 'DescribeConfigs',
    path: /\.documentation$/,
    when: ({ ours }) => ours === null,
  },
  {
    reason:
      'An operation other than set, delete, append or subtract gets `INVALID_REQUEST`. Kafka returns `UNKNOWN_SERVER_ERROR`.',
    api: 'IncrementalAlterConfigs',
    what: /^operation 9$/,
  },
  {
    reason:
      'Creating an ACL with `ANY` or `MATCH`, which are valid only in filters, gets `INVALID_REQUEST`. Kafka returns `UNKNOWN_SERVER_ERROR`.',
    api: 'CreateAcls',
    path: /^results\[\d\]\.errorCode$/,
    what: /^what only a filter may say$/,
  },
  {
    reason:
      'mqlab resolves a regex subscription in the heartbeat that sends it. Kafka resolves it later, so the group epoch rises later.',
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
      'A batch sent with the wrong transactional id gets `INVALID_PRODUCER_ID_MAPPING`. Kafka skips this check if the sender already has an open transaction on the partition.',
    api: 'Produce',
    what: /^of another id$/,
  },
  {
    reason:
      'If a producer initializes with an outdated epoch, mqlab fences only that producer. Kafka also fences the current producer, and aborts its open transaction.',
    flow: /^an older producer while a transaction is open/,
    api: ['InitProducerId', 'EndTxn'],
    what: /older/,
  },
  {
    reason:
      'mqlab sends -1 for an unknown leader, as the protocol specifies. Kafka sends 0, which makes franz-go look for broker 0.',
    api: ['ShareFetch', 'ShareAcknowledge', 'DescribeQuorum'],
    path: /\.(leaderId|leaderEpoch)$/,
    when: ({ ours, kafka }) => ours === -1 && kafka === 0,
  },
  {
    reason: 'mqlab responds to a request for an unknown partition. Kafka never responds.',
    api: 'DescribeShareGroupOffsets',
    what: /^unknown partition$/,
    when: (_, { kafka }) => kafka.kind === 'timeout',
  },
  {
    reason: 'mqlab lists unauthorized topics last. Kafka lists them in hash order.',
    api: 'DescribeTopicPartitions',
    flow: /^access /,
    path: /^topics\[\d\]\.name$/,
  },
  {
    reason: 'When mqlab rejects a negative sequence number, its response omits the log start offset.',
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
