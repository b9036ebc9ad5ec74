/** `rules.ts` in Chinese. */
import type { GENERAL_RULES } from './rules.ts';

export type RuleZh = readonly [cause: string, fix: string];

export const ATOMIC =
  '把“记录 id”和“处理业务”放进同一个原子操作，例如在同一个事务里写入带唯一键的 id，或者使用 Redis 脚本。';
export const IDEMPOTENT = `${ATOMIC}调用 HTTP 接口时，把 id 放进 Idempotency-Key。如果业务允许重复，请加上 --expect NAME=at-least-once。`;
export const LONGER = '如果服务只是恢复得慢，请调大 --stuck-timeout。';

export const GENERAL_RULES_ZH: Readonly<Record<keyof typeof GENERAL_RULES, RuleZh>> = {
  unknown: [
    '无法判断。mqlab 观察到的步骤不符合任何一种常见原因。',
    '重放这个故障，并对照各个步骤和服务日志，找出这条消息最后一次出现的位置。',
  ],
  erased: [
    '写入本已成功，但新实例启动时删除或清空了表，通常是因为每次启动都会执行建表脚本。',
    '改用不会清除已有数据的迁移脚本来建表。如果只有测试配置会重建表，检查时请关闭该配置。',
  ],
  'marked-early': ['业务还没处理完，消息就被标记为已处理。重试或重新投递时看到这个标记，便跳过了剩下的步骤。', ATOMIC],
  'failed-schema-lookup': [
    '服务获取 schema 失败，把一条正常的消息当作坏消息跳过了。',
    'Schema Registry 不可用时，应当重试或退出。反序列化器可能把这类错误包装成“数据有误”的异常，所以要检查异常的根因。',
  ],
  'overlapping-sends': [
    '并发的发送互相干扰，例如共用了序列号或缓冲区。',
    '不要在调用方之间共享单条消息的状态。如果问题出在客户端库，请升级，或者每次只发送一批。',
  ],
  'late-commit': [
    '事件所在的事务还没提交，转发任务就越过了它。自增序号和时间戳的顺序并不等于提交顺序。',
    '按“尚未标记为已发送”来查询事件，不要按“大于上次的序号或时间戳”来查询。',
  ],
  'no-deduplication': ['服务在写入前没有按 id 去重，所以重复的消息再次生效。', ATOMIC],
  'repeated-call': ['服务不知道上一次调用是否成功，于是又调用了一次，而这个调用不是幂等的。', IDEMPOTENT],
  'repeated-work': [
    '服务对同一条消息重复做了同样的处理。',
    '检查是否有第二条代码路径、监听器或定时任务也在处理它，以及批次里是否包含它两次，或者处理后没有清空。',
  ],
  'stale-overwrite': [
    '同一实体的旧消息被再次处理，覆盖了较新的状态。',
    '在实体上保存版本号或状态的先后次序，忽略不比它新的消息。比较和写入要在同一个原子操作里完成。',
  ],
  hung: [
    '没有注入任何故障，服务仍在运行，却不再处理消息。可能是某个调用或工作线程卡住了，也可能是异常终止了消费循环。',
    `通过线程转储或日志确认它卡在哪里。给调用设置超时，消费者停止后让进程退出。${LONGER}`,
  ],
  stopped: [
    '故障结束后，服务仍在运行，却不再处理消息。',
    `重连并重试，或者在消费者停止后退出，让服务被重新拉起。给调用设置超时，给锁设置过期时间。${LONGER}`,
  ],
  'late-relay': [
    '没有注入任何故障，服务已向调用方返回成功，却没有及时发出消息。',
    '检查时缩短转发任务的轮询间隔，或者调大 --stuck-timeout 和 --late-timeout。',
  ],
};
