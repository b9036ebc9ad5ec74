import { array, int8, int32, int64, message, uuid } from '../../protocol/schema.ts';

/**
 * Changes a broker's registration. Omitted fields are unchanged. v2 adds its online log directories (KIP-858), and v3
 * the cordoned ones (KIP-1066).
 */
export const BrokerRegistrationChangeRecord = message(
  'BrokerRegistrationChangeRecord',
  { versions: '0-3', flexible: '0+' },
  {
    brokerId: int32(),
    brokerEpoch: int64(),
    fenced: int8('0+', { tag: 0 }),
    inControlledShutdown: int8('1+', { tag: 1 }),
    logDirs: array(uuid(), '2+', { tag: 2 }),
    cordonedLogDirs: array(uuid(), '3+', { nullable: '3+', tag: 3, default: null }),
  },
);
