import { int32, int64, message } from '../../protocol/schema.ts';

/** Allocates to a broker the block of producer ids that ends before `nextProducerId`. */
export const ProducerIdsRecord = message(
  'ProducerIdsRecord',
  { versions: '0', flexible: '0+' },
  {
    brokerId: int32(),
    brokerEpoch: int64(),
    nextProducerId: int64(),
  },
);
