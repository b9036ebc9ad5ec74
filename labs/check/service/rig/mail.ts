/** The mail of one rig: the stub and its addresses, and an effect for each server that accepts a mail. */

import { join } from 'node:path';
import { declaredProblem, MAIL_STUB, TLS_MAIL_STUB } from '../discovery/mail/servers.ts';
import type { Listener, Socket } from '../network.ts';
import { smtp } from '../protocols/smtp.ts';
import type { Conversation } from './conversation.ts';
import { type Addresses, placeholdersOf, uses } from './environment.ts';
import type { HttpRoutes } from './http-routes.ts';
import type { Instance } from './instance.ts';
import type { Machine } from './machine.ts';
import { MailEffects } from './mail-effects.ts';
import { openMailStub } from './mail-stub.ts';
import { openMailPort } from './mail-tls.ts';
import type { Settings } from './setup.ts';
import { ownCertificate } from './tls-termination.ts';
import { trustStoreOf } from './trust-store.ts';

const AUTHORITY = `${MAIL_STUB}.ca`;
const TRUST_STORE = `${MAIL_STUB}.jks`;

interface Parts {
  readonly settings: Settings;
  readonly conversation: Conversation;
  readonly machine: Machine;
  readonly httpRoutes: HttpRoutes;
}

export interface MailStub {
  readonly port: number;
  /** For the user's commands. Their mails get no faults, and are not effects. */
  readonly addresses: Addresses;
  /** Opens the ports that lead an instance to its proxy. */
  portsFor(proxyPort: number, instance: Instance): Promise<Ports>;
}

interface Ports {
  readonly addresses: Addresses;
  readonly listeners: readonly Listener[];
}

/** Returns the stub, if a program is told its address. */
export async function openMail(parts: Parts, onClose: (close: () => unknown) => void): Promise<MailStub | undefined> {
  const { settings, conversation, machine } = parts;
  const [{ network }, { guards, traits }] = [machine, conversation];
  recordMails(parts);
  guards.refusalOf = (name, protocol) => {
    const dependency = protocol === smtp.name && settings.dependencies.find((each) => each.name === name);
    return dependency ? declaredProblem(dependency, settings.ignore) : undefined;
  };
  // A dependency of that name keeps its placeholder.
  const isUsed = (name: string): boolean =>
    settings.dependencies.every((each) => each.name !== name) &&
    [settings, ...settings.services].some((each) => uses(name, each));
  const names = [MAIL_STUB, TLS_MAIL_STUB].filter(isUsed);
  if (names.length === 0) return undefined;
  const isTrusted = [AUTHORITY, TRUST_STORE].some(isUsed);
  const stub = await openMailStub(network, (text) => (guards.refusal ??= text), isTrusted);
  onClose(stub.close);
  const files = isTrusted ? await writeAuthority(machine, onClose) : {};
  // JavaMail compares only the DNS names of a certificate.
  const host = isUsed(TRUST_STORE) ? 'localhost' : '127.0.0.1';
  const portsFor = async (proxyPort: number, instance?: Instance): Promise<Ports> => {
    // After the first mail, it is a fault that interrupts a handshake.
    const onProblem = (text: string): void => {
      if (instance?.isSignaled === false && !traits.protocols.has(MAIL_STUB)) guards.refusal ??= text;
    };
    const { strays } = conversation;
    const isOfService = (socket: Socket): boolean =>
      traits.protocols.has(MAIL_STUB) || (strays.originOf(socket) ?? 'own') === 'own';
    const isStray = (socket: Socket, bytes: Buffer): boolean =>
      strays.isStray(socket, { channel: MAIL_STUB, bytes, isMismatch: true });
    const listeners = await Promise.all(
      names.map((name) =>
        openMailPort({ network, proxyPort, isImplicit: name === TLS_MAIL_STUB, onProblem, isOfService, isStray }),
      ),
    );
    const addresses = names.map((name, at) => placeholdersOf(name, `${host}:${listeners[at]!.port}`));
    return { listeners, addresses: Object.assign({}, files, ...addresses) };
  };
  const { addresses, listeners } = await portsFor(stub.port);
  for (const { close } of listeners) onClose(close);
  return { port: stub.port, addresses, portsFor };
}

function recordMails({ settings, conversation, httpRoutes }: Parts): void {
  const sources = new Map<string, MailEffects>();
  conversation.onMail = (channel, heading, text) => {
    // `--effects` stands for what the user's own server has received.
    if (settings.effects !== undefined && channel !== MAIL_STUB) return void conversation.wire.opaque.add(channel);
    if (!sources.has(channel)) sources.set(channel, new MailEffects(channel));
    const [source, messages] = [sources.get(channel)!, conversation.messages.in(text)];
    source.addMail({ heading, text }, messages);
    httpRoutes.include(source, messages);
  };
}

async function writeAuthority(machine: Machine, onClose: (close: () => unknown) => void): Promise<Addresses> {
  const [directory, { authority }] = [await machine.newDirectory(), await ownCertificate()];
  onClose(directory.remove);
  await directory.write('ca.pem', authority);
  await directory.write('ca.jks', trustStoreOf(authority));
  return { [AUTHORITY]: join(directory.path, 'ca.pem'), [TRUST_STORE]: join(directory.path, 'ca.jks') };
}
