/** Remembers the addresses that the check has replaced, so that a connection to one of them can be explained. */
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { attempt } from '@mqlab/core/support/errors.ts';
import type { Setting } from '../../discovery/application.ts';
import { isLocalHost, type KnownBrokers } from '../../discovery/brokers/known.ts';
import { CLOSED, PROXIES } from '../../discovery/brokers/mentions.ts';
import { isDeliveryAddress, MAIL_STUB } from '../../discovery/mail/servers.ts';
import { ENVIRONMENT } from '../../discovery/variables.ts';
import { parseDependency } from '../../stores/address.ts';
import { mayBeSame, proxyAdvice } from '../off-limits.ts';
import type { OffLimits, Settings } from '../setup.ts';

export interface Replaced {
  readonly setting: Setting;
  readonly address: Address;
  /** What the service gets in its place, without `.host` or `.port`. */
  readonly placeholder: string;
}

const PLACEHOLDER = /(?<!\$)\{(?!(?:port|dir|job)\})([\w.]+?)(\.host|\.port)?\}/;
const MAIL_ADVICE =
  'Let the service take its mail server only from {smtp.host} and {smtp.port}. A preset for a provider, or an address in the code, wins over those.';

/**
 * @param originals The values that the program has without mqlab.
 * @param env The variables that the check sets, with their placeholders.
 */
export function replacedIn(originals: readonly Setting[], env: Readonly<Record<string, string>>): Replaced[] {
  const literal = originals.filter(({ name, value }) => Object.hasOwn(env, name) && !PLACEHOLDER.test(value));
  return literal.flatMap((setting) => {
    const [, placeholder, part] = PLACEHOLDER.exec(env[setting.name]!) ?? [];
    if (placeholder === undefined) return [];
    const hosts = literal.filter(({ name }) => env[name] === `{${placeholder}.host}`).map(({ value }) => value);
    const addresses =
      part === '.port' && /^\d+$/.test(setting.value)
        ? (hosts.length > 0 ? hosts : ['localhost']).map((host) => ({ host, port: Number(setting.value) }))
        : (attempt(() => parseDependency(setting.name, setting.value).addresses) ?? []);
    return addresses.map((address) => ({ setting, address, placeholder }));
  });
}

export function offLimitsOf(
  replaced: readonly Replaced[],
  { dependencies }: Settings,
  known: KnownBrokers,
): (address: Address) => OffLimits | undefined {
  return (address) => {
    const { setting, placeholder } = replaced.find((each) => mayBeSame(each.address, address)) ?? {};
    const where = setting && `${setting.name} in ${setting.origin}`;
    const precedence =
      setting?.origin === ENVIRONMENT
        ? undefined
        : where &&
          `The check sets ${setting!.name}, but the service took that address from ${setting!.origin}, a script or its code. Let the environment win.`;
    const dependency = dependencies.find(({ addresses }) => addresses.some((each) => mayBeSame(each, address)))?.name;
    if (dependency !== undefined) {
      const advice = precedence ?? proxyAdvice(dependency, addressText(address));
      return { title: `the server of ${dependency}`, advice, dependency };
    }
    if (placeholder?.startsWith(MAIL_STUB) || isDeliveryAddress(address))
      return { title: where ? `the mail server of ${where}` : 'a mail server', advice: MAIL_ADVICE };
    const broker = known.onPort(address.port);
    const own = broker === undefined ? placeholder : broker === known.own ? PROXIES[broker] : CLOSED;
    if (own === undefined) return undefined;
    const isServable = own === PROXIES[known.own] && isLocalHost(address.host);
    return {
      title: where ? `the address of ${where}` : `a port of ${broker}`,
      advice: `${precedence ?? `Pass {${own}} where it reads that address.`}${isServable ? ` If it is hard-coded, add --port ${address.port}.` : ''}`,
    };
  };
}
