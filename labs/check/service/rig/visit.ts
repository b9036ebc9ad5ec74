/**
 * Sums up a rig for the footprint.
 *
 * Invariant: a store counts as watched only if the service was isolated, or was seen to use its proxy and no other way.
 */
import { addressText } from '@mqlab/core/ports/address.ts';
import type { Address } from '@mqlab/core/ports/network.ts';
import { MAIL_STUB } from '../discovery/mail/servers.ts';
import { allowedTexts } from '../isolation/allowed.ts';
import { whyUnavailable } from '../isolation/availability.ts';
import type { BlockedAddress } from '../result.ts';
import type { Masks } from '../secrets/data.ts';
import type { Conversation } from './conversation.ts';
import type { DirectConnections } from './direct-connections.ts';
import type { ExistingData } from './existing-data.ts';
import type { Visit } from './footprint.ts';
import type { Machine } from './machine.ts';
import type { MailStub } from './mail.ts';
import { addressIn, isAccepted, NOT_DATABASES } from './off-limits.ts';
import type { Settings } from './setup.ts';

/** For `--ignore`. An address there would also accept its connections on a machine where `auto` cannot isolate. */
export const BLOCKED_CONNECTIONS = 'blocked-connections';

interface ClosedRig {
  readonly settings: Settings;
  readonly conversation: Conversation;
  readonly machine: Machine;
  readonly existingData: ExistingData;
  readonly direct: DirectConnections;
  readonly mail: MailStub | undefined;
  readonly masks: Masks;
}

const HIDDEN =
  'The system hides the connections of the service from mqlab. If it reached a server without a proxy, mqlab did not stop it.';
const UNLISTED =
  'mqlab could not list the connections that isolation blocked. The verdict may be for a service that lacked one of its servers.';

export function visitOf(rig: ClosedRig, blocked: readonly Address[] | undefined): Visit {
  const { settings, conversation, existingData, masks } = rig;
  const { isolation } = rig.machine;
  const isIsolated = isolation !== undefined;
  const direct = new Map(rig.direct.addresses.flatMap((each) => directGapOf(each, settings)));
  if (isIsolated ? blocked === undefined : rig.direct.isHidden) direct.set('', isIsolated ? UNLISTED : HIDDEN);
  const hasProxy = (name: string): boolean => settings.dependencies.some((each) => each.name === name);
  const hasMail = rig.mail !== undefined && conversation.firstDeliveryAtMs !== null;
  const unused = [...existingData.watched.filter(hasProxy), ...(hasMail ? [MAIL_STUB] : [])].filter(
    (name) => !isIsolated && !direct.has(name) && !conversation.traits.protocols.has(name),
  );
  const unusedGapOf = (name: string): string =>
    `No request reached the ${hasProxy(name) ? `proxy of ${name}` : 'mail stub'}. If the service used another address, mqlab did not see what it did there.`;
  const reason = whyUnavailable(settings);
  const sockets = (isolation?.blockedSockets ?? []).map((address) => ({
    address,
    isIgnored: [BLOCKED_CONNECTIONS, address].some((each) => settings.ignore.includes(each)),
  }));
  return {
    network: {
      isIsolated,
      ...(reason && { reason }),
      ...(isIsolated && {
        dependencies: settings.dependencies.map(({ name }) => name),
        allowed: allowedTexts(settings),
        hidesSockets: isolation.hidesSockets,
      }),
      ...(blocked && { blocked: [...blocked.map((each) => blockedOf(each, settings)), ...sockets] }),
    },
    watched: existingData.watched.filter((name) => !unused.includes(name)),
    gaps: new Map([...existingData.namedGaps, ...direct]),
    unused: unused.map(unusedGapOf),
    masks,
  };
}

function directGapOf(text: string, { offLimits }: Settings): [name: string, sentence: string][] {
  const limit = offLimits?.(addressIn(text));
  if (limit === undefined && NOT_DATABASES.includes(addressIn(text).port)) return [];
  const reason =
    limit?.dependency === undefined
      ? 'it was reached without a proxy. mqlab did not see what was sent there'
      : `its server ${text} was reached without the proxy. Other data there may have changed`;
  const name = limit?.dependency ?? text;
  return [[name, `${name} is not guarded, because ${reason}.`]];
}

function blockedOf(address: Address, settings: Settings): BlockedAddress {
  const [text, limit] = [addressText(address), settings.offLimits?.(address)];
  return {
    address: text,
    ...(limit && { fix: `${text} is ${limit.title}. ${limit.advice}` }),
    isIgnored: settings.ignore.includes(BLOCKED_CONNECTIONS) || isAccepted(address, settings),
  };
}
