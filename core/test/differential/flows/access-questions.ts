// The requests of the ACL flows. Each names both allowed and denied resources, some of which do not exist.
import type { Body } from '../../foreign/wire-probe.ts';
import type { Vars } from '../flow.ts';
import { batch, UNKNOWN_ID } from './setup.ts';

/**
 * ACLs allow the names `open…` and deny `closed…`. The absent ones do not exist. Groups and transactional ids have the
 * same names as topics.
 */
export interface Names {
  readonly open: string;
  readonly closed: string;
  readonly openAbsent: string;
  readonly closedAbsent: string;
}

interface Question {
  readonly what: string;
  readonly body: (vars: Vars) => Body;
}

type Questions = (names: Names, version: number) => readonly Question[];

const MEMBER = 'bWVtYmVyLW51bWJlci0xMQ';
const all = ({ open, closed, openAbsent, closedAbsent }: Names) => [open, closed, openAbsent, closedAbsent];
const one = (body: Body | ((vars: Vars) => Body), what = ''): Question => ({
  what,
  body: typeof body === 'function' ? body : () => body,
});
/** For requests that name one resource. */
const each = (names: Names, body: (name: string) => Body | ((vars: Vars) => Body)): readonly Question[] => [
  one(body(names.open), 'open'),
  one(body(names.closed), 'closed'),
];
const partitions = (extra: object) => [{ partitionIndex: 0, ...extra }];
const idOf = (vars: Vars, name: string): string => vars[name] ?? UNKNOWN_ID;
const filter = (name: string) => ({
  resourceTypeFilter: 2,
  resourceNameFilter: name,
  patternTypeFilter: 3,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
});
const config = (resourceType: number, resourceName: string, configs: readonly object[]) => ({
  resourceType,
  resourceName,
  configs,
});
/** One of each type. */
const configResources = (names: Names, configs: readonly object[]) => [
  ...all(names).map((name) => config(2, name, configs)),
  config(32, names.open, []),
  config(32, names.closed, []),
  config(4, '1', []),
  config(16, names.open, []),
];

