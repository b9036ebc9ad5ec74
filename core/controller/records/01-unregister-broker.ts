import { int32, int64, message } from '../../protocol/schema.ts';

/** Removes a broker's registration. */
export const UnregisterBrokerRecord = message(
  'UnregisterBrokerRecord',
  { versions: '0', flexible: '0+' },
  {
    brokerId: int32(),
    brokerEpoch: int64(),
  },
);
