/** Translates OpenSSL's handshake errors to messages that name the side and the setting to change. */
const OF_CERTIFICATE: readonly (readonly [RegExp, string])[] = [
  [/CERT_HAS_EXPIRED|CERTIFICATE_EXPIRED/, 'has expired'],
  [/CERT_NOT_YET_VALID/, 'is not valid yet'],
  [/CERT_REVOKED|CERTIFICATE_REVOKED/, 'is revoked'],
  [
    /UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED_CERT|CERT_UNTRUSTED|CERT_CHAIN/,
    'is not signed by a CA in ssl.truststore',
  ],
  [/INVALID_PURPOSE|CERT_REJECTED/, 'is not valid for this purpose'],
];

const OF_BOTH: readonly (readonly [RegExp, string])[] = [
  [
    /UNSUPPORTED_PROTOCOL|PROTOCOL_VERSION|NO_PROTOCOLS/,
    'the client and server have no TLS version in common (ssl.enabled.protocols)',
  ],
  [
    /NO_SHARED_CIPHER|HANDSHAKE_FAILURE|INSUFFICIENT_SECURITY/,
    'the client and server have no cipher suite in common (ssl.cipher.suites)',
  ],
];

const OF_SERVER: readonly (readonly [RegExp, string])[] = [
  [
    /WRONG_VERSION_NUMBER|HTTP_REQUEST|PACKET_LENGTH_TOO_LONG|RECORD_TOO_(LARGE|SMALL)|UNEXPECTED_MESSAGE|BAD_RECORD_TYPE|NOT_SSL/,
    'the client does not use TLS: its security.protocol must be SSL or SASL_SSL',
  ],
  [/PEER_DID_NOT_RETURN|CERTIFICATE_REQUIRED/, 'the client presented no certificate, and ssl.client.auth=required'],
  [
    /ALERT_(UNKNOWN_CA|CERTIFICATE_UNKNOWN|BAD_CERTIFICATE)/,
    "the client does not trust this listener's certificate: add its CA to the client's ssl.truststore",
  ],
  [/HANDSHAKE_TIMEOUT/, 'the handshake timed out'],
  [
    /ECONNRESET|EPIPE/,
    "the client closed the connection during the handshake; it may not trust this listener's certificate",
  ],
];

const OF_CLIENT: readonly (readonly [RegExp, string])[] = [
  [/ALTNAME_INVALID/, 'the certificate does not match the host name (ssl.endpoint.identification.algorithm)'],
  [/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|NOT_SSL/, 'the listener does not use TLS: check security.protocol'],
  [
    /ALERT_(UNKNOWN_CA|CERTIFICATE_UNKNOWN|BAD_CERTIFICATE)/,
    'the server rejected the client certificate, or requires one (ssl.keystore)',
  ],
  [/CERTIFICATE_REQUIRED/, 'the server requires a client certificate (ssl.keystore)'],
  [
    /ECONNRESET|EPIPE/,
    'the server closed the connection during the handshake; the listener may not use TLS (security.protocol)',
  ],
];

/** `code` is Node's or OpenSSL's. An unknown error is reported unchanged. */
export function handshakeReason(side: 'server' | 'client', code: string, message: string): string {
  const text = `${code} ${message.replaceAll(' ', '_').toUpperCase()}`;
  const certificate = OF_CERTIFICATE.find(([pattern]) => pattern.test(text));
  if (certificate !== undefined) {
    return `the ${side === 'server' ? 'client' : 'server'} certificate ${certificate[1]} (${code})`;
  }
  const known = [...(side === 'server' ? OF_SERVER : OF_CLIENT), ...OF_BOTH].find(([pattern]) => pattern.test(text));
  return known === undefined ? `the TLS handshake failed: ${code || message}` : `${known[1]} (${code})`;
}
