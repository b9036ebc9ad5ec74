import { api, bytes, int16, int64, string } from '../schema.ts';

/**
 * SaslAuthenticate: carries one token of the SASL exchange in each direction (KIP-152). v1 adds the session lifetime
 * (KIP-368).
 */
export const SaslAuthenticate = api(
  36,
  'SaslAuthenticate',
  { versions: '0-2', flexible: '2+' },
  {
    authBytes: bytes(),
  },
  {
    errorCode: int16(),
    errorMessage: string('0+', { nullable: '0+', default: null }),
    authBytes: bytes(),
    sessionLifetimeMs: int64('1+'),
  },
);
