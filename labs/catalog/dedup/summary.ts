/** The lesson: a crash before the offset commit pays an order twice, and a unique id in the same transaction fixes it. */
import { all, type RunValues, type SummaryDraft } from '../../kit/summary.ts';
import { ON_REAL_PROCESSES, SCENARIOS } from './scenarios.ts';

type Both = readonly [en: string, zh: string];

export const COMPARED: Readonly<Record<string, Both>> = {
  insert: ['Plain insert', '直接插入'],
  'look-up-then-insert': ['Look up, then insert', '先查后插'],
  'check-process-set': ['Id in Redis, after the payment', 'ID 放 Redis，处理后写入'],
  'set-nx-first': ['Id in Redis, before the payment', 'ID 放 Redis，处理前写入'],
  upsert: ['Upsert by primary key', '按主键 upsert'],
  unique: ['Unique id, same transaction', '唯一 ID 与业务同事务'],
};

const FAILS_IF: Readonly<Record<string, Both>> = {
  insert: ['The order is redelivered', '订单被重新投递'],
  'look-up-then-insert': ['Two consumers both find no row', '两个消费者都没查到记录'],
  'check-process-set': ['A fault follows the payment', '写完支付记录就出故障'],
  'set-nx-first': ['A crash follows the id', '写完 ID 就宕机'],
};

export const UNIQUE_ID: Both = [
  'Insert the order’s id into a table with a unique key, in the same transaction as the payment. Either both are stored or neither is. With two separate writes, a crash leaves an id without its payment, or a payment without its id.',
  '把订单 ID 插入一张带唯一约束的表，和支付记录放在同一个事务里，两者要么都写入，要么都不写入。如果分两次写，一宕机就会留下没有支付记录的 ID，或者没有 ID 的支付记录。',
];

export const ONE_DATABASE: Both = [
  'A transaction covers only its database. An e-mail or a call to a payment provider needs an outbox and an idempotency key.',
  '事务只管得到自己的数据库。发邮件、调用支付网关，还需要本地消息表（outbox）和幂等键。',
];

export function summarize({ say, value, text, realRuns }: RunValues): SummaryDraft {
  const simulated = (id: string, outcome = 'repeated') =>
    all`${text(`faults.${outcome}.${id}`)}/${text(`faults.runs.${id}`)}`;
  const failures = (id: string): number => value(`faults.repeated.${id}`) + value(`faults.lost.${id}`);
  const titleOf = (id: string) => SCENARIOS.find((scenario) => scenario.id === id)?.title;
  const real = (id: string) => realRuns(titleOf(id + ON_REAL_PROCESSES) ?? titleOf(id), 'EFFECT-DUPLICATE');
  const compared = (of: typeof real) =>
    say(
      all`runs with a duplicate: plain insert ${of('insert')}, unique id ${of('unique')}`,
      all`重复处理的运行次数：直接插入 ${of('insert')}，唯一 ID ${of('unique')}`,
    );
  const reason = (id: string) => (failures(id) > 0 && id in FAILS_IF ? say(...FAILS_IF[id]!) : '–');
  return {
    headline:
      value('faults.repeated.insert') > 0 && failures('unique') === 0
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
        'A consumer inserts one payment for each order, and then commits its offset to Kafka. A crash can fall between these two writes.',
        '消费者为每个订单插入一条支付记录，然后向 Kafka 提交 offset。宕机可能正好落在这两次写入之间。',
      ),
    ],
    lesson: {
      cause: [
        say(
          'Kafka knows only the committed offset, and a restarted consumer resumes from there. Committing first would lose the payment instead. So the consumer must recognize an order that it has already processed.',
          'Kafka 只知道已提交的 offset，消费者重启后就从那里继续。改成先提交，又会漏掉支付。所以消费者必须自己认出处理过的订单。',
        ),
      ],
      fix: [say(...UNIQUE_ID)],
      result: [
        say(
          all`On a real mqlab broker, the plain insert paid twice in ${real('insert')} runs with a crash. With the unique id, ${real('unique')} runs did.`,
          all`在真实的 mqlab broker 上注入宕机，直接插入有 ${real('insert')} 次重复付款，唯一 ID 是 ${real('unique')} 次。`,
        ),
      ],
      limits: [
        say(...ONE_DATABASE),
        say(
          'The lab assumes that the stores never fail. No consumer can detect a database that loses committed rows.',
          '实验假定存储本身不出故障。如果数据库丢了已提交的数据，消费者无从察觉。',
        ),
      ],
    },
    table: {
      title: say('The approaches compared', '各种做法对比'),
      columns: [
        say('Approach', '做法'),
        say('Paid twice', '重复付款'),
        say('Never paid', '漏付'),
        say('Fails if', '何时出错'),
      ],
      rows: Object.entries(COMPARED).map(([id, names]) => [
        say(...names),
        simulated(id),
        simulated(id, 'lost'),
        simulated(id) && reason(id),
      ]),
      note: say(
        'Runs in mqlab’s simulator, one for a crash and one for a pause at each step. These are not failure rates. An upsert is safe only if it overwrites, and does not increment.',
        '在 mqlab 的模拟器里，让消费者在每一步各宕机、暂停一次。这些次数不代表故障率。upsert 只有覆盖写才安全，累加不行。',
      ),
    },
  };
}
