/** The lesson: a thread pool reorders the events of an order, and per-key queues do not. */
import { counted } from '@mqlab/reports/format.ts';
import { ratioOf } from '../../kit/noise.ts';
import { all, type RunValues, type SummaryDraft } from '../../kit/summary.ts';
import { bottleneckOf } from './model.ts';
import { PARAMETERS } from './parameters.ts';
import { keyedQueuesProcesses, threadPool } from './scenarios.ts';

type Side = 'pool' | 'keyed';

export function summarize(values: RunValues): SummaryDraft {
  const { say, figure, text, ranged, realRuns, isUndecided } = values;
  const simulated = (side: Side) => all`${text(`reordered.${side}`)}/${text('reordered.plans')}`;
  const real = (side: Side) => realRuns((side === 'pool' ? threadPool : keyedQueuesProcesses).title, 'KEY-ORDER');
  const compared = (of: typeof real) =>
    say(
      all`runs out of order: pool ${of('pool')}, queues ${of('keyed')}`,
      all`乱序的运行次数：线程池 ${of('pool')}，分队列 ${of('keyed')}`,
    );
  const queues = figure('workload.queues')?.value ?? PARAMETERS.queues.default;
  const n = String(queues);
  const rates = (ofOne: string, ofAll: string) =>
    queues === 1
      ? say(all`1 queue ${text(ofOne)}`, all`1 个队列 ${text(ofOne)}`)
      : say(
          all`1 queue ${text(ofOne)}, ${n} queues ${text(ofAll)}`,
          all`1 个队列 ${text(ofOne)}，${n} 个队列 ${text(ofAll)}`,
        );
  // A run with the user's workload quotes the throughput of its keys, and not that of uniform keys.
  const isOwn = figure('workload.queues') !== undefined;
  const [first, last] = isOwn
    ? ['throughput.own.one', 'throughput.own']
    : ['throughput.wait.even.1', `throughput.wait.even.${n}`];
  const sample = isOwn
    ? say(all`first ${text('sample.records')} records, `, all`前 ${text('sample.records')} 条，`)
    : '';
  const [one, most] = [figure(first), figure(last)];
  const gain = queues === 1 ? undefined : one && most && ratioOf(most, one);
  const isNoise = isUndecided || (gain !== undefined && gain.min <= 1 && gain.max >= 1);
  const noise = isNoise ? say(' (too noisy to compare)', '（误差太大，无法比较）') : '';
  const loads = isOwn
    ? [{ name: say('Throughput', '吞吐'), pool: 'pool.own', keyed: last }]
    : [
        { name: say('Throughput, uniform keys', '吞吐（key 均匀）'), pool: 'pool.even', keyed: last },
        { name: say('Throughput, hot key', '吞吐（有热点 key）'), pool: 'pool.hot', keyed: `throughput.wait.hot.${n}` },
      ];
  const row = (side: Side, name: string) => [
    name,
    simulated(side),
    real(side),
    ...loads.map((load) => ranged(load[side])),
  ];
  const lost = (policy: string) => text(`crash.lost.${policy}`);
  return {
    headline: headlineOf(values),
    results: {
      simulator: compared(simulated),
      simulatedTime: rates('workload.throughput.one', 'workload.throughput'),
      broker: compared(real),
      threads: all`${sample}${rates(first, last)}${noise}`,
    },
    paragraphs: [
      say(
        'All events of an order have the same key, so Kafka delivers them in order. To go faster, the consumer hands them to several workers.',
        '同一个订单的消息 key 相同，Kafka 会按顺序投递。为了加快处理，消费者把它们交给多个工作线程。',
      ),
      say(
        all`The workload has ${text('workload.records')} records of ${text('workload.handler-time')} each. Distinct keys: ${text('workload.keys')}, of which the hottest has ${text('workload.hottest-key')} of the records. With ${counted(queues, 'queue')} and a queue size of ${text('workload.queue-size')}, the simulator measured ${text('workload.throughput')}, and the model predicts ${text('workload.model')}.`,
        all`这组负载有 ${text('workload.records')} 条消息，每条处理 ${text('workload.handler-time')}。共 ${text('workload.keys')} 个 key，最热的占 ${text('workload.hottest-key')}。${n} 个队列、队列容量为 ${text('workload.queue-size')} 时，模拟器测得 ${text('workload.throughput')}，模型预测 ${text('workload.model')}。`,
      ),
    ],
    lesson: {
      // One worker cannot overtake itself.
      cause:
        queues === 1
          ? []
          : [
              say(
                'Kafka’s ordering ends at `poll`. In a pool, any free worker takes the next event. Two events of one order then run at the same time, and the quicker one finishes first.',
                'Kafka 的顺序保证到 `poll` 为止。线程池里哪个线程空闲就处理下一条，同一个订单的两条消息会同时执行，快的那条先完成。',
              ),
            ],
      fix: [
        say(
          'Give each worker its own queue, and select the queue by the hash of the key. One worker then applies all events of an order. Different orders still run in parallel, in no fixed order.',
          '给每个线程一个队列，按 key 的哈希选队列，同一个订单的消息就都由一个线程依次处理。不同的订单仍然并行，相互之间不保证顺序。',
        ),
      ],
      limits: [
        say(
          'A key never uses more than one worker, and keys share queues. So the fullest queue limits the throughput, while other workers may be idle.',
          '一个 key 最多只用得上一个线程，多个 key 还会挤进同一个队列。所以吞吐受最满的队列限制，别的线程可能闲着。',
        ),
        say(
          'Commit the offset of the first unfinished record, because a restart resumes there. A higher offset would lose that record. Finished records after it are then processed again, which must do no harm.',
          'offset 只能提交到第一条未完成的消息。提交得更靠后，宕机后就会跳过它。安全的提交方式会重复一些消息，所以处理必须幂等。',
        ),
      ],
    },
    details: [
      say(
        all`Throughput on real threads: ${sample}${rates(first, last)}${noise}.`,
        all`真实线程上的吞吐：${sample}${rates(first, last)}${noise}。`,
      ),
      say(
        all`In ${text('crash.plans')} simulated runs with a crash, committing the highest finished offset lost ${lost('highest-finished')} of ${text('crash.records')} records. Committing only up to the first unfinished record (the contiguous watermark) lost ${lost('watermark')} and repeated ${text('crash.repeated.watermark')}.`,
        all`在 ${text('crash.plans')} 次带宕机的模拟运行中，提交已完成的最大 offset，${text('crash.records')} 条消息丢了 ${lost('highest-finished')} 条。只提交连续完成的位置，丢失 ${lost('watermark')} 条，重复 ${text('crash.repeated.watermark')} 条。`,
      ),
    ],
    table: {
      title:
        most === undefined
          ? say('Runs out of order', '乱序的次数')
          : say(`Order and throughput with ${counted(queues, 'worker')}`, `${n} 个线程时的顺序和吞吐`),
      columns: [
        say('Dispatch', '方案'),
        say('Runs out of order, simulator', '乱序（模拟器）'),
        say('Runs out of order, real broker', '乱序（真实 broker）'),
        ...loads.map(({ name }) => name),
      ],
      rows: [row('pool', say('Thread pool', '线程池')), row('keyed', say('Per-key queues', '按 key 分队列'))],
      note:
        most &&
        say(
          `The real broker is mqlab’s. Throughput is that of real threads with I/O-bound work, without a broker.${isOwn ? '' : ' The hot key has half of the records.'} Ranges that overlap are within the noise.`,
          `真实 broker 指 mqlab 的 broker。吞吐用真实线程和 I/O 密集型任务测得，不经过 broker。${isOwn ? '' : '热点 key 占一半消息。'}范围有重叠的差别在误差之内。`,
        ),
    },
  };
}

