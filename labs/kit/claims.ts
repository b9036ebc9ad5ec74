/**
 * The claims under test: common statements about message queues.
 *
 * Labs refer to the ids. Reports and questions quote the texts, so a verdict judges exactly the sentence written here,
 * in English and in Chinese. Invariant: an id always refers to the same subject.
 */
import type { ClaimKind, ClaimText } from '@mqlab/reports/run-data.ts';

const SECTIONS: Readonly<Record<string, readonly (readonly [id: string, kinds: string, text: string, zh?: string])[]>> =
  {
    '1 Why a queue': [
      [
        'C01',
        'B',
        'With a queue, consumers can be added, removed or down without any change to the producer.',
        '有了队列，消费者增加、下线或宕机，生产者都不用改。',
      ],
      ['C02', 'B', 'A queue makes a request faster.', '用了队列，请求就变快了。'],
      [
        'C03',
        'B',
        'A queue absorbs traffic spikes that would overload the service behind it.',
        '队列能削峰，下游扛不住的流量它都能扛住。',
      ],
      [
        'C04',
        'B',
        'A queue has costs: another dependency, more complexity, and no transaction across services.',
        '队列有代价：多一个依赖，系统更复杂，服务之间也没有事务。',
      ],
    ],
    '2 Two models': [
      [
        'C05',
        'MB',
        'In a point-to-point queue, only one consumer receives a message, and the message is then deleted.',
        '点对点模式下，一条消息只会被一个消费者收到，然后就被删除。',
      ],
      [
        'C06',
        'MB',
        'Publish/subscribe: every subscriber receives every message, and reading deletes nothing.',
        '发布/订阅模式下，每个订阅者都收到每条消息，读取不会删除消息。',
      ],
      [
        'C07',
        'MB',
        'Consumers in one consumer group share the messages, and separate groups each receive all of them.',
        '同一个消费者组内分摊消息，不同的组各自收到全部消息。',
      ],
      [
        'C08',
        'B',
        'Pull lets a consumer set its own pace, while push overruns a slow consumer. Long polling avoids the busy loop of pull.',
        '拉模式让消费者自己控制速度，推模式会压垮慢消费者。长轮询避免了拉模式的空转。',
      ],
    ],
    '3 Topics, partitions, offsets': [
      [
        'C10',
        'M',
        'A topic is split into partitions. Each is an append-only log, and they are spread across brokers.',
        '主题分成多个分区，每个分区是只追加的日志，分布在不同的 broker 上。',
      ],
      [
        'C11',
        'M',
        'An offset is a 64-bit number that permanently identifies one record in a partition.',
        'offset 是一个 64 位整数，永久标识分区里的一条消息。',
      ],
      [
        'C12',
        'B',
        'Order is guaranteed within a partition, but not across partitions.',
        '分区内有序，跨分区不保证顺序。',
      ],
      ['C13', 'M', 'Records with the same key always go to the same partition.', 'key 相同的消息总是进入同一个分区。'],
      ['C14', 'M', 'A custom partitioner can route records by any rule.', '自定义分区器可以按任意规则路由消息。'],
      [
        'C15',
        'M',
        'Within a consumer group, a partition has at most one consumer. Extra consumers are idle until a member leaves.',
        '消费者组内，一个分区最多分配给一个消费者。多出来的消费者空闲，直到有成员退出。',
      ],
      [
        'C16',
        'M',
        'A consumer can seek to any offset, to the beginning, to the end or to a timestamp.',
        '消费者可以 seek 到任意 offset、开头、末尾或某个时间戳。',
      ],
      [
        'C17',
        'M',
        'Retention deletes messages whether or not they were read, and reading deletes nothing.',
        '消息到期就删，不管有没有被消费；消费本身不会删除消息。',
      ],
    ],
    '4 Producer': [
      [
        'C20',
        'M',
        'The producer path is: interceptors, serializer, partitioner, record accumulator, sender, broker, callback.',
        '发送流程是：拦截器、序列化器、分区器、消息累加器、Sender 线程、broker、回调。',
      ],
      [
        'C21',
        'MB',
        'batch.size and linger.ms decide when a batch is sent, and linger.ms defaults to 0.',
        'batch.size 和 linger.ms 决定批次何时发送，linger.ms 默认是 0。',
      ],
      [
        'C22',
        'F',
        'Raising buffer.memory to 64 MiB generally increases producer throughput.',
        '把 buffer.memory 调到 64 MiB 通常能提高生产者吞吐。',
      ],
      [
        'C23',
        'M',
        'Synchronous sends have far lower throughput than asynchronous ones.',
        '同步发送的吞吐远低于异步发送。',
      ],
      [
        'C24',
        'M',
        'A failed send is retried. Its buffer memory is released on success.',
        '发送失败会重试，成功后释放占用的缓冲区。',
      ],
      [
        'C25',
        'MB',
        'acks=0 does not wait, acks=1 waits for the leader, and acks=all waits for the in-sync replicas (ISR).',
        'acks=0 不等确认，acks=1 等 leader 写入，acks=all 等 ISR 全部写入。',
      ],
      [
        'C26',
        'B',
        'acks=0 can lose messages. acks=1 loses them when the leader fails before a follower has replicated them.',
        'acks=0 可能丢消息。acks=1 时，leader 在 follower 复制之前宕机也会丢。',
      ],
      ['C27', 'B', 'With acks=all, Kafka never loses a message.', '设置了 acks=all，Kafka 就不会丢消息。'],
      [
        'C28',
        'B',
        'acks=all with one replica, or with min.insync.replicas=1, is no safer than acks=1.',
        '只有一个副本或 min.insync.replicas=1 时，acks=all 并不比 acks=1 安全。',
      ],
      [
        'C29',
        'B',
        'With acks=all, min.insync.replicas=2 and retries, no acknowledged message is lost.',
        'acks=all、min.insync.replicas=2 再加上重试，已确认的消息就不会丢。',
      ],
      ['C30', 'F', 'Stronger acks cost throughput and latency.', 'acks 越严格，吞吐越低，延迟越高。'],
      ['C193', 'M', 'Records without a key go to the partitions round-robin.', '没有 key 的消息会轮询发往各个分区。'],
    ],
    '5 Duplicates, idempotence, transactions, order': [
      [
        'C31',
        'B',
        'If the leader fails after replication but before its response, the retry writes a duplicate, even with acks=all.',
        'leader 复制完成、还没响应就宕机，重试会造成重复写入，acks=all 也一样。',
      ],
      [
        'C32',
        'MB',
        'Idempotence is on by default, so producer retries never write duplicates.',
        '幂等默认开启，所以生产者重试不会造成重复写入。',
      ],
      [
        'C33',
        'B',
        'Even an idempotent producer can write duplicates, for example after a restart.',
        '幂等生产者也可能重复写入，比如重启之后。',
      ],
      [
        'C34',
        'MB',
        'With Kafka transactions, each input record yields its result exactly once, even across restarts.',
        '用了 Kafka 事务，每条输入的结果都恰好出现一次，重启也不例外。',
      ],
      [
        'C35',
        'MB',
        'The broker tracks the last five batches of a producer, so retries keep their order with up to five requests in flight.',
        'broker 记录每个生产者最近五个批次，所以最多五个在途请求时，重试不会乱序。',
      ],
      [
        'C36',
        'B',
        'Without idempotence, and with more than one request in flight, a retry can reorder records.',
        '不开幂等且在途请求多于一个时，重试可能造成乱序。',
      ],
      [
        'C37',
        'MB',
        'At-most-once, at-least-once and exactly-once delivery can each be built, and they differ after a crash.',
        '至多一次、至少一次和精确一次都能实现，区别体现在宕机之后。',
      ],
    ],
    '6 Replication and leadership': [
      [
        'C40',
        'M',
        'Clients connect to the leader of a partition, and followers fetch from it.',
        '客户端连接分区的 leader，follower 从 leader 拉取数据。',
      ],
      [
        'C41',
        'M',
        'A follower that lags for longer than replica.lag.time.max.ms is removed from the ISR.',
        'follower 落后超过 replica.lag.time.max.ms 就会被移出 ISR。',
      ],
      [
        'C42',
        'MB',
        'The log end offset (LEO) is the last offset plus one. The high watermark is the smallest LEO in the ISR, and consumers read only below it.',
        'LEO 是最后一条消息的 offset 加一。高水位是 ISR 中最小的 LEO，消费者只能读到高水位之前。',
      ],
      [
        'C43',
        'MB',
        'After a failover, replicas truncate their logs to match the new leader, and no acknowledged record is lost.',
        '故障切换后，副本按新 leader 截断日志，已确认的消息不会丢。',
      ],
      [
        'C44',
        'MB',
        'The controller monitors the brokers and elects the first live in-sync replica in assignment order.',
        'controller 监控各个 broker，按副本分配顺序选第一个存活的 ISR 成员当 leader。',
      ],
      [
        'C45',
        'M',
        'Replicas are spread evenly across brokers, with staggered placement.',
        '副本错开放置，均匀分布在各个 broker 上。',
      ],
      [
        'C46',
        'B',
        'No single broker failure makes a replicated partition unavailable for long.',
        '只要有多副本，一台 broker 宕机不会让分区长时间不可用。',
      ],
      [
        'C47',
        'MB',
        'Losing the KRaft controller quorum stops leader elections, but existing leaders keep serving traffic.',
        'KRaft controller 失去多数派后无法选主，但现有的 leader 仍然可以读写。',
      ],
      [
        'C191',
        'M',
        'Producers watch ZooKeeper to learn when the leader of a partition changes.',
        '生产者通过监听 ZooKeeper 感知分区 leader 的变化。',
      ],
    ],
    '7 Storage': [
      [
        'C50',
        'M',
        'A partition is a directory of segments (log, offset index, time index), named by their base offsets.',
        '分区是一个目录，里面是按起始 offset 命名的日志段（日志、offset 索引、时间索引）。',
      ],
      [
        'C51',
        'M',
        'The index is sparse, with an entry about every 4 KiB, and stores relative offsets.',
        '索引是稀疏的，大约每 4 KiB 一条，存的是相对 offset。',
      ],
      [
        'C52',
        'MB',
        'An offset is found by binary search over segments, then over the index, then by a short scan.',
        '查找 offset：先二分查找日志段，再二分查找索引，最后顺序扫描一小段。',
      ],
      ['C53', 'M', 'Retention deletes whole segments, by time and by size.', '保留策略按时间和大小删除整个日志段。'],
      ['C54', 'MB', 'Compaction keeps the last value of each key.', '日志压实保留每个 key 的最新值。'],
      [
        'C55',
        'F',
        'Sequential writes reach about 600 MB/s, and random writes are orders of magnitude slower.',
        '磁盘顺序写能到约 600 MB/s，随机写要慢几个数量级。',
      ],
      ['C56', 'F', 'The page cache and zero-copy make reading cheap.', '页缓存和零拷贝让读取的开销很小。'],
      ['C57', 'F', 'Kafka handles about two million writes per second.', 'Kafka 每秒能处理约两百万次写入。'],
      [
        'C58',
        'F',
        'Hard disks and SSDs have similar sequential speed but differ in random access.',
        '机械硬盘和 SSD 的顺序读写速度相近，差别在随机访问。',
      ],
      ['C192', 'M', 'A partition is one file on disk.', '一个分区就是磁盘上的一个文件。'],
    ],
    '8 Consumer': [
      [
        'C60',
        'M',
        'Committed offsets are stored in the compacted topic __consumer_offsets, keyed by group, topic and partition.',
        '已提交的 offset 存在压实主题 __consumer_offsets 里，key 是消费者组、主题和分区。',
      ],
      ['C61', 'MB', 'Auto-commit is on by default, with an interval of 5 s.', '自动提交默认开启，间隔 5 秒。'],
      [
        'C62',
        'MB',
        'commitSync blocks and retries, and commitAsync does neither. Both commit the highest offset of the last poll.',
        'commitSync 会阻塞并重试，commitAsync 都不会。两者提交的都是上一次 poll 的最大 offset。',
      ],
      [
        'C63',
        'M',
        'auto.offset.reset is earliest, latest (the default) or none (an error).',
        'auto.offset.reset 可以是 earliest、latest（默认）或 none（报错）。',
      ],
      [
        'C64',
        'MB',
        'The range, round-robin and sticky assignors move different numbers of partitions in a rebalance.',
        '再平衡时，range、round-robin 和 sticky 分配策略迁移的分区数不同。',
      ],
      [
        'C65',
        'MB',
        'A slow or dead consumer is removed from its group, and its uncommitted records are consumed again.',
        '消费者太慢或宕机会被移出消费者组，它没提交的消息会被重新消费。',
      ],
      [
        'C66',
        'B',
        'Committing before processing can lose messages. Processing before committing can duplicate them.',
        '先提交再处理可能丢消息，先处理再提交可能重复消费。',
      ],
      [
        'C67',
        'B',
        'Auto-commit with a hand-off to an in-memory queue loses the queued records in a crash.',
        '自动提交加内存队列，宕机时会丢掉队列里还没处理的消息。',
      ],
      [
        'C68',
        'B',
        'Committing the result and the offset in one transaction prevents both loss and duplicates.',
        '把处理结果和 offset 放在一个事务里提交，就既不丢也不重。',
      ],
      ['C190', 'B', 'Duplicate consumption comes from acks=0 or acks=1.', '重复消费是 acks=0 或 acks=1 造成的。'],
    ],
    '9 Duplicates, ordering and backlogs in the consumer': [
      [
        'C70',
        'B',
        'Looking up the primary key, and updating instead of inserting, makes a consumer idempotent.',
        '先按业务 ID 查，有就更新，没有就插入，消费就幂等了。',
      ],
      [
        'C71',
        'B',
        'A consumer is idempotent if its write is naturally idempotent, such as Redis SET.',
        '写操作天然幂等（比如 Redis SET），消费就幂等了。',
      ],
      [
        'C72',
        'B',
        'Checking the message id in Redis before processing makes a consumer idempotent.',
        '处理之前先查一下 Redis 里有没有这个消息 ID，消费就幂等了。',
      ],
      [
        'C73',
        'B',
        'A unique constraint in the database makes a consumer idempotent.',
        '有了数据库的唯一约束，消费就幂等了。',
      ],
      [
        'C74',
        'B',
        'A consumer with a thread pool can reorder messages, even from a single partition.',
        '消费者用了线程池，即使只有一个分区也可能乱序。',
      ],
      [
        'C75',
        'B',
        'Hashing keys to in-memory queues, with one worker each, keeps per-key order and loses nothing.',
        '按 key 哈希到内存队列，每个队列一个线程，就能保序，也不会丢消息。',
      ],
      [
        'C76',
        'BF',
        'A temporary topic with ten times the partitions and consumers drains a backlog about ten times faster.',
        '建一个分区和消费者都多十倍的临时主题，积压就能快十倍消化完。',
      ],
      [
        'C77',
        'BF',
        'More consumers or larger fetches drain a backlog faster.',
        '加消费者或者加大每次拉取的量，就能更快消化积压。',
      ],
      [
        'C78',
        'B',
        'Messages that expire unread are lost from the queue and must be backfilled from the source.',
        '没消费就过期的消息已经从队列里丢了，只能从数据源补回来。',
      ],
      [
        'C79',
        'B',
        'It is safe to retry a failing message a few times, dead-letter it, and continue with the others.',
        '失败的消息重试几次后丢进死信队列，后面的照常消费，这样就没问题了。',
      ],
    ],
    '10 Capacity': [
      [
        'C80',
        'F',
        'A million daily users with 100 messages each produce about 1,150 messages per second on average, and about 20 MB/s at peak.',
        '一百万日活用户、每人 100 条消息，平均每秒约 1,150 条，峰值约 20 MB/s。',
      ],
      [
        'C81',
        'F',
        'Brokers = 2 × (peak MB/s × replicas / 100) + 1, which gives 3.',
        'broker 数 = 2 ×（峰值 MB/s × 副本数 / 100）+ 1，算出来是 3 台。',
      ],
      [
        'C82',
        'F',
        'Disk = 100 GB per day × 2 replicas × 3 days / 0.7, which is about 1 TB.',
        '磁盘 = 每天 100 GB × 2 副本 × 3 天 / 0.7，约 1 TB。',
      ],
      [
        'C83',
        'F',
        'Memory = 10 to 15 GB of heap + page cache for a quarter of a 1 GiB segment per leader partition.',
        '内存 = 10 到 15 GB 堆 + 页缓存，每个 leader 分区缓存 1 GiB 日志段的四分之一。',
      ],
      [
        'C84',
        'F',
        'The number of partitions and consumers is the target throughput divided by the measured throughput of one.',
        '分区数和消费者数 = 目标吞吐 / 单个的实测吞吐。',
      ],
      [
        'C85',
        'F',
        'The capacity model predicts the ingress of a network-bound Apache Kafka cluster within 15 %.',
        '容量模型对受网络限制的 Apache Kafka 集群的写入吞吐量，预测误差不超过 15%。',
      ],
      [
        'C86',
        'F',
        'The capacity model predicts the time to rebuild a broker and to drain a backlog within 25 %.',
        '容量模型对重建 broker 和消化积压所需时间的预测误差不超过 25%。',
      ],
      [
        'C87',
        'F',
        'The capacity model predicts the bytes on disk within 5 %.',
        '容量模型对磁盘占用的预测误差不超过 5%。',
      ],
    ],
    '11 Which queue': [
      [
        'C90',
        'F',
        'On one machine, RabbitMQ can reach tens of thousands of messages per second, and RocketMQ and Kafka over a hundred thousand.',
        '单机吞吐，RabbitMQ 能到万级，RocketMQ 和 Kafka 能到十万级。',
      ],
      [
        'C91',
        'F',
        "Kafka's throughput drops sharply from tens to hundreds of topics, while RocketMQ's drops little at hundreds or thousands.",
        '主题从几十个增加到几百个时，Kafka 的吞吐会大幅下降，而 RocketMQ 到几百、几千个也只是略降。',
      ],
      [
        'C92',
        'F',
        'RabbitMQ has microsecond latency, and the others have millisecond latency.',
        'RabbitMQ 的延迟是微秒级，其他的是毫秒级。',
      ],
      [
        'C93',
        'B',
        'ActiveMQ occasionally loses messages. RocketMQ and Kafka can be configured to lose none.',
        'ActiveMQ 偶尔会丢消息，RocketMQ 和 Kafka 经过配置可以做到不丢。',
      ],
      [
        'C94',
        'B',
        'RabbitMQ stores a queue on one node, while Kafka spreads a topic across machines.',
        'RabbitMQ 的一个队列存在一个节点上，Kafka 的一个主题分布在多台机器上。',
      ],
      [
        'C95',
        'M',
        'A dashboard of brokers, ISR and consumer lag reveals a blocked partition.',
        '有 broker、ISR 和消费 lag 的监控面板，就能发现被堵住的分区。',
      ],
      [
        'C96',
        'M',
        'Unchanged applications of common frameworks work with this broker.',
        '常见框架的应用不用修改就能连这个 broker 运行。',
      ],
      [
        'C97',
        'M',
        'A queue with partitions, sequential writes, replication and leader election scales and loses nothing.',
        '有了分区、顺序写、多副本和选主，队列就既能扩展又不丢消息。',
      ],
    ],
    '12 Delayed messages': [
      [
        'C101',
        'B',
        'A consumer can delay a message by sleeping until it is due.',
        '消费者 sleep 到点再处理，就能实现延迟消息。',
      ],
      [
        'C102',
        'B',
        'A TTL with a dead-letter exchange delivers each message on time.',
        'TTL 加死信交换机，每条消息都能按时投递。',
      ],
      ['C103', 'B', 'Delay levels can deliver a message after any delay.', '用延迟级别可以实现任意时长的延迟。'],
      [
        'C104',
        'B',
        'A timing wheel fires every timer, whatever its delay.',
        '不管延迟多久，时间轮都能触发每一个定时任务。',
      ],
    ],
    '13 Keys and hot partitions': [
      ['C105', 'F', 'Adding partitions fixes a hot key.', '增加分区就能解决热点 key。'],
      [
        'C106',
        'B',
        'Salting a hot key spreads its load and keeps its order.',
        '给热点 key 加盐，既能分散负载，又能保持顺序。',
      ],
      [
        'C107',
        'B',
        'A compound key spreads a hot key without breaking the order.',
        '用组合 key 打散热点，不会破坏顺序。',
      ],
    ],
    '14 The database and the queue': [
      [
        'C108',
        'B',
        'With the two writes in the right order, the database and the queue stay consistent.',
        '只要写库和发消息的顺序对，两边就能保持一致。',
      ],
      [
        'C109',
        'B',
        'A Kafka transaction makes the database write and the send atomic.',
        'Kafka 事务能保证写库和发消息的原子性。',
      ],
      ['C110', 'B', 'An outbox publishes each event exactly once.', '用了本地消息表，每个事件只会发送一次。'],
      [
        'C111',
        'B',
        'A half message with check-back is delivered only if the local transaction commits.',
        '半消息加事务回查，能保证只有本地事务提交后，消息才会投递。',
      ],
      ['C116', 'B', 'CDC delivers each database change exactly once.', 'CDC 对每条数据库变更只投递一次。'],
    ],
    '15 Back pressure': [
      [
        'C112',
        'B',
        'When consumers fall behind, Kafka slows the producers down.',
        '消费者跟不上时，Kafka 会让生产者慢下来。',
      ],
      ['C113', 'B', 'Sending is asynchronous, so it never blocks.', '发送是异步的，所以不会阻塞。'],
    ],
    '16 RabbitMQ': [
      [
        'C114',
        'B',
        'A publisher confirm means that the message is in a queue.',
        '收到 publisher confirm，就说明消息已经进了队列。',
      ],
      [
        'C115',
        'B',
        'In a RabbitMQ cluster, a queue stays available when one node fails.',
        'RabbitMQ 集群挂掉一个节点，队列仍然可用。',
      ],
      [
        'C145',
        'B',
        'An exchange keeps a message until a matching queue is bound.',
        '交换机会先存着消息，等有队列绑定了再投递。',
      ],
      [
        'C146',
        'B',
        'The messages of one RabbitMQ queue are processed in order.',
        'RabbitMQ 同一个队列里的消息会按顺序处理。',
      ],
      ['C147', 'B', 'A requeued message always goes to the back of the queue.', '重新入队的消息总是排到队尾。'],
    ],
    '17 Client defaults': [
      [
        'C117',
        'B',
        'With default settings, a consumer processes every message at least once.',
        '用默认配置，消费者对每条消息至少处理一次。',
      ],
      [
        'C118',
        'B',
        'With default settings, a successful send survives a leader change.',
        '用默认配置，发送成功的消息在切换 leader 后也不会丢。',
      ],
      [
        'C119',
        'B',
        'With default settings, a producer writes each message only once.',
        '用默认配置，生产者不会把一条消息写两次。',
      ],
    ],
    '18 Flash sales and caches': [
      [
        'C120',
        'B',
        'Redis is single-threaded, so GET followed by DECR cannot oversell.',
        'Redis 是单线程的，先 GET 再 DECR 不会超卖。',
      ],
      ['C121', 'B', 'After a send error, it is safe to give the stock back.', '消息发送报错，把库存加回去就行。'],
      [
        'C122',
        'B',
        'With a Lua script, every reserved item becomes an order.',
        '用了 Lua 脚本，扣掉的库存都会变成订单。',
      ],
      ['C123', 'B', 'A Lua script is enough to prevent overselling.', '有 Lua 脚本就不会超卖。'],
      [
        'C124',
        'B',
        'Checking the buyer in Redis guarantees one order per buyer.',
        '在 Redis 里给用户判重，就能保证一人一单。',
      ],
      [
        'C125',
        'B',
        'Writing the new value after each commit keeps a cache consistent.',
        '每次提交后更新缓存，缓存就是一致的。',
      ],
      [
        'C126',
        'B',
        'Deleting the key after each commit keeps a cache consistent.',
        '先更新数据库再删缓存，缓存就是一致的。',
      ],
      ['C127', 'B', 'A delayed double delete leaves no stale entry.', '用了延迟双删，缓存里就不会留下旧值。'],
      [
        'C128',
        'B',
        'Deleting the key on each binlog event leaves no stale entry.',
        '订阅 binlog 删缓存，就不会留下旧值。',
      ],
      ['C129', 'B', 'A version check rejects a late write of an older row.', '比较版本号，就能挡住迟到的旧值。'],
    ],
    '19 Alternatives to a broker': [
      ['C135', 'B', 'A job that a thread pool has accepted will run.', '任务提交进了线程池，就一定会执行。'],
      ['C136', 'B', 'A Redis queue loses no job when a worker crashes.', '用 Redis 做队列，worker 崩溃不会丢任务。'],
      ['C137', 'B', 'Queued jobs survive when the Redis process is killed.', 'Redis 进程被杀，排队的任务也不会丢。'],
      [
        'C138',
        'B',
        'With SKIP LOCKED, each job takes effect exactly once.',
        '用了 SKIP LOCKED，每个任务就恰好生效一次。',
      ],
      ['C170', 'B', 'A while loop prevents lost wakeups.', '用了 while 循环就不会丢失唤醒。'],
      [
        'C171',
        'B',
        'With two conditions, one signal per put is always enough.',
        '有两个条件变量，每次 put 只 signal 一次就一定够。',
      ],
    ],
    '20 RocketMQ': [
      [
        'C140',
        'B',
        'RocketMQ delivers the messages of committed local transactions, and no others.',
        'RocketMQ 的事务消息，本地事务提交了就投递，没提交就不投递。',
      ],
      [
        'C141',
        'B',
        'RocketMQ keeps checking back until a producer responds.',
        'RocketMQ 会一直回查，直到有生产者应答。',
      ],
      [
        'C142',
        'B',
        'The messages of one RocketMQ queue are processed in order.',
        'RocketMQ 同一个队列里的消息会按顺序处理。',
      ],
      ['C143', 'B', 'An orderly listener never skips a failing message.', '顺序监听器绝不会跳过失败的消息。'],
    ],
    '21 Notifications': [
      [
        'C160',
        'B',
        'A separate topic keeps login codes fast during a campaign.',
        '验证码单独用一个 topic，就不会被营销群发拖慢。',
      ],
      [
        'C161',
        'B',
        'Throttling the campaign in the consumer keeps login codes fast.',
        '在消费端给营销群发限速，验证码就不会被拖慢。',
      ],
      [
        'C162',
        'B',
        'With a table of sent ids, each mail is sent exactly once.',
        '有了发送记录表，每封邮件就恰好发一次。',
      ],
      ['C163', 'B', 'With an idempotency key, a retry sends no second mail.', '带上幂等键，重试就不会多发一封邮件。'],
    ],
    '22 Schema evolution': [
      [
        'C172',
        'B',
        'With BACKWARD compatibility, running consumers keep working.',
        '兼容级别是 BACKWARD，线上的消费者就不会出问题。',
      ],
      ['C173', 'B', 'Adding a field is a safe change.', '加字段是安全的变更。'],
      [
        'C174',
        'B',
        'With BACKWARD compatibility, a new consumer can replay the whole topic.',
        '兼容级别是 BACKWARD，新版消费者就能重放整个主题。',
      ],
      [
        'C175',
        'B',
        'A change that passes the strictest compatibility check is safe.',
        '通过了最严格的兼容性检查，变更就是安全的。',
      ],
    ],
    '23 Large messages': [
      [
        'C176',
        'B',
        'Raising the broker’s message.max.bytes is enough to send larger messages.',
        '调大 broker 的 message.max.bytes，就能发更大的消息。',
      ],
      [
        'C177',
        'B',
        'A message above the fetch size blocks followers and consumers.',
        '消息超过拉取大小的上限，follower 和消费者就会卡住。',
      ],
      ['C178', 'B', 'Compression gets a large message under the limit.', '开了压缩，大消息就不会超限。'],
      [
        'C179',
        'B',
        'A message that is split into chunks with one key arrives whole.',
        '把消息切片后用同一个 key 发送，消费者就能完整收到。',
      ],
    ],
    '24 Security and quotas': [
      ['C180', 'B', 'With TLS, strangers cannot read from the cluster.', '开了 TLS，外人就读不到集群里的消息。'],
      ['C181', 'B', 'SASL encrypts the traffic.', 'SASL 会加密传输的数据。'],
      ['C182', 'B', 'An authenticated tenant can read only its own topics.', '租户通过认证后，只能读自己的主题。'],
      ['C183', 'B', 'A quota caps a tenant’s throughput across the cluster.', '配额限制的是租户在整个集群的总吞吐。'],
      ['C184', 'B', 'The broker rejects writes that exceed the quota.', '写入超过配额，broker 就会拒绝。'],
    ],
    '25 An event bus inside one process': [
      [
        'C194',
        'B',
        'On an event bus, a slow subscriber does not delay the others.',
        '用了事件总线，慢的订阅者不会拖慢其他订阅者。',
      ],
      [
        'C195',
        'B',
        'A subscriber processes events in the order in which they were published.',
        '订阅者会按发布的顺序处理事件。',
      ],
      [
        'C196',
        'B',
        'A lossless bus can have bounded memory and never make its publisher wait.',
        '总线可以既不丢事件，内存又有上限，还从不让发布者等待。',
      ],
      [
        'C197',
        'B',
        'Once publish has returned, an in-memory bus cannot lose the event.',
        'publish 返回之后，内存里的总线就不会丢这个事件。',
      ],
    ],
  };

export const CLAIMS: readonly ClaimText[] = Object.entries(SECTIONS).flatMap(([group, claims]) =>
  claims.map(([id, kinds, text, zh]) => ({
    id,
    kinds: [...kinds] as ClaimKind[],
    group,
    text,
    ...(zh === undefined ? {} : { zh }),
  })),
);

const byId = new Map(CLAIMS.map((claim) => [claim.id, claim]));

/** Returns the text of a claim. An unknown id is a bug in the calling lab. */
export function claim(id: string): ClaimText {
  const found = byId.get(id);
  if (found === undefined)
    throw new Error(`Unknown claim ${id}. Claim ids range from ${CLAIMS[0]!.id} to ${CLAIMS.at(-1)!.id}`);
  return found;
}
