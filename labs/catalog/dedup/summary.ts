/** The result of a run: how often each common strategy duplicates or loses a message, and its throughput. */
import { all, type RunValues, type SummaryDraft } from '../../kit/summary.ts';
import { ON_REAL_PROCESSES, SCENARIOS } from './scenarios.ts';

export const COMPARED: Readonly<Record<string, readonly [en: string, zh: string]>> = {
  insert: ['Plain insert', '直接插入'],
  'look-up-then-insert': ['Look up the row, then insert', '先查后插'],
  'check-process-set': ['Id in Redis, set after processing', 'ID 放 Redis，处理后写入'],
  'set-nx-first': ['Id in Redis, set before processing', 'ID 放 Redis，处理前写入'],
  upsert: ['Upsert by primary key', '按主键 upsert'],
  unique: ['Unique id in the same transaction', '唯一 ID 与业务同事务'],
};

export function summarize({ say, value, text, ranged, realRuns }: RunValues): SummaryDraft {
  const simulated = (id: string, outcome = 'repeated') =>
    all`${text(`faults.${outcome}.${id}`)}/${text(`faults.runs.${id}`)}`;
  const titleOf = (id: string) => SCENARIOS.find((scenario) => scenario.id === id)?.title;
  const real = (id: string) => realRuns(titleOf(id + ON_REAL_PROCESSES) ?? titleOf(id), 'EFFECT-DUPLICATE');
  const compared = (of: typeof real) =>
    say(
      all`runs with a duplicate: plain insert ${of('insert')}, unique id ${of('unique')}`,
      all`出现重复的运行：直接插入 ${of('insert')}，唯一 ID ${of('unique')}`,
    );
  const isShown =
    value('faults.repeated.insert') > 0 && value('faults.repeated.unique') + value('faults.lost.unique') === 0;
  const [after, before] = [simulated('check-process-set'), simulated('set-nx-first', 'lost')];
  return {
    headline: isShown
      ? say(
          'A unique id in the same database transaction stops duplicates after a redelivery.',
          '唯一 ID 和业务在同一个数据库事务里提交，重新投递也不会重复处理。',
        )
      : undefined,
    results: {
      simulator: all`${compared(simulated)}${say(' (one run per fault point)', '（每个故障点运行一次）')}`,
      broker: compared(real),
    },
    paragraphs: [
      say(
        all`A consumer writes one payment per message. The simulator crashed or paused it at each of its steps, one fault per run, so a strategy with more steps has more runs. A plain insert paid twice in ${simulated('insert')} runs, and one with a unique message id in the same transaction in ${simulated('unique')}. An id in Redis paid twice in ${after} runs if it was set after the payment. Set before, it lost the payment in ${before}.`,
        all`消费者为每条消息写一笔付款。模拟器让它在每一步宕机或暂停，每次运行一个故障，所以步骤多的方案运行次数也多。直接插入有 ${simulated('insert')} 次重复付款，在同一个事务里写入唯一的消息 ID 是 ${simulated('unique')} 次。ID 放在 Redis 里，付款后写入有 ${after} 次重复，付款前写入有 ${before} 次漏付。`,
      ),
    ],
    table: {
      title: say('Failed runs and throughput by strategy', '各方案出错的次数和吞吐'),
      columns: [
        say('Strategy', '方案'),
        say('Duplicate, simulator', '重复（模拟器）'),
        say('Loss, simulator', '丢失（模拟器）'),
        say('Duplicate, real broker', '重复（真实 broker）'),
        say('Throughput', '吞吐'),
      ],
      rows: Object.entries(COMPARED).map(([id, names]) => [
        say(...names),
        simulated(id),
        simulated(id, 'lost'),
        real(id),
        ranged(`throughput.${id}`),
      ]),
      note: say(
        'The faults are injected, so the counts are not failure rates. The real broker is mqlab’s, and runs the Redis strategies only with `--redis`. Throughput is that of one consumer and its store, without a broker. Ranges that overlap are within the noise.',
        '故障是注入的，所以次数不代表故障率。真实 broker 指 mqlab 的 broker，加上 `--redis` 才会运行 Redis 方案。吞吐只含一个消费者和它的存储，不经过 broker。范围有重叠的差别在误差之内。',
      ),
    },
  };
}
