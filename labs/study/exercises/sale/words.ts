/** What a grade of the flash sale says. The English table determines the type. */
import { howToInstall } from '@mqlab/bench/common/programs/install-advice.ts';
import type { Lang } from '../text.ts';
import type { BreachKind, Click, Order } from './audit.ts';

/** A sentence, and a few words for the sequence diagram. */
export type Wording = readonly [text: string, label: string];
type Facts = Order & { readonly total: number; readonly sold: number; readonly stock: string };

const commandOf = (call: string): string =>
  call
    .split('; ')
    .map((each) => each.split(' ')[0])
    .join(' ');

const en = {
  get noServer() {
    return `redis-server was not found. Install it (${howToInstall('redis')}), or check with --redis redis://HOST:PORT.`;
  },
  notUrl: '--redis must be redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE], with a number as the database.',
  noRedis: (name: string) => `${name} does not use Redis. Leave out --redis.`,
  unusable:
    'Redis cannot be used. The check needs a standalone Redis 6 or newer, and permission to run ACL SETUSER and ACL DELUSER.',
  breaches: {
    oversold: ({ total, sold }) =>
      `The item was oversold: the stock was ${total}, and the number of orders is ${sold}.`,
    'ordered-twice': ({ buyer }) => `${buyer} has more than one order for the same item.`,
    'unwanted-order': ({ buyer, id }) => `${buyer} has the order ${id}, but was told "sold out" or never ordered.`,
    refused: ({ buyer }) => `${buyer} was told "sold out", although other buyers cannot have held all the stock.`,
    'no-order': ({ buyer }) => `${buyer} was told yes, but has no order.`,
    stranded: ({ total, sold, stock }) =>
      `Stock is reserved for no order: ${sold} of ${total} sold, but ${stock} left.`,
    unpublished: ({ id }) => `${id} is in the table, but was never published to the topic orders.`,
    'wrong-stock': ({ total, sold, stock }) =>
      `The stock in Redis is ${stock}, but ${total} minus ${sold} sold is ${total - sold}.`,
    unavailable: () => 'The service stopped selling. No fault was active, but new buyers got neither 2xx nor 409.',
  } as Record<BreachKind, (facts: Facts) => string>,
  neverPublished: (id: string) => ` ${id} never reached Kafka.`,
  neverStored: (id: string) => ` ${id} was sent to Kafka, but is not in the table.`,
  buyers: 'Buyers',
  instance: (name: string) => name,
  times: (text: string, times: number) => `${text} (${times} times)`,
  omitted: (count: number): Wording => [`Further steps, not shown: ${count}.`, '...'],
  offered: (item: string, total: number): Wording => [
    `${item} went on sale with a stock of ${total}.`,
    `stock ${total}`,
  ],
  clicked: ({ id, buyer }: Order, who: string): Wording => [`${buyer} sent ${id} to ${who}.`, `POST ${buyer}`],
  responded: ({ buyer }: Order, who: string, status: number, told: Click['told']): Wording => [
    `${who} responded to ${buyer} with ${status}${told === 'open' ? '' : ` (${told})`}.`,
    `${status} ${buyer}`,
  ],
  noResponse: ({ buyer }: Order): Wording => [`${buyer} got no response.`, 'no response'],
  called: (who: string, call: string, result?: string): Wording => [
    `${who} sent "${call}" to Redis${result ? `, with the result ${result}` : ''}.`,
    commandOf(call),
  ],
  published: (who: string, ids: string, result?: string): Wording => [
    `${who} sent ${ids} to Kafka${result ? `, with the result ${result}` : ''}.`,
    `send ${ids}`,
  ],
  fetched: (who: string, ids: string): Wording => [`${who} fetched ${ids}.`, `fetch ${ids}`],
  committed: (who: string, ids: string): Wording => [`${who} committed the offset past ${ids}.`, 'commit'],
  exited: (who: string): Wording => [`${who} exited.`, 'exit'],
  found: (seconds: number | null, stock: string, rows: readonly string[]): Wording => [
    `${seconds === null ? 'Then' : `After ${seconds} s,`} the stock was ${stock}, and the table had ${rows.join(', ') || 'no order for the item'}.`,
    `stock ${stock}, orders ${rows.length}`,
  ],
  call: (label: string, to: string) => `${commandOf(label)} to ${to}`,
  killed: (who: string) => `${who} was killed, and the service was restarted.`,
  killedBefore: (who: string, call: string) =>
    `${who} was killed while its ${call} was on the way. The request never arrived.`,
  killedAfter: (who: string, call: string) =>
    `${who} was killed after its ${call}. The request arrived, but the response did not.`,
  killedInWrite: (who: string, row: number) =>
    `${who} was killed during write ${row} to the database, before its commit.`,
  removed: (who: string) =>
    `${who} was killed before its send reached Kafka. The other instance continued, and none was started.`,
  responseLost: (call: string): Wording => [
    `The ${call} took effect, but the connection closed before the response.`,
    'response lost',
  ],
  lockstep: ['Calls were delayed, so that both instances took each step at the same time.', 'lockstep'] as Wording,
  locked: [
    'The database was briefly locked, so both instances could read before either could write.',
    'database locked',
  ] as Wording,
  rejecting: (seconds: number): Wording => [
    `Kafka rejected the item's orders for the next ${seconds} s.`,
    'rejects writes',
  ],
  unreachable: (seconds: number): Wording => [`Redis was unreachable for the next ${seconds} s.`, 'unreachable'],
  failing: (seconds: number): Wording => [
    `Inserts into the table orders failed for the next ${seconds} s.`,
    'inserts fail',
  ],
  expired: (key: string): Wording => [
    `Much later, every key with a time to live had expired, including ${key}.`,
    'keys expire',
  ],
  healed: ['The fault ended.', 'fault ends'] as Wording,
  noSecond: 'A second instance did not start. Two must be able to run at once.',
  noStep: 'The service made no call at which the fault could happen.',
  tooManySteps: 'The service makes too many different calls to try a fault at each.',
};

