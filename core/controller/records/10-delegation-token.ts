import { array, int64, message, string } from '../../protocol/schema.ts';

/**
 * Creates or renews a delegation token (KIP-48). Principals have the form `User:name`. The token's HMAC is not stored.
 */
export const DelegationTokenRecord = message(
  'DelegationTokenRecord',
  { versions: '0', flexible: '0+' },
  {
    owner: string(),
    requester: string(),
    renewers: array(string()),
    issueTimestamp: int64(),
    maxTimestamp: int64(),
    expirationTimestamp: int64(),
    tokenId: string(),
  },
);
