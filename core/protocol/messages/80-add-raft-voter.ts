import { api, array, bool, int16, int32, string, uint16, uuid } from '../schema.ts';

/** AddRaftVoter: adds a controller to the quorum (KIP-853). v1 can ask for a response before the change commits. */
export const AddRaftVoter = api(
  80,
  'AddRaftVoter',
  { versions: '0-1', flexible: '0+' },
  {
    clusterId: string('0+', { nullable: '0+', default: null }),
    timeoutMs: int32(),
    voterId: int32(),
    voterDirectoryId: uuid(),
    listeners: array({ name: string(), host: string(), port: uint16() }),
    ackWhenCommitted: bool('1+', { default: true }),
  },
  {
    throttleTimeMs: int32('0+'),
    errorCode: int16(),
    errorMessage: string('0+', { nullable: '0+', default: null }),
  },
);
