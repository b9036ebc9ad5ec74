import { api, bytes, int16, int32, int64 } from '../schema.ts';

/** RenewDelegationToken: extends the expiry time of a delegation token (KIP-48). */
export const RenewDelegationToken = api(
  39,
  'RenewDelegationToken',
  { versions: '1-2', flexible: '2+' },
  {
    hmac: bytes(),
    renewPeriodMs: int64(),
  },
  {
    errorCode: int16(),
    expiryTimestampMs: int64(),
    throttleTimeMs: int32('0+'),
  },
);
