import { int32, int64, message } from '../../protocol/schema.ts';

/** Unfences a broker. Replaced by BrokerRegistrationChangeRecord in metadata.version 3.3-IV2. */
export const UnfenceBrokerRecord = message(
  'UnfenceBrokerRecord',
  { versions: '0', flexible: '0+' },
  {
    id: int32(),
    epoch: int64(),
  },
);
