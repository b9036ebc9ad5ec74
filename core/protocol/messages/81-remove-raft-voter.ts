import { api, int16, int32, string, uuid } from '../schema.ts';

/** RemoveRaftVoter: removes a controller from the quorum (KIP-853). */
export const RemoveRaftVoter = api(
  81,
  'RemoveRaftVoter',
  { versions: '0', flexible: '0+' },
  {
    clusterId: string('0+', { nullable: '0+', default: null }),
    voterId: int32(),
    voterDirectoryId: uuid(),
  },
  {
    throttleTimeMs: int32('0+'),
    errorCode: int16(),
    errorMessage: string('0+', { nullable: '0+', default: null }),
  },
);
