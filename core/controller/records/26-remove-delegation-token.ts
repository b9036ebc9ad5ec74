import { message, string } from '../../protocol/schema.ts';

/** Deletes a delegation token. */
export const RemoveDelegationTokenRecord = message(
  'RemoveDelegationTokenRecord',
  { versions: '0', flexible: '0+' },
  { tokenId: string() },
);
