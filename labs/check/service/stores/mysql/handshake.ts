/** The capability flags of MySQL's handshake, and its request for TLS. */
import { matchPrefix, type Protocol } from '../../protocols/protocol.ts';

export const CLIENT = {
  mysql: 1,
  connectWithDb: 1 << 3,
  compress: 1 << 5,
  protocol41: 1 << 9,
  ssl: 1 << 11,
  deprecateEof: 1 << 24,
  optionalMetadata: 1 << 25,
  zstd: 1 << 26,
  queryAttributes: 1 << 27,
} as const;
/** The two halves of a greeting's flags, counted from the end of the server's version. */
export const FLAGS_AT = { low: 13, high: 18 } as const;
/** An SSLRequest is the fixed part of a login, which is always longer. */
const SSL_REQUEST_HEADER = Buffer.of(32, 0, 0, 1);
const SSL_REQUEST_BYTES = 36;

export const tlsRequest: NonNullable<Protocol['tlsRequest']> = {
  size: SSL_REQUEST_BYTES,
  matches(bytes) {
    const match = matchPrefix(bytes, SSL_REQUEST_HEADER);
    return match === 'yes' && bytes.length < SSL_REQUEST_BYTES ? 'maybe' : match;
  },
};
