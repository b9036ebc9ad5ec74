/** `rules.ts` in Chinese. */
import { ATOMIC, IDEMPOTENT, LONGER, type RuleZh } from '../rules.zh.ts';
import type { RULES } from './rules.ts';

const RETRY =
  '遇到临时错误时，退避后重试这个调用，或者 seek 回这条消息，或者不提交 offset 直接退出。只跳过一次提交没有用，因为下一次提交同样会覆盖它。确实无法处理的消息应发往死信 topic。';
const PREFIX = '提交一个 offset 等于确认它之前的所有消息，所以每个分区最多只能提交到最早一条未完成的消息。';
const BAD_RECORD = '只针对这一条消息捕获异常，把它发往死信 topic，再提交 offset。反序列化要放在能捕获异常的地方。';

export const RULES_ZH: Readonly<Record<keyof typeof RULES, RuleZh>> = {
  'weak-acks': [
    '生产者没有设置 acks=all，消息还没复制到其他副本就被当作发送成功。',
    '让生产者等待 ISR 中的所有副本（acks=all）。',
  ],
  'key-reused': [
    '两条不同的消息用了同一个幂等键，第二条因此被忽略。',
    '用消息的 id 生成幂等键，或者把 topic、分区和 offset 组合起来。',
  ],
  'dead-lettered': [
    '这条消息本身没有问题，相关的调用也没有失败，却进了死信 topic。',
    '只有确实无法处理的消息才发往死信 topic。遇到停机、rebalance 或其他消息失败时，不提交它的 offset 即可。',
  ],
  'unread-topic': [
    '消息被转到了一个服务并不消费的 topic。',
    '消费这个 topic。如果它是死信 topic，请用 --dead-letter-topic 指明。',
  ],
  'resumed-late': [
    '这条消息的 offset 还没有提交，服务重启后却从它后面开始消费。',
    '每条消息处理完再提交，重启后从已提交的 offset 继续，不要从 topic 末尾开始。',
  ],
  'offset-reset': [
    '消费者组没有已提交的 offset 时，会从分区末尾开始消费。',
    '没有已提交的 offset 时从最早的消息开始（auto.offset.reset=earliest）。如果这是有意为之，请加上 --existing-group。',
  ],
  'new-partition': [
    '消费者组在新分区上没有 offset，于是从分区末尾开始消费。',
    '没有已提交的 offset 时从最早的消息开始（auto.offset.reset=earliest）。',
  ],
  'poison-batch': ['服务在丢弃坏消息时，把正常的消息也一起丢掉了。', BAD_RECORD],
  'gave-up': ['重试次数用完时故障还没结束，服务没有处理完这条消息就提交了 offset。', RETRY],
  'gave-up-interrupted': [
    '停机或 rebalance 打断了重试，服务随后把这条消息当作处理成功，提交了 offset。',
    '重试被打断时，不要提交这条消息的 offset。',
  ],
  'unawaited-failure': [
    '有一次调用失败了，服务没有处理完这条消息就提交了 offset。要么异常被吞掉了，要么没有等待调用结果。',
    RETRY,
  ],
  'unawaited-produce': [
    'Kafka 还没有确认输出的消息，offset 就已经提交了。',
    '等待并检查每次发送的结果，然后再提交 offset。',
  ],
  'failed-produce': [
    '有一次发送失败了，服务仍然提交了这条消息之后的 offset。提交后面的 offset 同样会覆盖前面的消息。',
    '提交前检查每次发送的结果。发送失败就重试或退出，不要继续处理下一条。',
  ],
  'failed-fallback': [
    '处理失败后，服务尝试把消息转存到别处，例如死信 topic。这次写入没有成功，服务却继续往下处理了。',
    '提交前等待并检查这次写入的结果。写入失败就重试或退出。',
  ],
  unfetched: [
    '消息积压时，消费者越过了从未拉取过的消息。Fetch 响应装满后，有些分区不会返回消息，尽管它们还没读到高水位。',
    '只按响应里实际返回的消息推进位置，不要直接跳到高水位。如果是客户端库这样做的，请升级。',
  ],
  skipped: [
    '服务没有处理这条消息就越过了它。已经拉取的消息被丢弃了，例如在暂停、seek 或过滤的时候。',
    '只提交已处理消息的 offset，不要提交消费者当前的位置。如果是客户端库丢弃了消息，请升级。',
  ],
  'dropped-poll': [
    '出错之后，服务丢弃了一条已拉取但还没开始处理的消息，后续的提交又覆盖了它。',
    '出错后继续处理本次 poll 的其余消息，或者把每个分区 seek 回第一条未处理的消息。如果服务已经这样做了，请升级客户端库。',
  ],
  'no-offset': [
    '调用失败后，服务没有回头处理这条消息。它很可能是 seek 到已提交的 offset，而新的消费者组还没有提交过。',
    '每个分区都 seek 到第一条未处理消息的 offset，不要 seek 到已提交的 offset。',
  ],
  'skipped-on-shutdown': [
    '停机时，服务提交了已拉取但还没开始处理的消息。',
    '停机时只提交已处理的消息，或者先把这一批处理完。',
  ],
  'commit-first': ['服务先提交 offset，再处理业务。', '先处理完消息，再提交 offset。'],
  'commit-ahead': [
    '服务处理完一条消息后提交了 offset，而这次提交还覆盖了它尚未开始处理的其他消息。',
    `${PREFIX}提交时要显式指定这个 offset，不带参数的提交会覆盖消费者已经 poll 到的全部消息。`,
  ],
  'out-of-order-commit': ['消息是并发处理的，前面的消息还没处理完，后面的 offset 就已经提交了。', PREFIX],
  'rebalance-commit': [
    'rebalance 期间，服务提交了还没处理完的消息。',
    `分区被收回时，先等其中的消息处理完再提交。${PREFIX}`,
  ],
  'shutdown-commit': ['服务停机时，提交了还没处理完的消息。', '停机时先等进行中的处理结束再提交。处理失败就不要提交。'],
  'auto-commit': [
    '消息还没处理完，offset 就被定时提交了，可能是自动提交，也可能是代码里的提交。',
    '关闭自动提交，只提交已经处理完的消息的 offset。',
  ],
  'early-commit': ['消息还没处理完，offset 就已经提交了。', `处理完消息后再提交 offset。${PREFIX}`],
  'passed-uncommitted': [
    '服务继续处理后面的消息，没有再回到这一条。提交到 Kafka 的 offset 并没有越过它。',
    '重试这条消息，或者 seek 回去，或者退出。如果服务自己保存 offset，要和业务数据原子地一起写入。',
  ],
  'no-reconnect': [
    '连接断开后，服务吞掉了异常，也没有重连。直到重启之前，后面的消息同样被跳过。',
    '连接出错后重连并重试这条消息，或者不提交 offset 直接退出。',
  ],
  'retry-conflict': [
    '数据库和 Kafka 是分别写入的。第一次写库已经成功，重试时因唯一键冲突而失败，始终没有走到发送这一步。',
    '把“记录已存在”视为成功，并照常发送。或者把事件写入本地消息表（outbox），和业务数据放在同一个事务里。',
  ],
  'stored-unsent': [
    'Kafka 没有收到消息，服务也没有从数据库补发。要么转发任务过早放弃了这条记录，要么根本没有转发任务。',
    'Kafka 确认之后，才能把本地消息表（outbox）的记录标记为已发送或删除。如果还没有这张表，请和业务数据在同一个事务里写入。',
  ],
  'dual-write': [
    '数据库和 Kafka 是分别写入的，只有一边写成功了。',
    '把事件写入本地消息表（outbox），和业务数据放在同一个事务里，等 Kafka 确认后再删除。注意这种方案可能重复发送。',
  ],
  'unawaited-relay': [
    'Kafka 还没有确认，转发任务就把事件当作已发送。',
    '等待并检查发送结果，然后才能把事件标记为已发送或删除。',
  ],
  'unflushed-shutdown': [
    '服务退出时，已向调用方返回成功的消息还留在生产者的缓冲区里。',
    '停机时先停止接收消息，再 flush 生产者并等待完成。',
  ],
  'early-acknowledgement': [
    '服务已向调用方返回成功，却没有保存这条消息。Kafka 没收到时，也就无法补发。',
    '等待并检查每次发送的结果，然后再向调用方返回成功。',
  ],
  'producer-retry': [
    '响应丢失后，生产者在没有开启幂等的情况下重试了。',
    '开启幂等生产者，但 kafkajs 除外，它开启后可能丢失已确认的消息。不能开启幂等时，就在该 topic 的消费端按 id 去重。',
  ],
  'own-retry': [
    '消息被重新发送时带了新的序列号，幂等生产者识别不了这种重复。',
    '把重试交给客户端，它只重试可恢复的错误，再调大它的重试上限。否则就在该 topic 的消费端按 id 去重。',
  ],
  republished: [
    '服务没有记下第一次发送，于是又发送了一次。',
    '本地消息表（outbox）只保证至少一次。请在消费端按 id 去重，并用 --expect at-least-once 来检查。',
  ],
  'transaction-offsets': [
    '事务为一条已经处理过的消息又提交了一次输出。',
    '提交 offset 时带上消费者组的 generation，事务中止后 seek 回已提交的 offset。',
  ],
  'no-transaction': [
    '输出和 offset 不在同一个事务里，消息重新投递后又产生了一次输出。',
    '在同一个 Kafka 事务里写入输出和 offset。如果业务允许重复，请加上 --expect NAME=at-least-once。',
  ],
  'kept-buffer': [
    '分区被收回时，这条消息已经处理但还没提交，因此又被拉取了一次。',
    '分区被收回时，处理完并提交缓冲区里的消息，或者丢弃还没开始处理的那些。',
  ],
  'two-instances': ['两个实例同时处理了这条消息，第二次写入没有被拒绝。', ATOMIC],
  'below-commit': [
    '服务读取了消费者组已提交 offset 之前的消息，并再次处理。',
    '启动或重平衡之后，先加载已提交的 offset，再从那里开始拉取。不要 seek 到更早的 offset，也不要提交更早的 offset。',
  ],
  'repeated-after-commit': [
    '服务已处理完并提交了这条消息，之后没有重新拉取，却又处理了一遍。',
    '消息处理完后，把它从所有缓冲区和重试列表中移除。',
  ],
  'needless-redelivery': [
    '消息已处理成功，也没有发生任何故障，服务却再次拉取了它。',
    '只在失败之后才 seek 回去或重启消费者，而且只回到第一条未完成的消息。',
  ],
  'uncommitted-on-shutdown': [
    '服务处理完消息后，没有提交 offset 就停机了，下一个实例又处理了一遍。',
    '收到 SIGTERM 后，停止 poll，提交已完成消息的 offset，等到响应后再关闭消费者。',
  ],
  'never-commits': [
    '服务从不提交 offset，所以每次重启都会重新处理全部消息。',
    '处理完成后提交 offset。如果服务本来就要在每次启动时读取整个 topic，请加上 --ignore no-commit。',
  ],
  'stray-commits': [
    '服务发出了提交请求，但它的消费者组在所读的某个分区上没有任何 offset，所以每次重启都会重新处理这个分区。',
    '提交 offset 时，要使用消息自身的 topic 和分区，以及读取它的那个消费者组。同时检查每次提交的结果。',
  ],
  'off-by-one': [
    '服务提交的是刚处理完的那条消息的 offset。消费者组会从已提交的 offset 继续，所以这条消息会再来一次。',
    '提交该消息的 offset 加一。',
  ],
  redelivered: ['offset 没有提交，消息被重新投递，而处理逻辑不是幂等的。', IDEMPOTENT],
  'overtaken-produce': [
    '一个重试的 Produce 请求被后面的请求超过了。',
    '开启幂等生产者，或者同一时间只允许一个未完成的请求。对 kafkajs 和 @platformatic/kafka，这两种办法都不能保证顺序，请改为等上一次发送完成，再发送同一个 key 的下一条消息。',
  ],
  'split-key': [
    'Kafka 只保证分区内有序。输出的消息没有 key，或者换了 key，或者分区器没有使用 key。',
    '发送时带上实体的 key，并使用按 key 哈希的分区器。如果你的 topic 只有一个分区，请加上 --partitions 1。',
  ],
  'late-retry': [
    '失败的消息排到了同一个 key 的后续消息之后才重试。',
    '临时错误要原地重试，或者暂停整个 key，直到重试成功。',
  ],
  'concurrent-instances': ['两个实例同时处理了同一个 key 的消息。', '为每个 key 保存版本号或 offset，拒绝较旧的写入。'],
  'concurrent-handler': [
    '同一个 key 的消息被并发处理。',
    '同一个 key 的消息要串行处理，例如每个分区一个工作线程，或者按 key 哈希分配线程。',
  ],
  poison: ['服务每次读到这条消息都会失败，整个分区因此被堵住。', BAD_RECORD],
  tombstone: [
    '服务处理不了 value 为空的消息，整个分区因此被堵住。',
    '在反序列化或发往死信 topic 之前，先判断 value 是否为空。',
  ],
  'crash-loop': [
    '这条消息每次投递都会让服务失败，整个分区因此被堵住。',
    '把已经处理过的消息视为成功。反复失败的消息应发往死信 topic。',
  ],
  'poll-interval': [
    '处理一次 poll 的耗时超过了消费者组的限制，消费者还没提交就被踢出，这一批消息又被重新投递。',
    '减少每次 poll 的条数，或者调大两次 poll 的最大间隔，保证满载的一批也能处理完。',
  ],
  'stopped-after-rebalance': [
    'rebalance 之后，服务仍在运行，却不再处理消息。',
    `每次 rebalance 或提交失败后都要重新开始消费，或者直接退出，让服务被重新拉起。${LONGER}`,
  ],
  'left-paused': [
    '服务重试期间发生了 rebalance，之后它再也没有恢复这个分区的消费。',
    `分配到分区时，调用 resume 并清除重试状态。客户端可能在 rebalance 之后仍保持分区暂停。${LONGER}`,
  ],
  'orphaned-lock': [
    '服务一直在尝试这条消息，调用也都成功，却始终没有处理业务。它可能在等上一次被中断时遗留的锁或占位记录。',
    '给锁设置过期时间，因为锁不释放，分区就一直被堵住。如果已经设置了，请把 --stuck-timeout 调得比它大，或者在检查时缩短它。',
  ],
  'stopped-producer': [
    '故障结束后，服务仍在运行，却不再发送消息。',
    `生产者或连接因出错而不可用时（例如事务失败之后），要重新创建，或者直接退出，让服务被重新拉起。${LONGER}`,
  ],
  sequential: ['服务同时处理的消息太少。', `不同的 key 可以并发处理，例如按 key 哈希分到多个队列。${PREFIX}`],
  'mishandled-abort': [
    '消费者要求只读已提交的消息，但中止标记出现在后一个 Fetch 响应里时，它没有跳过已中止的消息。',
    '跳过已中止的消息是客户端库的职责，请升级或向其报告。如果该 topic 不使用事务，请加上 --faults=-aborted。',
  ],
  'read-uncommitted': [
    '消费者也会读到未结束和已中止事务里的消息。',
    '只读取已提交的消息（isolation.level=read_committed）。',
  ],
};
