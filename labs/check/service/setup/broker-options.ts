/** Validates `--broker` and the options that belong to one broker. */
import { BROKERS, brokerSelectedBy } from '../brokers/list.ts';
import type { ListedBroker } from '../brokers/listed.ts';
import type { ServiceCheck } from '../options.ts';
import { flagOf, OPTIONS } from './option-table.ts';
import { fail } from './option-types.ts';

/** @throws CheckSetupError if there is no such broker, or if an option belongs to another one. */
export function brokerFor(options: ServiceCheck): ListedBroker {
  const { broker, sequence = [], setup } = options;
  const steps = [...sequence, ...(typeof setup === 'object' ? [setup] : [])];
  const chosen = brokerSelectedBy(broker) ?? fail(`--broker: ${unsupported(broker!.trim().toLowerCase())}`);
  for (const other of BROKERS.filter((each) => each !== chosen)) {
    const flag = ownFlagOf(other, options);
    const isInStep = steps.some((step) => other.options.stepKeys.some((key) => step[key] !== undefined));
    if (flag !== undefined || isInStep) fail(other.options.misplaced(flag, chosen));
  }
  return chosen;
}

/** The first of a broker's own flags that is given. */
export function ownFlagOf({ name }: ListedBroker, options: ServiceCheck): string | undefined {
  const [key] =
    OPTIONS.find(([each, { only }]) => only === name && options[each as keyof ServiceCheck] !== undefined) ?? [];
  return key && flagOf(key);
}

/** A URL may have a password, so only its scheme is repeated. */
function unsupported(name: string): string {
  const all = BROKERS.map(({ options }) => options);
  const forms = all.flatMap((each) => each.forms);
  const allowed = `Expected ${forms.slice(0, -1).join(', ')} or ${forms.at(-1)}`;
  const scheme = /^[\w.+-]*/.exec(name)![0];
  if (scheme.includes('rocketmq')) return `RocketMQ is not supported. ${allowed}`;
  const [why] = all.flatMap((each) => each.whyUnsupported?.(scheme) ?? []);
  return why ? `${why} ${allowed}` : [`${allowed}.`, ...all.flatMap(({ hint }) => hint ?? [])].join(' ');
}
