/** The options that apply only to Kafka. */
import type { BrokerOptions } from '../listed.ts';

export const options: BrokerOptions = {
  forms: ['kafka'],
  isSelectedBy: (broker) => broker === 'kafka',
  stepKeys: ['topic', 'key'],
  hint: 'For your own Kafka cluster, use --bootstrap-server.',

  misplaced(flag, { name, options: { counterparts, stepKeys } }) {
    const [subject, other] = flag
      ? [`${flag} applies`, counterparts?.[flag]]
      : ['"topic" and "key" in a step apply', stepKeys.map((key) => `"${key}"`).join(' or ')];
    return `${subject} only to Kafka.${other ? ` For ${name}, use ${other}.` : ''}`;
  },
};