export type SaleWords = typeof en;

const zh: SaleWords = {
  get noServer() {
    return `找不到 redis-server。请先安装（${howToInstall('redis')}），或者检查时加上 --redis redis://HOST:PORT。`;
  },
  notUrl: '--redis 的格式是 redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE]，其中 DATABASE 是数字。',
  noRedis: (name) => `${name} 用不到 Redis，请去掉 --redis。`,
  unusable: 'Redis 不可用。检查需要单机版 Redis 6 或更高版本，并且账号有权执行 ACL SETUSER 和 ACL DELUSER。',
  breaches: {
    oversold: ({ total, sold }) => `超卖了：库存只有 ${total} 件，却生成了 ${sold} 个订单。`,
    'ordered-twice': ({ buyer }) => `没做到一人一单：${buyer} 在同一件商品上有多个订单。`,
    'unwanted-order': ({ buyer, id }) => `${buyer} 收到过“已售罄”或者根本没下单，名下却有订单 ${id}。`,
    refused: ({ buyer }) => `库存不可能都被别人占着，${buyer} 却收到了“已售罄”。`,
    'no-order': ({ buyer }) => `${buyer} 收到了“抢购成功”，却没有订单。`,
    stranded: ({ total, sold, stock }) =>
      `少卖了，库存扣了却没有订单：共 ${total} 件，卖出 ${sold} 件，只剩 ${stock} 件。`,
    unpublished: ({ id }) => `${id} 已经落库，却从没发到 topic orders。`,
    'wrong-stock': ({ total, sold, stock }) => `库存对不上：共 ${total} 件，卖出 ${sold} 件，Redis 里却是 ${stock}。`,
    unavailable: () => '服务无法下单了：当前没有故障，新来的买家却既收不到 2xx，也收不到 409。',
  },
  neverPublished: (id) => `${id} 始终没有到达 Kafka。`,
  neverStored: (id) => `${id} 发到了 Kafka，但没有落库。`,
  buyers: '买家',
  instance: (name) => name.replace('Instance', '实例'),
  times: (text, times) => `${text}（共 ${times} 次）`,
  omitted: (count) => [`此后的 ${count} 步从略。`, '...'],
  offered: (item, total) => [`${item} 开售，库存 ${total} 件。`, `库存 ${total}`],
  clicked: ({ id, buyer }, who) => [`${buyer} 向${who} 提交了 ${id}。`, `POST ${buyer}`],
  responded: ({ buyer }, who, status, told) => [
    `${who} 给 ${buyer} 返回 ${status}${{ yes: '（抢购成功）', 'sold out': '（已售罄）', open: '' }[told]}。`,
    `${status} ${buyer}`,
  ],
  noResponse: ({ buyer }) => [`${buyer} 没有收到响应。`, '没有响应'],
  called: (who, call, result) => [
    `${who} 向 Redis 发送“${call}”${result ? `，结果是 ${result}` : ''}。`,
    commandOf(call),
  ],
  published: (who, ids, result) => [
    `${who} 向 Kafka 发送 ${ids}${result ? `，结果是 ${result}` : ''}。`,
    `发送 ${ids}`,
  ],
  fetched: (who, ids) => [`${who} 拉取到 ${ids}。`, `拉取 ${ids}`],
  committed: (who, ids) => [`${who} 提交了 ${ids} 的 offset。`, '提交 offset'],
  exited: (who) => [`${who} 退出了。`, '退出'],
  found: (seconds, stock, rows) => [
    `${seconds === null ? '此时' : `${seconds} 秒后，`}库存是 ${stock}，表里${rows.length === 0 ? '没有这件商品的订单' : `有 ${rows.join('、')}`}。`,
    `库存 ${stock}，订单 ${rows.length}`,
  ],
  call: (label, to) => `发往 ${to} 的 ${commandOf(label)}`,
  killed: (who) => `${who} 被强杀，服务随后重启。`,
  killedBefore: (who, call) => `${who} 被强杀，它${call} 还在路上，最终没有送达。`,
  killedAfter: (who, call) => `${who} 被强杀，它${call} 已经送达，但没来得及收到响应。`,
  killedInWrite: (who, row) => `${who} 在第 ${row} 次写库时被强杀，这次写入没有提交。`,
  removed: (who) => `${who} 在消息送达 Kafka 之前被强杀。另一个实例继续运行，没有新实例启动。`,
  responseLost: (call) => [`${call} 已经生效，但连接在响应之前断开了。`, '响应丢失'],
  lockstep: ['调用被延迟，两个实例的每一步都同时执行。', '同时执行'],
  locked: ['数据库被短暂锁住，两个实例都是先读完，才有机会写。', '数据库被锁'],
  rejecting: (seconds) => [`接下来 ${seconds} 秒，Kafka 拒绝写入这件商品的订单。`, '拒绝写入'],
  unreachable: (seconds) => [`接下来 ${seconds} 秒连不上 Redis。`, '连不上'],
  failing: (seconds) => [`接下来 ${seconds} 秒，往 orders 表插入都会报错。`, '写库失败'],
  expired: (key) => [`很久以后，设了过期时间的 key 都过期了，包括 ${key}。`, 'key 过期'],
  healed: ['故障结束。', '故障结束'],
  noSecond: '第二个实例没能启动。服务必须能同时运行两个实例。',
  noStep: '服务没有发出可以注入这个故障的调用。',
  tooManySteps: '服务发出的调用种类太多，无法逐个注入故障。',
};

export const SALE_WORDS: Readonly<Record<Lang, SaleWords>> = { en, zh };
