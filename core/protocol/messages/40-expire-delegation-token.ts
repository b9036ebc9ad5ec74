import { api, bytes, int16, int32, int64 } from '../schema.ts';

/** ExpireDelegationToken: sets the expiry time of a delegation token, or expires it immediately (KIP-48). */
export const ExpireDelegationToken = api(
  40,
  'ExpireDelegationToken',
  { versions: '1-2', flexible: '2+' },
  {
    hmac: bytes(),
    expiryTimePeriodMs: int64(),
  },
  {
    errorCode: int16(),
    expiryTimestampMs: int64(),
    throttleTimeMs: int32('0+'),
  },
);
