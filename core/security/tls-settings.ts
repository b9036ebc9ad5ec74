import type { ClientAuth, TlsSettings, TlsStore } from '../ports/tls.ts';

/** Parses the `ssl.*` settings of a client or a listener. */
export type SettingsLookup = (name: string) => string | null;

/** The `ssl.*` settings of a Kafka client. They are also the JAAS options for an OAuth endpoint. */
export const TLS_CLIENT_SETTINGS: readonly string[] = [
  ...['type', 'location', 'password', 'key', 'certificate.chain'].map((name) => `keystore.${name}`),
  ...['type', 'location', 'password', 'certificates'].map((name) => `truststore.${name}`),
  ...['key.password', 'protocol', 'enabled.protocols', 'cipher.suites', 'endpoint.identification.algorithm'],
  ...['provider', 'keymanager.algorithm', 'trustmanager.algorithm', 'secure.random.implementation'],
  'engine.factory.class',
].map((name) => `ssl.${name}`);

/** The JDK disables the versions before TLSv1.2 too, so listing them has no effect in Kafka either. */
const PROTOCOL = /^(?:TLSv1(?:\.[123])?|SSLv3|SSLv2Hello)$/;
const PROTOCOLS_DEFAULT = 'TLSv1.2,TLSv1.3';

const listOf = (text: string): string[] =>
  text
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');

/** Kafka trims every value, passwords included. */
const given = (text: string | null): string | null => text?.trim() || null;

function storeOf(text: SettingsLookup, kind: 'keystore' | 'truststore'): TlsStore | null {
  const own = (name: string): string | null => given(text(`ssl.${kind}.${name}`));
  const key = kind === 'keystore' ? own('key') : null;
  const certificates = own(kind === 'keystore' ? 'certificate.chain' : 'certificates');
  const location = own('location');
  const keyLocation = kind === 'keystore' ? given(text('ssl.key.location')) : null;
  if (location === null && key === null && certificates === null) return null;
  return { location, password: own('password'), key, certificates, ...(keyLocation === null ? {} : { keyLocation }) };
}

export function tlsSettingsOf(text: SettingsLookup): TlsSettings {
  const lower = (name: string): string | undefined => text(name)?.trim().toLowerCase();
  return {
    keystore: storeOf(text, 'keystore'),
    truststore: storeOf(text, 'truststore'),
    keyPassword: given(text('ssl.key.password')),
    clientAuth: (given(text('ssl.client.auth')) ?? 'none') as ClientAuth,
    checksHostname: !['', 'none'].includes(lower('ssl.endpoint.identification.algorithm') ?? 'https'),
    protocols: listOf(given(text('ssl.enabled.protocols')) ?? PROTOCOLS_DEFAULT),
    cipherSuites: listOf(text('ssl.cipher.suites') ?? ''),
    ...(lower('ssl.protocol') === 'tlsv1.2' ? { clientVersionMax: 'TLSv1.2' } : {}),
    ...(lower('enable.ssl.certificate.verification') === 'false' ? { checksCertificate: false } : {}),
    ...(lower('ssl.allow.dn.changes') === 'false' ? { allowsDnChange: false } : {}),
    ...(lower('ssl.allow.san.changes') === 'false' ? { allowsSanChange: false } : {}),
  };
}

/** Returns the error in invalid or conflicting settings, or null. */
export function tlsProblem(text: SettingsLookup): string | null {
  const unknown = listOf(text('ssl.enabled.protocols') ?? '').find((each) => !PROTOCOL.test(each));
  if (unknown !== undefined)
    return `ssl.enabled.protocols: ${unknown} is not supported. Supported: ${PROTOCOLS_DEFAULT}`;
  for (const [inline, location] of [
    ['ssl.keystore.key', 'ssl.keystore.location'],
    ['ssl.keystore.certificate.chain', 'ssl.keystore.location'],
    ['ssl.truststore.certificates', 'ssl.truststore.location'],
  ] as const) {
    if (given(text(inline)) !== null && given(text(location)) !== null) {
      return `${inline} and ${location} cannot both be set`;
    }
  }
  const [key, chain] = ['ssl.keystore.key', 'ssl.keystore.certificate.chain'].map((name) => given(text(name)));
  return (key === null) === (chain === null)
    ? null
    : 'ssl.keystore.key and ssl.keystore.certificate.chain must be set together';
}
