import { api, array, int16, int32, string, struct, uint16, uuid } from '../schema.ts';

/** UpdateRaftVoter: a voter sends its current listeners to the leader (KIP-853). */
export const UpdateRaftVoter = api(
  82,
  'UpdateRaftVoter',
  { versions: '0', flexible: '0+' },
  {
    clusterId: string('0+', { nullable: '0+', default: null }),
    currentLeaderEpoch: int32(),
    voterId: int32(),
    voterDirectoryId: uuid(),
    listeners: array({ name: string(), host: string(), port: uint16() }),
    kRaftVersionFeature: struct({ minSupportedVersion: int16(), maxSupportedVersion: int16() }),
  },
  {
    throttleTimeMs: int32('0+'),
    errorCode: int16(),
    currentLeader: struct(
      {
        leaderId: int32('0+', { default: -1 }),
        leaderEpoch: int32('0+', { default: -1 }),
        host: string(),
        port: int32(),
      },
      '0+',
      { tag: 0 },
    ),
  },
);
