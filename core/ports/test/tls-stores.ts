/** Test fixtures: a certificate authority, its certificates, and TLS settings that use them. */
import { CertificateAuthority, type CertificateSpec, type KeyAndChain } from '../real/tls/certificates.ts';
import type { TlsSettings } from '../tls.ts';

const HOSTS = ['localhost', '127.0.0.1', '::1'];

export const certificateSpec = (name: string, more: Partial<CertificateSpec> = {}): CertificateSpec => ({
  name,
  validFrom: new Date(Date.now() - 60_000),
  days: 2,
  ...more,
});

export const testAuthority = (name = 'test authority'): CertificateAuthority =>
  CertificateAuthority.create(certificateSpec(name));

export const forHosts = (name: string): CertificateSpec => certificateSpec(name, { hosts: HOSTS });

/** If `who` is null, no certificate is presented. */
export function tlsSettings(
  identity: KeyAndChain | null,
  trusted: CertificateAuthority,
  more: Partial<TlsSettings> = {},
): TlsSettings {
  const inline = { location: null, password: null };
  return {
    keystore: identity === null ? null : { ...inline, key: identity.key, certificates: identity.chain },
    truststore: { ...inline, key: null, certificates: trusted.certificate },
    keyPassword: null,
    clientAuth: 'none',
    checksHostname: true,
    protocols: ['TLSv1.2', 'TLSv1.3'],
    cipherSuites: [],
    ...more,
  };
}
