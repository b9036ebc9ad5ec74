/** Tells a mail catcher from a server that may deliver, by its address alone. */

import { addressText } from '@mqlab/core/ports/address.ts';
import { shellWord } from '@mqlab/core/support/shell-word.ts';
import type { Dependency } from '../../stores/address.ts';
import { isLocalHost } from '../brokers/known.ts';

/** The placeholder of the stub, and the name of its channel and its effect. */
export const MAIL_STUB = 'smtp';
export const TLS_MAIL_STUB = 'smtps';
export const DELIVERY_PORTS: readonly unknown[] = [25, 465, 587];
export const CATCHER_PORTS: readonly unknown[] = [1025, 3025];
export const CATCHER_HOST = /mailhog|mailpit|maildev|mailcatcher|smtp4dev|greenmail|inbucket/i;

export interface MailServer {
  readonly host: string;
  readonly port?: number | undefined;
}

/** In CI, a catcher is often a container with a host name of its own. */
export function isNearby({ host, port }: MailServer): boolean {
  const isContainer = /^([\w-]+|(10|172\.(1[6-9]|2\d|3[01])|192\.168)(\.\d+)+)$/.test(host);
  return isLocalHost(host) || CATCHER_HOST.test(host) || (isContainer && CATCHER_PORTS.includes(port));
}

/** Providers also listen on 2525, which on this machine is usually a catcher. */
export function isDeliveryAddress({ host, port }: MailServer): boolean {
  return DELIVERY_PORTS.includes(port) || (port === 2525 && !isLocalHost(host));
}

/** Whether a dependency is known to be a mail server before it has greeted. */
export function isMailDependency({ product, address }: Dependency): boolean {
  return product === 'smtp' || (product === '' && DELIVERY_PORTS.includes(address.port));
}

/** Why a mail server cannot be a dependency, if it cannot. */
export function declaredProblem(
  { name, addresses }: Pick<Dependency, 'name' | 'addresses'>,
  ignore: readonly string[],
): string | undefined {
  const remote = addresses.find((each) => !isNearby(each) && !ignore.includes(addressText(each)));
  return (
    remote &&
    `--dependency ${name} is a mail server that is not on this machine, so the check could send real mail. ` +
      `Use the stub in its place: --env ${name}={smtp}. If that server delivers nothing, add --ignore ${shellWord(addressText(remote))}.`
  );
}

export function replacedLine(where: string): string {
  return `${where} is a mail server. In the environment, mqlab sets it to the stub {smtp}, which delivers nothing.`;
}
