/** The result of a run: order and throughput with a thread pool and with per-key queues. */
import { ratioOf } from '../../kit/noise.ts';
import { all, type RunValues, type SummaryDraft } from '../../kit/summary.ts';
import { keyedQueuesProcesses, threadPool } from './scenarios.ts';

const ONE = 'throughput.wait.even.1';
const EIGHT = 'throughput.wait.even.8';
type Side = 'pool' | 'keyed';

export function summarize({ say, figure, value, text, ranged, realRuns, isUndecided }: RunValues): SummaryDraft {
  const simulated = (side: Side) => all`${text(`reordered.${side}`)}/${text('reordered.plans')}`;
  const real = (side: Side) => realRuns((side === 'pool' ? threadPool : keyedQueuesProcesses).title, 'KEY-ORDER');
  const compared = (of: typeof real) =>
    say(
      all`runs out of order: pool ${of('pool')}, queues ${of('keyed')}`,
      all`出现乱序的运行：线程池 ${of('pool')}，分队列 ${of('keyed')}`,
    );
  const [one, eight] = [figure(ONE), figure(EIGHT)];
  const gain = one && eight && ratioOf(eight, one);
  const isNoise = isUndecided || (gain !== undefined && gain.min <= 1 && gain.max >= 1);
  const noise = isNoise ? say(' (too noisy to compare)', '（误差太大，无法比较）') : '';
  const lost = (policy: string) => text(`crash.lost.${policy}`);
  return {
    headline:
      value('reordered.pool') > 0 && value('reordered.keyed') === 0
        ? say(
            'A thread pool reorders the messages of a key. Per-key queues do not.',
            '线程池会打乱同一个 key 的消息，按 key 分队列不会。',
          )
        : undefined,
    results: {
      simulator: compared(simulated),
      broker: compared(real),
      threads: say(
        all`1 queue ${text(ONE)}, 8 queues ${text(EIGHT)}${noise}`,
        all`1 个队列 ${text(ONE)}，8 个队列 ${text(EIGHT)}${noise}`,
      ),
    },
    paragraphs: [
      say(
        all`One consumer hands the records of one partition to several workers. In a thread pool, any free worker takes the next record, and ${simulated('pool')} simulated runs processed a key out of order. With per-key queues, the key’s hash selects the worker, and ${simulated('keyed')} did.`,
        all`一个消费者把一个分区的消息交给多个线程。用线程池时，任意空闲线程处理下一条，模拟运行中有 ${simulated('pool')} 次乱序。按 key 哈希选队列、每个队列一个线程时是 ${simulated('keyed')} 次。`,
      ),
      say(
        all`On real threads, one queue processed ${text(ONE)}, and eight processed ${text(EIGHT)}${noise}.`,
        all`在真实线程上，一个队列的吞吐是 ${text(ONE)}，八个队列是 ${text(EIGHT)}${noise}。`,
      ),
      say(
        all`In ${text('crash.plans')} simulated runs with a crash, committing the highest finished offset lost ${lost('highest-finished')} of ${text('crash.records')} records. Committing only up to the first unfinished record (the contiguous watermark) lost ${lost('watermark')} and repeated ${text('crash.repeated.watermark')}.`,
        all`在 ${text('crash.plans')} 次带宕机的模拟运行中，提交已完成的最大 offset，${text('crash.records')} 条消息丢了 ${lost('highest-finished')} 条。只提交连续完成的位置，丢失 ${lost('watermark')} 条，重复 ${text('crash.repeated.watermark')} 条。`,
      ),
    ],
    table: {
      title: say('Runs out of order, and throughput with eight workers', '乱序的次数，以及八个线程的吞吐'),
      columns: [
        say('Dispatch', '方案'),
        say('Out of order, simulator', '乱序（模拟器）'),
        say('Out of order, real broker', '乱序（真实 broker）'),
        say('Uniform keys', 'key 均匀分布'),
        say('One hot key', '有热点 key'),
      ],
      rows: [
        [say('Thread pool', '线程池'), simulated('pool'), real('pool'), ranged('pool.even'), ranged('pool.hot')],
        [
          say('Per-key queues', '按 key 分队列'),
          simulated('keyed'),
          real('keyed'),
          ranged(EIGHT),
          ranged('throughput.wait.hot.8'),
        ],
      ],
      note: say(
        'The real broker is mqlab’s. Throughput is that of real threads with I/O-bound work, without a broker. The hot key has half of the records. Ranges that overlap are within the noise.',
        '真实 broker 指 mqlab 的 broker。吞吐用真实线程和 I/O 密集型任务测得，不经过 broker。热点 key 占一半消息。范围有重叠的差别在误差之内。',
      ),
    },
  };
}
