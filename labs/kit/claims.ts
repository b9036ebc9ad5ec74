/**
 * The claims under test: common statements about message queues.
 *
 * Invariant: an id never changes its meaning. Labs refer to the ids, and reports print the texts.
 */
import type { ClaimKind, ClaimText } from '@mqlab/reports/run-data.ts';

const SECTIONS: Readonly<Record<string, readonly (readonly [id: string, kinds: string, text: string])[]>> = {
  '1 Why a queue': [
    ['C01', 'B', 'Decoupling: consumers can be added, removed or down without any change to the producer.'],
    [
      'C02',
      'B',
      'Asynchrony: a call chain of 3, 300, 450 and 200 ms takes 953 ms. With a queue, the caller waits only for its own write and the send.',
    ],
    [
      'C03',
      'B',
      'Peak shaving: 10,000 requests per second overload a system that handles 1,000. With a queue in front, it survives and drains the backlog later.',
    ],
    [
      'C04',
      'B',
      'A queue has costs: lower availability, more complexity (duplicates, loss, ordering) and no consistency across systems.',
    ],
  ],
  '2 Two models': [
    ['C05', 'MB', 'Point-to-point: at most one consumer receives a message, and the message is then deleted.'],
    ['C06', 'MB', 'Publish/subscribe: every subscriber receives every message, and reading deletes nothing.'],
    [
      'C07',
      'MB',
      'Consumers in one consumer group share the messages, like a queue. Consumers in separate groups each receive all of them.',
    ],
    [
      'C08',
      'B',
      'Pull lets a consumer set its own pace, while push overruns a slow consumer. Long polling avoids the busy loop of pull.',
    ],
  ],
  '3 Topics, partitions, offsets': [
    ['C10', 'M', 'A topic is split into partitions. Each is an append-only log, and they are spread across brokers.'],
    ['C11', 'M', 'An offset is a 64-bit number that permanently identifies one record in a partition.'],
    ['C12', 'B', 'Order is guaranteed within a partition, but not across partitions.'],
    ['C13', 'M', 'A record goes to its explicit partition, otherwise by the hash of its key, otherwise round-robin.'],
    ['C14', 'M', 'A custom partitioner can route records by any rule.'],
    [
      'C15',
      'M',
      'Within a consumer group, a partition has at most one consumer. Extra consumers are idle until a member leaves.',
    ],
    ['C16', 'M', 'A consumer can seek to any offset, to the beginning, to the end or to a timestamp.'],
    ['C17', 'M', 'Messages stay until retention deletes them, whether or not they were read.'],
  ],
  '4 Producer': [
    [
      'C20',
      'M',
      'The producer path is: interceptors, serializer, partitioner, record accumulator, sender, broker, callback.',
    ],
    ['C21', 'MB', 'batch.size and linger.ms decide when a batch is sent, and batching increases throughput.'],
    ['C22', 'F', 'Raising buffer.memory to 64 MiB increases producer throughput.'],
    ['C23', 'M', 'Fire-and-forget, asynchronous and synchronous sends differ measurably.'],
    ['C24', 'M', 'A failed send is retried. Its buffer memory is released on success.'],
    [
      'C25',
      'MB',
      'acks=0 does not wait, acks=1 waits for the leader, and acks=all waits for the in-sync replicas (ISR).',
    ],
    [
      'C26',
      'B',
      'acks=0 can lose messages. acks=1 loses them when the leader fails before a follower has replicated them.',
    ],
    ['C27', 'B', 'acks=all never loses messages.'],
    ['C28', 'B', 'acks=all with one replica, or with min.insync.replicas=1, is no safer than acks=1.'],
    [
      'C29',
      'B',
      'Full reliability is acks=all, at least two replicas, min.insync.replicas of at least 2, and unlimited retries.',
    ],
    ['C30', 'F', 'Stronger acks cost throughput and latency.'],
  ],
  '5 Duplicates, idempotence, transactions, order': [
    [
      'C31',
      'B',
      'If the leader fails after replication but before its response, the retry writes a duplicate, even with acks=all.',
    ],
    [
      'C32',
      'MB',
      'With idempotence, the broker deduplicates batches by producer id, partition and sequence number. It is on by default.',
    ],
    [
      'C33',
      'B',
      'Idempotence covers one partition and one producer session. A restarted producer can write duplicates.',
    ],
    [
      'C34',
      'MB',
      'A transaction builds on idempotence. It makes writes to several partitions and offset commits atomic, even across restarts.',
    ],
    [
      'C35',
      'MB',
      'The broker tracks the last five batches of a producer, so retries keep their order with up to five requests in flight.',
    ],
    ['C36', 'B', 'Without idempotence, and with more than one request in flight, a retry reorders records.'],
    [
      'C37',
      'MB',
      'At-most-once, at-least-once and exactly-once delivery can each be built, and they differ after a crash.',
    ],
  ],
  '6 Replication and leadership': [
    ['C40', 'M', 'Clients connect to the leader of a partition, and followers fetch from it.'],
    ['C41', 'M', 'A follower that lags for longer than replica.lag.time.max.ms is removed from the ISR.'],
    [
      'C42',
      'MB',
      'The log end offset (LEO) is the last offset plus one. The high watermark is the smallest LEO in the ISR, and consumers read only below it.',
    ],
    [
      'C43',
      'MB',
      'After a failure, replicas truncate their logs to match the leader. This alone prevents neither loss nor duplicates.',
    ],
    ['C44', 'MB', 'The controller monitors the brokers and elects the first live in-sync replica in assignment order.'],
    ['C45', 'M', 'Replicas are spread evenly across brokers, with staggered placement.'],
    ['C46', 'B', 'No single broker failure makes a replicated partition unavailable for long.'],
    [
      'C47',
      'MB',
      'A Raft quorum of controllers (KRaft) replaces ZooKeeper. Losing the quorum stops leader elections, but not traffic.',
    ],
  ],
  '7 Storage': [
    [
      'C50',
      'M',
      'A partition is a directory of segments (log, offset index, time index), named by their base offsets.',
    ],
    ['C51', 'M', 'The index is sparse, with an entry about every 4 KiB, and stores relative offsets.'],
    ['C52', 'MB', 'An offset is found by binary search over segments, then over the index, then by a short scan.'],
    ['C53', 'M', 'Retention deletes whole segments, by time and by size.'],
    ['C54', 'MB', 'Compaction keeps the last value of each key.'],
    ['C55', 'F', 'Sequential writes reach about 600 MB/s, and random writes are orders of magnitude slower.'],
    ['C56', 'F', 'The page cache and zero-copy make reading cheap.'],
    ['C57', 'F', 'Kafka handles about two million writes per second.'],
    ['C58', 'F', 'Hard disks and SSDs have similar sequential speed but differ in random access.'],
  ],
  '8 Consumer': [
    [
      'C60',
      'M',
      'Committed offsets are stored in the compacted topic __consumer_offsets, keyed by group, topic and partition.',
    ],
    ['C61', 'MB', 'Auto-commit is on by default, with an interval of 5 s.'],
    [
      'C62',
      'MB',
      'commitSync blocks and retries, and commitAsync does neither. Both commit the highest offset of the last poll.',
    ],
    ['C63', 'M', 'auto.offset.reset is earliest, latest (the default) or none (an error).'],
    [
      'C64',
      'MB',
      'The range, round-robin, sticky and cooperative-sticky assignors move different numbers of partitions in a rebalance.',
    ],
    ['C65', 'MB', 'A slow or dead consumer is removed from its group, and its uncommitted records are consumed again.'],
    ['C66', 'B', 'Committing before processing can lose messages. Processing before committing can duplicate them.'],
    ['C67', 'B', 'Auto-commit with a hand-off to an in-memory queue loses the queued records in a crash.'],
    [
      'C68',
      'B',
      'Only a transaction over both the result and the offset avoids loss and duplicates. Outside Kafka, the offset must be stored with the result.',
    ],
  ],
  '9 Duplicates, ordering and backlogs in the consumer': [
    ['C70', 'B', 'A consumer is idempotent if it looks up the primary key, and updates instead of inserting.'],
    ['C71', 'B', 'A consumer is idempotent if its write is naturally idempotent, such as Redis SET.'],
    ['C72', 'B', 'A consumer is idempotent if it checks a global message id in Redis before processing.'],
    ['C73', 'B', 'A consumer is idempotent if the database has a unique constraint.'],
    ['C74', 'B', 'With one partition and a multi-threaded consumer, order is lost.'],
    [
      'C75',
      'B',
      'Hashing keys to N in-memory queues with one worker each keeps per-key order, and throughput grows with N.',
    ],
    [
      'C76',
      'BF',
      'A backlog of hours drains about ten times faster through a temporary topic with ten times the partitions and consumers.',
    ],
    ['C77', 'BF', 'More partitions with as many consumers, or larger fetches, speed up slow consumption.'],
    ['C78', 'B', 'Messages that expire unread are lost from the queue and must be backfilled from the source.'],
    [
      'C79',
      'B',
      'A message that always fails is retried a few times and then sent to a dead-letter queue (DLQ), so the others can proceed.',
    ],
  ],
  '10 Capacity': [
    [
      'C80',
      'F',
      'A million daily users with 100 messages each produce about 1,150 messages per second on average, and about 20 MB/s at peak.',
    ],
    ['C81', 'F', 'Brokers = 2 × (peak MB/s × replicas / 100) + 1, which gives 3.'],
    ['C82', 'F', 'Disk = 100 GB per day × 2 replicas × 3 days / 0.7, which is about 1 TB.'],
    ['C83', 'F', 'Memory = 10 to 15 GB of heap + page cache for a quarter of a 1 GiB segment per leader partition.'],
    [
      'C84',
      'F',
      'The number of partitions and consumers is the target throughput divided by the measured throughput of one.',
    ],
    ['C85', 'F', 'The capacity model predicts the ingress of a network-bound Apache Kafka cluster within 15 %.'],
    ['C86', 'F', 'The capacity model predicts the time to rebuild a broker and to drain a backlog within 25 %.'],
    ['C87', 'F', 'The capacity model predicts the bytes on disk within 5 %.'],
  ],
  '11 Which queue': [
    [
      'C90',
      'F',
      'On one machine, ActiveMQ and RabbitMQ handle tens of thousands of messages per second, and RocketMQ and Kafka hundreds of thousands.',
    ],
    [
      'C91',
      'F',
      "Kafka's throughput drops sharply from tens to hundreds of topics, while RocketMQ's drops little at hundreds or thousands.",
    ],
    ['C92', 'F', 'RabbitMQ has microsecond latency, and the others have millisecond latency.'],
    ['C93', 'B', 'ActiveMQ occasionally loses messages. RocketMQ and Kafka can be configured to lose none.'],
    ['C94', 'B', 'RabbitMQ stores a queue on one node, while Kafka spreads a topic across machines.'],
    ['C95', 'M', 'A cluster is monitored with a dashboard of brokers, topics, partitions, ISR and consumer lag.'],
    ['C96', 'M', 'Application frameworks work with this broker as they do with Apache Kafka.'],
    [
      'C97',
      'M',
      'A queue that you design should scale, write sequentially, replicate with leader election, and be able to lose nothing.',
    ],
  ],
};

export const CLAIMS: readonly ClaimText[] = Object.entries(SECTIONS).flatMap(([group, claims]) =>
  claims.map(([id, kinds, text]) => ({
    id,
    kinds: [...kinds] as ClaimKind[],
    group,
    text,
  })),
);

const byId = new Map(CLAIMS.map((claim) => [claim.id, claim]));

/** Returns the text of a claim. An unknown id is a bug in the calling lab. */
export function claim(id: string): ClaimText {
  const found = byId.get(id);
  if (found === undefined) throw new Error(`Unknown claim ${id}. Claim ids range from C01 to C97`);
  return found;
}
