import { expect, test } from 'vitest';
import { USER_LAB_WORDS } from './words.ts';

test.each([
  [
    'c1 no longer polls. It hangs in a loop at lab.ts:12. r1 was never applied. The committed offset of orders-0 stays at 0 of 3.',
    'c1 不再 poll。它卡在 lab.ts:12 的循环里。r1 一直没有被处理。orders-0 已提交的 offset 停在 0，而日志末端是 3。',
  ],
  [
    'The last commit of c1 failed (the commit timed out), and it is still busy at lab.ts:7. Every record was applied.',
    'c1 最近一次提交失败（提交超时），现在仍在执行 lab.ts:7。所有消息都已处理。',
  ],
  [
    'fix returned. It must poll in a loop: while (consumer.running) { … }. The producer never accepts r1.',
    'fix 已经返回。它必须循环调用 poll：while (consumer.running) { … }。生产者一直没有接受 r1。',
  ],
  ['No record reaches payments.', '没有消息写入 payments。'],
  ['RequestError: r1 cannot be processed', 'RequestError: r1 无法处理'],
  ['NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS'],
  ['Error: the store is down again', 'Error: the store is down again'],
  ['The refund of r1 was never applied.', 'The refund of r1 was never applied.'],
])("Chinese output translates only the kit's own texts: %s", (recorded, chinese) => {
  expect(USER_LAB_WORDS.zh.recorded(recorded)).toBe(chinese);
});
