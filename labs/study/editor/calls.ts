/** The calls of a lab's context that the editor lists for a learner. The manual has all of them. */
import type { Bilingual } from '@mqlab/reports/language/languages.ts';

export const CALLS: readonly (Bilingual & { readonly calls: readonly string[] })[] = [
  {
    calls: [
      'consumer.poll()',
      'consumer.commit(records)',
      'consumer.pause()',
      'consumer.resume()',
      'consumer.seek(record)',
    ],
    en: 'A record has id, key, value, topic, partition, offset and timestamp. Each copy of it has the same id. commit returns false if it fails.',
    zh: '消息有 id、key、value、topic、partition、offset 和 timestamp。同一条消息重复投递时 id 不变。提交失败时 commit 返回 false。',
  },
  {
    calls: ['source.poll()', 'source.accept(records)'],
    en: "A producer's requests. accept is the 200 response, which promises that the record is safe.",
    zh: '生产者收到的请求。accept 相当于返回 200，承诺这条消息不会丢。',
  },
  {
    calls: ['producer.send(topic, record, { partition })', 'producer.flush()'],
    en: 'send resolves on the acknowledgement, and throws if it fails.',
    zh: 'send 收到确认后返回，失败时抛出异常。',
  },
  {
    calls: [
      ...['producer.initTransactions()', 'producer.beginTransaction()', 'producer.sendOffsetsToTransaction(records)'],
      ...['producer.commitTransaction()', 'producer.abortTransaction()'],
    ],
    en: 'Kafka transactions. They need a transactional.id.',
    zh: 'Kafka 事务，需要先配置 transactional.id。',
  },
  {
    calls: ['consumer.configure(settings)', 'producer.configure(settings)'],
    en: "Settings by Kafka's names, before any other call.",
    zh: '用 Kafka 的配置名修改配置，要在其他调用之前执行。',
  },
  {
    calls: [
      'store.apply(record)',
      'store.get(key)',
      'store.set(key, value, { ifAbsent, ttlMs })',
      'store.delete(key)',
      'store.transaction(async (tx) => …)',
    ],
    en: 'A key-value database that survives crashes. apply is the business effect, which the checks count. tx has the same four calls.',
    zh: '键值数据库，进程崩溃后数据还在。apply 是业务操作，检查项统计的就是它。tx 也有这四个方法。',
  },
  {
    calls: ['sql.query(text, values)', 'sql.transaction(async (tx) => …)'],
    en: "The tables in the lab's sql. query takes $1, $2 and so on, and returns { rows, changes }. tx has query and apply.",
    zh: '实验的 sql 字段里建的表。query 用 $1、$2 作占位符，返回 { rows, changes }。tx 有 query 和 apply。',
  },
  {
    calls: [
      'redis.get(key)',
      'redis.set(key, value)',
      'redis.delete(key)',
      'redis.script(label, ({ get, set, apply }) => …)',
    ],
    en: "The keys in the lab's redis. A script is atomic, and its calls are synchronous.",
    zh: '实验的 redis 字段里的 key。脚本是原子的，里面的调用是同步的。',
  },
  {
    calls: ['admin.offsets(topic)', 'admin.addPartitions(topic, total)'],
    en: 'offsets returns start, end and committed for each partition.',
    zh: 'offsets 返回每个分区的 start、end 和 committed。',
  },
  {
    calls: ['clock.now()', 'clock.sleep(ms)', 'console.log(value)'],
    en: 'Simulated time, and output that appears with the result.',
    zh: '模拟时间。输出会显示在结果里。',
  },
];