function headlineOf({ say, value, text }: RunValues): string | undefined {
  if (value('reordered.keyed') !== 0) return undefined;
  const [n, gain] = [text('workload.queues'), text('workload.speed-up')];
  if (n === undefined) {
    return value('reordered.pool') > 0
      ? say(
          'A thread pool reorders the messages of a key. Per-key queues do not.',
          '线程池会打乱同一个 key 的消息，按 key 分队列不会。',
        )
      : undefined;
  }
  if (n === '1') {
    return value('reordered.pool') === 0
      ? say('With one worker, even a thread pool keeps the order.', '只有一个线程时，线程池也不会乱序。')
      : undefined;
  }
  const cause = bottleneckOf((each) => value(`workload.slowdown.${each}`));
  if (cause === 'workers') {
    return say(
      all`Unlike a thread pool, ${n} queues keep per-key order, with a speed-up of ${gain}.`,
      all`与线程池不同，${n} 个队列能保序，加速比为 ${gain}。`,
    );
  }
  const limit = {
    'hot-key': say('the hottest key limits', '最热 key 的'),
    collisions: say('hash collisions limit', '哈希冲突'),
    blocking: say('head-of-line blocking limits', '队头阻塞'),
  }[cause];
  return say(
    all`Unlike a thread pool, ${n} queues keep per-key order, but ${limit} the speed-up to ${gain}.`,
    all`与线程池不同，${n} 个队列能保序，但受${limit}限制，加速比只有 ${gain}。`,
  );
}
