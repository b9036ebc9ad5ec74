/**
 * The ports of `{smtp}` and `{smtps}`. They terminate STARTTLS and implicit TLS, so the proxy sees plain SMTP.
 *
 *     instance ──▶ this port ──▶ its proxy ──▶ the stub
 */
import { TLSSocket } from 'node:tls';
import type { Listener, Network, Socket } from '../network.ts';
import { tls } from '../protocols/opaque.ts';
import { ownCertificate } from './tls-termination.ts';

export const TRUST_ADVICE =
  "Let the service trust it with --env: 'JDK_JAVA_OPTIONS=-Djavax.net.ssl.trustStore={smtp.jks}' for Java, " +
  "'NODE_EXTRA_CA_CERTS={smtp.ca}' for Node.js, or else 'SSL_CERT_FILE={smtp.ca}'. Or turn off TLS for mail.";
const UNTRUSTED = `The service rejected the certificate of the mail stub. ${TRUST_ADVICE}`;
const IMPLICIT =
  'The service starts its connection to the mail stub with TLS. Turn off TLS for mail, or pass {smtps} or {smtps.port} with --env.';

interface MailPort {
  /** Whether a problem of this connection would be the service's. */
  isOfService?(socket: Socket): boolean;
  isStray?(socket: Socket, firstBytes: Buffer): boolean;
  readonly network: Network;
  readonly proxyPort: number;
  readonly isImplicit: boolean;
  /** The client cannot be served, or has ended during its handshake. */
  onProblem(text: string): void;
}

/** A connection closes with that to the proxy. */
export function openMailPort(port: MailPort): Promise<Listener> {
  return port.network.listen((client) => serve(client, port));
}

function serve(plain: Socket, { network, proxyPort, isImplicit, ...port }: MailPort): void {
  const onProblem = port.isOfService?.(plain) === false ? (): void => {} : port.onProblem;
  let isFirst = true;
  const proxy = network.connect({ host: '127.0.0.1', port: proxyPort });
  let client = plain;
  let isInMail = false;
  const onRequest = (chunk: Buffer): void => {
    if (isFirst && !/^(EHLO|HELO) /i.test(chunk.toString('latin1', 0, 5)) && port.isStray?.(plain, chunk))
      return void plain.destroy();
    isFirst = false;
    const mayStartTls = client === plain && !isInMail;
    if (mayStartTls && /^STARTTLS\r\n$/i.test(chunk.toString('latin1', 0, 11))) void startTls('220 2.0.0 Ready\r\n');
    else if (mayStartTls && tls.matches(chunk) === 'yes') {
      onProblem(IMPLICIT);
      plain.destroy();
    } else if (!proxy.write(chunk)) client.pause();
  };
  const onReply = (chunk: Buffer): void => {
    isInMail = /^354/m.test(chunk.toString('latin1'));
    if (!client.write(chunk)) proxy.pause();
  };
  const read = (): void => void client.on('data', onRequest).on('drain', () => proxy.resume());
  const startTls = async (reply?: string): Promise<void> => {
    plain.off('data', onRequest).pause();
    const { secureContext } = await ownCertificate();
    if (plain.destroyed) return;
    if (reply !== undefined) plain.write(reply);
    // A client may reject the certificate after the handshake, and without an alert.
    const onRejected = (): void => void (proxy.readableEnded || proxy.destroyed || onProblem(UNTRUSTED));
    client = new TLSSocket(plain, { isServer: true, secureContext });
    client.on('error', () => client.destroy()).on('end', () => client.destroySoon());
    plain.prependListener('close', onRejected);
    client.once('data', () => plain.off('close', onRejected));
    read();
  };
  plain.on('error', () => {}).on('close', () => proxy.resume().end());
  proxy.on('error', () => {}).on('drain', () => client.resume());
  proxy.on('close', () => client.destroySoon());
  if (isImplicit) void startTls().then(() => proxy.on('data', onReply));
  // The proxy recognizes SMTP by the greeting, so that must come first.
  else proxy.on('data', onReply).once('data', read);
}
