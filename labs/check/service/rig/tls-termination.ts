/**
 * Terminates TLS that a client starts within its protocol, and opens a second TLS session to the server. Unlike
 * declining TLS, that also works for a server which requires it, and for a login that sends the password.
 *
 * Invariant: the server's certificate goes unverified only for a client that has accepted the proxy's unknown one.
 */

import { connect, createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import { DAY_MS } from '@mqlab/core/support/units.ts';
import { CLOCK } from '../clock.ts';
import type { Socket } from '../network.ts';

/**
 * `refused` means that TLS has to pass through: a side has rejected the handshake, or the client has a certificate.
 * After `closed`, the client may have rejected the certificate without an alert.
 */
type Termination = { readonly client: Socket; readonly server: Socket } | 'refused' | 'closed';

interface Certificate {
  readonly secureContext: SecureContext;
  /** The certificate of its issuer, as PEM. */
  readonly authority: string;
}

let certificate: Promise<Certificate> | undefined;

/**
 * Resolves when the client has sent its first encrypted bytes, which are left unread. Closing a socket closes its
 * counterpart with or without TLS.
 *
 * @param received The client's request for TLS, and whatever has come with it.
 */
export async function terminateTls(
  plain: { readonly client: Socket; readonly server: Socket },
  received: Buffer,
  requestBytes: number,
): Promise<Termination> {
  plain.client.removeAllListeners('data').pause().unshift(received.subarray(requestBytes));
  plain.server.removeAllListeners('data').write(received.subarray(0, requestBytes));
  const { secureContext } = await ownCertificate();
  if (plain.client.destroyed || plain.server.destroyed) return 'closed';
  const client = new TLSSocket(plain.client, {
    isServer: true,
    secureContext,
    requestCert: true,
    rejectUnauthorized: false,
  });
  const server = connect({ socket: plain.server, rejectUnauthorized: false });
  return new Promise((resolve) => {
    for (const socket of [client, server]) {
      socket.on('error', ({ code }: NodeJS.ErrnoException) =>
        resolve(/^ERR_SSL|^EPROTO$/.test(code ?? '') ? 'refused' : 'closed'),
      );
      socket.on('end', () => resolve('closed')).on('close', () => resolve('closed'));
    }
    server.once('secureConnect', () =>
      client.once('data', (first: Buffer) => {
        client.pause().unshift(first);
        resolve(client.getPeerX509Certificate() === undefined ? { client, server } : 'refused');
      }),
    );
  });
}

/** The key exists only in this process. */
export function ownCertificate(): Promise<Certificate> {
  return (certificate ??= newCertificate());
}

async function newCertificate(): Promise<Certificate> {
  const { CertificateAuthority } = await import('@mqlab/core/ports/real/tls/certificates.ts');
  const validity = { validFrom: new Date(CLOCK.wall() - DAY_MS), days: 365 };
  const authority = CertificateAuthority.create({ name: 'mqlab check CA', ...validity });
  const { key, chain } = authority.issue({ name: 'mqlab check', hosts: ['127.0.0.1', 'localhost'], ...validity });
  return { secureContext: createSecureContext({ key, cert: chain }), authority: authority.certificate };
}
