import type { Command } from 'commander';
import { UsageError, wholeNumber } from '../../support/usage-error.ts';
import { type ClientFlags, jsonFlag, serverFlags, withAdmin } from '../kit/client-options.ts';
import { command, flag, refused } from '../kit/flags.ts';
import { say, sayJson } from '../kit/output.ts';
import { sayRows } from '../kit/rows.ts';

/** The subcommands of `mqlab cluster` that act on a running cluster: the counterpart of kafka-cluster. */
interface Flags extends ClientFlags {
  readonly id?: string;
  readonly includeFencedBrokers?: boolean;
  readonly json?: boolean;
}

export function clusterTools(): Command[] {
  const servers = () => {
    const [server, config] = serverFlags();
    return [
      server!,
      config!.also('--config'),
      refused('--bootstrap-controller <server>', 'use --bootstrap-server; brokers forward requests to the controller'),
    ];
  };
  return [
    command({
      name: 'cluster-id',
      about: 'Print the ID of a running cluster',
      flags: [...servers(), jsonFlag('cluster')],
    })
      .alias('id')
      .action((flags: Flags) =>
        withAdmin('cluster', flags, async (admin) => {
          const { clusterId } = await admin.describeCluster();
          if (flags.json) sayJson({ clusterId });
          else say(`Cluster ID: ${clusterId}`);
        }),
      ),
    command({
      name: 'unregister',
      about: 'Unregister a broker that was permanently removed',
      flags: [...servers(), flag('-i, --id <id>', 'Broker ID')],
    }).action(async (flags: Flags) => {
      if (flags.id === undefined) throw new UsageError('--id is required');
      const id = wholeNumber('--id', flags.id, 0);
      await withAdmin('cluster', flags, async (admin) => {
        await admin.unregisterBroker(id);
        say(`Broker ${id} is no longer registered.`);
      });
    }),
    command({
      name: 'list-endpoints',
      about: 'List the broker endpoints of a running cluster',
      flags: [...servers(), flag('--include-fenced-brokers', 'Include fenced brokers'), jsonFlag('broker')],
    }).action((flags: Flags) =>
      withAdmin('cluster', flags, async (admin) => {
        const { brokers } = await admin.describeCluster({ includeFencedBrokers: flags.includeFencedBrokers === true });
        const rows = brokers
          .toSorted((a, b) => a.nodeId - b.nodeId)
          .map(({ nodeId, host, port, rack, isFenced }) => [
            nodeId,
            host,
            port,
            rack,
            isFenced ? 'fenced' : 'unfenced',
          ]);
        sayRows(flags.json, ['ID', 'HOST', 'PORT', 'RACK', 'STATE'], rows, 'No brokers found.');
      }),
    ),
  ];
}
