/** A machine without an operating system. Each has its own network, databases and broker, and they can share a clock. */
import { SimRandom } from '@mqlab/core/ports/sim/random.ts';
import { createTopics } from '../../service/brokers/kafka/broker.ts';
import { CheckSetupError } from '../../service/result.ts';
import type { Broker } from '../../service/rig/broker.ts';
import type { Conversation } from '../../service/rig/conversation.ts';
import type { Machine } from '../../service/rig/machine.ts';
import type { Settings } from '../../service/rig/setup.ts';
import { openQueueBroker } from './amqp/broker.ts';
import { Queues } from './amqp/queues.ts';
import { LogBroker } from './kafka/broker.ts';
import { MemoryNetwork } from './network.ts';
import type { Program } from './process.ts';
import { SimulatedProcesses } from './processes.ts';
import type { MachineState } from './state.ts';
import { Database } from './store/database.ts';
import { readerOf, serve } from './store/server.ts';
import type { VirtualClock } from './virtual-clock.ts';

/** These need files, real ports or real servers. */
const NOT_SIMULATED = ['port', 'dependencyPorts', 'bootstrapServer', 'definitions', 'registry', 'encode'] as const;

export interface MachineOptions {
  /** Determines the ids, the jitter of the network and `Service.random`. Default: 1. */
  readonly seed?: number;
  /** The mean time of one hop in the network. A call to a dependency has four. Default: 0.5. */
  readonly latencyMs?: number;
  /** The load average per core that it reports. It slows nothing down. Default: 0. */
  readonly load?: number;
  /** The database of a job, which outlives the check. Default: an empty one. */
  readonly databaseOf?: (job: number) => Database;
}

interface SimulatedMachine extends Machine {
  readonly network: MemoryNetwork;
  /** Call it when the rig is open. It records the requests to `httpPort` from then on. */
  watch(httpPort: number | undefined): MachineState;
}

/** Each dependency of the settings becomes a database. A machine serves one rig. */
export function simulatedMachine(
  clock: VirtualClock,
  programs: ReadonlyMap<string, Program>,
  { seed = 1, latencyMs = 0.5, load = 0, databaseOf = () => new Database() }: MachineOptions = {},
): SimulatedMachine {
  const network = new MemoryNetwork(clock, new SimRandom(seed, 'network'), latencyMs);
  const databases = new Map<number, Database>();
  const queues = new Queues();
  let logs: LogBroker | undefined;
  const openBroker = async (settings: Settings, conversation: Conversation): Promise<Broker> => {
    if (!settings.brokerDefinition.capabilities.includes('groups'))
      return openQueueBroker(settings, conversation, network, queues);
    logs = new LogBroker(settings, conversation, network);
    await createTopics(logs, settings, conversation);
    return logs;
  };
  return {
    network,
    random: new SimRandom(seed, 'rig'),
    env: {},
    async admit(settings) {
      const option = settings.sqlite.length > 0 ? 'sqlite' : NOT_SIMULATED.find((each) => settings[each] !== undefined);
      if (option !== undefined) throw notSimulated(option);
      for (const port of new Set(settings.dependencies.map(({ address }) => address.port))) {
        databases.set(port, databaseOf(settings.job ?? 1));
        await network.listen((socket) => serve(socket, databases.get(port)!), { port });
      }
      return { ...settings, brokerDefinition: { ...settings.brokerDefinition, open: openBroker } };
    },
    // Virtual time cannot be starved.
    startClock: () => ({ ...clock, stop: () => {} }),
    load: () => load,
    openProcesses: () => new SimulatedProcesses({ clock, network, random: new SimRandom(seed, 'scripts') }, programs),
    freePort: async () => network.freePort(),
    newDirectory: () => Promise.reject(notSimulated('{dir}')),
    serveFixedPorts: async () => {},
    openStore: async ({ name, port }) => readerOf(databases.get(port)!, name),
    mayHoldFileLock: () => false,
    watch(httpPort) {
      const requests: string[] = [];
      if (httpPort !== undefined) network.tap(httpPort, (chunk) => requests.push(String(chunk)));
      return { broker: logs?.state ?? queues, databases: [...databases.values()], requests };
    },
  };
}

function notSimulated(what: string): Error {
  return new CheckSetupError(`The simulated rig has no ${what}`);
}