export const QUESTIONS: Readonly<Record<string, Questions>> = {
  Produce: (names, version) => {
    const write = (topics: readonly string[], isTransactional = false, transactionalId: string | null = null) =>
      one(
        (vars) => ({
          transactionalId,
          acks: 1,
          timeoutMs: 5000,
          topicData: topics.map((name) => ({
            ...(version >= 13 ? { topicId: idOf(vars, name) } : { name }),
            partitionData: [
              {
                index: 0,
                records: batch(
                  ['v'],
                  isTransactional ? { isTransactional, producerId: 1, producerEpoch: 0, baseSequence: 0 } : {},
                ),
              },
            ],
          })),
        }),
        isTransactional ? 'in a transaction that is not allowed' : '',
      );
    // One id at a time, because two identical rejections could not be distinguished.
    const requestedTopics = version >= 13 ? [[names.open], [names.closed]] : [all(names)];
    return [...requestedTopics.map((topics) => write(topics)), write([names.open], true, names.closed)];
  },
  Fetch: (names, version) => {
    const fetch = (what: string, extra: object) =>
      one(
        (vars) => ({
          maxWaitMs: 0,
          minBytes: 0,
          isolationLevel: 0,
          topics: (version >= 13 ? [names.open, names.closed] : all(names)).map((name) => ({
            ...(version >= 13 ? { topicId: idOf(vars, name) } : { topic: name }),
            partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100 }],
          })),
          ...extra,
        }),
        what,
      );
    return [fetch('', {})];
  },
  ListOffsets: (names) => [
    one({ replicaId: -1, topics: all(names).map((name) => ({ name, partitions: partitions({ timestamp: -1 }) })) }),
  ],
  Metadata: (names, version) => [
    one({
      topics: all(names).map((name) => ({ name })),
      allowAutoTopicCreation: false,
      ...(version >= 8 ? { includeTopicAuthorizedOperations: true } : {}),
      ...(version >= 8 && version <= 10 ? { includeClusterAuthorizedOperations: true } : {}),
    }),
    ...(version >= 12
      ? [
          one(
            (vars) => ({
              topics: [names.open, names.closed, 'x'].map((name) => ({ name: null, topicId: idOf(vars, name) })),
            }),
            'by id',
          ),
        ]
      : []),
  ],
  OffsetCommit: (names, version) =>
    each(names, (groupId) => (vars) => ({
      groupId,
      memberId: '',
      topics: (version >= 10 ? [names.open, names.closed, 'x'] : all(names)).map((name) => ({
        ...(version >= 10 ? { topicId: idOf(vars, name) } : { name }),
        partitions: partitions({ committedOffset: 1, committedMetadata: '' }),
      })),
    })),
  OffsetFetch: (names, version) => {
    const topicsOf = (vars: Vars) =>
      (version >= 10 ? [names.open, names.closed, 'x'] : all(names)).map((name) => ({
        ...(version >= 10 ? { topicId: idOf(vars, name) } : { name }),
        partitionIndexes: [0],
      }));
    if (version < 8) return each(names, (groupId) => (vars) => ({ groupId, topics: topicsOf(vars) }));
    const groups = [names.open, names.closed];
    return [
      one((vars) => ({ groups: groups.map((groupId) => ({ groupId, topics: topicsOf(vars) })) })),
      one({ groups: groups.map((groupId) => ({ groupId, topics: null })) }, 'all topics'),
    ];
  },
  FindCoordinator: (names, version) => {
    const find = (keyType: number, what: string, ...keys: string[]) =>
      version >= 4
        ? [one({ keyType, coordinatorKeys: keys }, what)]
        : keys.map((key) => one({ keyType, key }, `${what} ${key === names.open ? 'open' : 'closed'}`));
    return [
      ...find(0, 'group', names.open, names.closed),
      ...(version >= 1 ? find(1, 'transaction', names.open, names.closed) : []),
    ];
  },
  JoinGroup: (names) =>
    each(names, (groupId) => ({
      groupId,
      sessionTimeoutMs: 30_000,
      rebalanceTimeoutMs: 30_000,
      memberId: 'none',
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
    })),
  Heartbeat: (names) => each(names, (groupId) => ({ groupId, generationId: 1, memberId: 'm' })),
  LeaveGroup: (names, version) =>
    each(names, (groupId) => (version >= 3 ? { groupId, members: [{ memberId: 'm' }] } : { groupId, memberId: 'm' })),
  SyncGroup: (names) =>
    each(names, (groupId) => ({
      groupId,
      generationId: 1,
      memberId: 'm',
      protocolType: 'consumer',
      protocolName: 'range',
      assignments: [],
    })),
  DescribeGroups: (names, version) => [
    one({ groups: [names.open, names.closed], ...(version >= 3 ? { includeAuthorizedOperations: true } : {}) }),
  ],
  ListGroups: () => [one({})],
  CreateTopics: (names) => [
    one({
      topics: all(names).map((name) => ({
        name,
        numPartitions: 1,
        replicationFactor: 1,
        assignments: [],
        configs: [],
      })),
      timeoutMs: 10_000,
      validateOnly: true,
    }),
  ],
  DeleteTopics: (names, version) => [
    // No user may delete these, so they remain for the next request.
    one({
      topics: [names.closed, names.openAbsent, names.closedAbsent].map((name) => ({ name })),
      topicNames: [names.closed, names.openAbsent, names.closedAbsent],
      timeoutMs: 1000,
    }),
    ...(version >= 6
      ? [one((vars) => ({ topics: [{ name: null, topicId: idOf(vars, names.closed) }], timeoutMs: 1000 }), 'by id')]
      : []),
  ],
  DeleteRecords: (names) => [
    one({ topics: all(names).map((name) => ({ name, partitions: partitions({ offset: 0 }) })), timeoutMs: 1000 }),
  ],
  InitProducerId: (names) => [
    one({ transactionalId: null, transactionTimeoutMs: 1000 }, 'idempotent'),
    one({ transactionalId: names.closed, transactionTimeoutMs: 1000 }, 'closed'),
  ],
  OffsetForLeaderEpoch: (names) => [
    one({ topics: all(names).map((topic) => ({ topic, partitions: [{ partition: 0, leaderEpoch: 0 }] })) }),
  ],
  AddPartitionsToTxn: (names, version) => {
    const add = (transactionalId: string, topics: readonly string[]) => {
      const named = topics.map((name) => ({ name, partitions: [0] }));
      return version >= 4
        ? { transactions: [{ transactionalId, producerId: 1, producerEpoch: 0, verifyOnly: true, topics: named }] }
        : {
            v3AndBelowTransactionalId: transactionalId,
            v3AndBelowProducerId: 1,
            v3AndBelowProducerEpoch: 0,
            v3AndBelowTopics: named,
          };
    };
    if (version >= 4) return [one(add(names.closed, [names.closed]))];
    return each(names, (id) => add(id, all(names)));
  },
  AddOffsetsToTxn: (names) => [
    one({ transactionalId: names.closed, producerId: 1, producerEpoch: 0, groupId: names.open }, 'closed'),
    one({ transactionalId: names.open, producerId: 1, producerEpoch: 0, groupId: names.closed }, 'a closed group'),
  ],
  EndTxn: (names) => [one({ transactionalId: names.closed, producerId: 1, producerEpoch: 0, committed: true })],
  WriteTxnMarkers: (names) => [
    one({
      markers: [
        {
          producerId: 1,
          producerEpoch: 0,
          transactionResult: false,
          topics: [{ name: names.closedAbsent, partitionIndexes: [0] }],
          coordinatorEpoch: 0,
        },
      ],
    }),
  ],
  TxnOffsetCommit: (names) => {
    const commit = (transactionalId: string, groupId: string, topics: readonly string[]) => ({
      transactionalId,
      groupId,
      producerId: 1,
      producerEpoch: 0,
      memberId: '',
      topics: topics.map((name) => ({ name, partitions: partitions({ committedOffset: 1, committedMetadata: '' }) })),
    });
    return [
      one(commit(names.closed, names.open, all(names)), 'closed'),
      one(commit(names.open, names.closed, all(names)), 'a closed group'),
      one(commit(names.open, names.open, [names.closed, names.closedAbsent]), 'closed topics'),
    ];
  },
  DescribeAcls: (names) => [one(filter(names.closed))],
  CreateAcls: (names) => [
    one({
      creations: [
        {
          resourceType: 2,
          resourceName: names.closed,
          resourcePatternType: 3,
          principal: 'User:x',
          host: '*',
          operation: 3,
          permissionType: 3,
        },
      ],
    }),
  ],
  DeleteAcls: (names) => [one({ filters: [filter(names.closedAbsent)] })],
  DescribeConfigs: (names) => [
    one({
      resources: configResources(names, []).map(({ resourceType, resourceName }) => ({
        resourceType,
        resourceName,
        configurationKeys: ['retention.ms'],
      })),
    }),
  ],
  AlterConfigs: (names) => [
    one({ resources: configResources(names, [{ name: 'retention.ms', value: '600000000000' }]), validateOnly: true }),
  ],
  IncrementalAlterConfigs: (names) => [
    one({
      resources: configResources(names, [{ name: 'retention.ms', configOperation: 0, value: '600000000000' }]),
      validateOnly: true,
    }),
  ],
  AlterReplicaLogDirs: (names) => [
    one({ dirs: [{ path: '/no/such/folder', topics: [{ name: names.open, partitions: [0] }] }] }),
  ],
  DescribeLogDirs: (names) => [one({ topics: [{ topic: names.closedAbsent, partitions: [0] }] })],
  CreatePartitions: (names) => [
    one({
      topics: all(names).map((name) => ({ name, count: 2, assignments: null })),
      timeoutMs: 1000,
      validateOnly: true,
    }),
  ],
  DeleteGroups: (names) => [one({ groupsNames: [names.openAbsent, names.closed] })],
  ElectLeaders: (names) => [one({ topicPartitions: [{ topic: names.open, partitions: [0] }], timeoutMs: 1000 })],
  AlterPartitionReassignments: (names) => [
    one({ topics: [{ name: names.closedAbsent, partitions: [{ partitionIndex: 0, replicas: null }] }] }),
  ],
  ListPartitionReassignments: (names) => [one({ topics: [{ name: names.open, partitionIndexes: [0] }] })],
  OffsetDelete: (names) =>
    each(names, (groupId) => ({ groupId, topics: all(names).map((name) => ({ name, partitions: partitions({}) })) })),
  DescribeClientQuotas: () => [one({ components: [{ entityType: 'user', matchType: 0, match: 'x' }], strict: true })],
  AlterClientQuotas: () => [
    one({
      entries: [
        {
          entity: [{ entityType: 'user', entityName: 'x' }],
          ops: [{ key: 'producer_byte_rate', value: 1000, remove: false }],
        },
      ],
      validateOnly: true,
    }),
  ],
  DescribeUserScramCredentials: () => [one({ users: [{ name: 'x' }] })],
  AlterUserScramCredentials: () => [one({ deletions: [{ name: 'x', mechanism: 1 }], upsertions: [] })],
  DescribeQuorum: () => [one({ topics: [{ topicName: 'x', partitions: partitions({}) }] })],
  UpdateFeatures: () => [one({ featureUpdates: [{ feature: 'no.such', maxVersionLevel: 1 }] })],
  DescribeCluster: () => [one({ includeClusterAuthorizedOperations: true })],
  UnregisterBroker: () => [one({ brokerId: 99 })],
  AddRaftVoter: () => [one({ clusterId: null, voterId: 99, listeners: [] })],
  RemoveRaftVoter: () => [one({ clusterId: null, voterId: 99 })],
  DescribeProducers: (names) => [one({ topics: all(names).map((name) => ({ name, partitionIndexes: [0] })) })],
  DescribeTransactions: (names) => [one({ transactionalIds: [names.open, names.closed] })],
  ListTransactions: () => [one({})],
  ConsumerGroupHeartbeat: (names) => heartbeats(names, { rebalanceTimeoutMs: 5000, topicPartitions: [] }),
  ConsumerGroupDescribe: (names) => [one({ groupIds: [names.open, names.closed], includeAuthorizedOperations: true })],
  ListConfigResources: (_, version) => [one(version === 0 ? {} : { resourceTypes: [16] })],
  DescribeTopicPartitions: (names) => [one({ topics: all(names).map((name) => ({ name })) })],
  ShareGroupHeartbeat: (names) => heartbeats(names, {}),
  ShareGroupDescribe: (names) => [one({ groupIds: [names.open, names.closed], includeAuthorizedOperations: true })],
  ShareFetch: (names) =>
    each(names, (groupId) => (vars) => ({
      groupId,
      memberId: MEMBER,
      shareSessionEpoch: 0,
      maxWaitMs: 0,
      minBytes: 0,
      maxRecords: 1,
      batchSize: 1,
      topics: [{ topicId: idOf(vars, names.closed), partitions: partitions({ acknowledgementBatches: [] }) }],
    })),
  ShareAcknowledge: (names) =>
    each(names, (groupId) => (vars) => ({
      groupId,
      memberId: MEMBER,
      shareSessionEpoch: 5,
      topics: [{ topicId: idOf(vars, names.closed), partitions: partitions({ acknowledgementBatches: [] }) }],
    })),
  ...Object.fromEntries(
    [
      'InitializeShareGroupState',
      'ReadShareGroupState',
      'WriteShareGroupState',
      'DeleteShareGroupState',
      'ReadShareGroupStateSummary',
    ].map((name): [string, Questions] => [
      name,
      ({ closed }) => [one((vars) => ({ groupId: closed, topics: [{ topicId: idOf(vars, closed), partitions: [] }] }))],
    ]),
  ),
  DescribeShareGroupOffsets: (names) => [
    one({
      groups: [names.open, names.closed].map((groupId) => ({
        groupId,
        topics: [names.closed, names.closedAbsent].map((topicName) => ({ topicName, partitions: [0] })),
      })),
    }),
  ],
  AlterShareGroupOffsets: (names) =>
    each(names, (groupId) => ({
      groupId,
      topics: [{ topicName: names.closed, partitions: partitions({ startOffset: 0 }) }],
    })),
  DeleteShareGroupOffsets: (names) => each(names, (groupId) => ({ groupId, topics: [{ topicName: names.closed }] })),
};

/** A subscription with one unauthorized topic is rejected entirely. */
function heartbeats(names: Names, extra: object): readonly Question[] {
  const sendHeartbeat = (groupId: string, topic: string) => ({
    groupId,
    memberId: MEMBER,
    memberEpoch: 0,
    subscribedTopicNames: [topic],
    ...extra,
  });
  return [
    one(sendHeartbeat(names.closed, names.open), 'closed'),
    one(sendHeartbeat(names.open, names.closed), 'a closed topic'),
  ];
}
