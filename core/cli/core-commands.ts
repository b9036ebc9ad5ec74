import type { CommandSet } from './kit/command-set.ts';

/** The commands that run brokers, and the counterparts of Kafka's scripts. */
export const coreCommands: CommandSet = {
  commands: {
    'Run a broker:': {
      broker: async () => (await import('./commands/broker.ts')).brokerCommand(),
      cluster: async () => (await import('./commands/cluster.ts')).clusterCommand(),
      proxy: async () => (await import('./commands/proxy.ts')).proxyCommand(),
      fault: async () => (await import('./commands/fault.ts')).faultCommand(),
    },
    'Work with a cluster, this one or any Kafka:': {
      topics: async () => (await import('./commands/topics.ts')).topicsCommand(),
      produce: async () => (await import('./commands/produce.ts')).produceCommand(),
      consume: async () => (await import('./commands/consume.ts')).consumeCommand(),
      groups: async () => (await import('./commands/groups.ts')).groupsCommand(),
      configs: async () => (await import('./commands/configs.ts')).configsCommand(),
      transactions: async () => (await import('./commands/transactions.ts')).transactionsCommand(),
      offsets: async () => (await import('./commands/offsets.ts')).offsetsCommand(),
      'delete-records': async () => (await import('./commands/delete-records.ts')).deleteRecordsCommand(),
    },
    'Operate a cluster:': {
      reassign: async () => (await import('./commands/reassign.ts')).reassignCommand(),
      'elect-leaders': async () => (await import('./commands/elect-leaders.ts')).electLeadersCommand(),
      'log-dirs': async () => (await import('./commands/log-dirs.ts')).logDirsCommand(),
      quorum: async () => (await import('./commands/quorum.ts')).quorumCommand(),
      acls: async () => (await import('./commands/acls.ts')).aclsCommand(),
      features: async () => (await import('./commands/features.ts')).featuresCommand(),
      storage: async () => (await import('./commands/storage.ts')).storageCommand(),
      'dump-log': async () => (await import('./commands/dump-log.ts')).dumpLogCommand(),
    },
  },
};
