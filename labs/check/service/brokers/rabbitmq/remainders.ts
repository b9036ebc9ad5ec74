/** What is left of a general fix if the service already does a part of it. */
import type { ListedBroker } from '../listed.ts';
import { RULES } from './rules.ts';
import { RULES_ZH } from './rules.zh.ts';

export const REMAINDERS: NonNullable<ListedBroker['remainders']> = {
  'early-acknowledgement': {
    given: 'confirms',
    fix: RULES['ignored-confirm'][2],
    fixZh: RULES_ZH['ignored-confirm'][1],
  },
  rejected: {
    given: 'retries',
    fix: `Keep a message whose retries have run out. ${RULES['delivery-limit'][2]}`,
    fixZh: `重试次数用完的消息要保留下来。${RULES_ZH['delivery-limit'][1]}`,
  },
};
