/** What is left of a general fix if the service already does a part of it. */
import type { ListedBroker } from '../listed.ts';

const AFTER_RETRIES = {
  given: 'retries',
  fix: 'Wait for the outcome of the retries before you commit. If they run out, send the message to a dead-letter topic, or exit without committing. Skipping one commit is not enough, because the next one covers it.',
  fixZh:
    '等重试有了结果再提交。重试次数用完时，把消息发往死信 topic，或者不提交 offset 直接退出。只跳过一次提交没有用，因为下一次提交同样会覆盖它。',
} as const;

export const REMAINDERS: NonNullable<ListedBroker['remainders']> = {
  'gave-up': AFTER_RETRIES,
  'unawaited-failure': AFTER_RETRIES,
  'resumed-late': {
    given: 'late-acks',
    fix: 'Resume from the committed offset, not from the end of the topic.',
    fixZh: '重启后从已提交的 offset 继续，不要从 topic 末尾开始。',
  },
};
