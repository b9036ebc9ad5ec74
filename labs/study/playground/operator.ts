/** Creates and reconfigures the topic with the admin client. A rejected change has no effect. */
import { Admin } from '@mqlab/core/client/admin/admin.ts';
import { ClientError } from '@mqlab/core/client/client-error.ts';
import type { Target } from '../../kit/targets/target.ts';
import { BROKERS } from './plan.ts';
import { TOPIC } from './producer-app.ts';
import type { PlaySettings } from './snapshot.ts';

const NAME = 'operator';
const TIMES = { 'request.timeout.ms': 1000, 'default.api.timeout.ms': 3000 } as const;

/** The Kafka names of the topic settings. */
const CONFIGS = { minInSync: 'min.insync.replicas', unclean: 'unclean.leader.election.enable' } as const;
type TopicSetting = keyof typeof CONFIGS | 'partitions';

function openAdmin(target: Target): Admin {
  const { ports, bootstrap } = target.app(NAME);
  return new Admin(ports, { 'bootstrap.servers': bootstrap, ...TIMES });
}

export async function createTopic(target: Target, settings: PlaySettings): Promise<void> {
  const admin = openAdmin(target);
  const configs = Object.fromEntries(
    Object.entries(CONFIGS).map(([name, config]) => [config, String(settings[name as keyof typeof CONFIGS])]),
  );
  const { partitions } = settings;
  await admin.createTopics([{ name: TOPIC, partitions, replicationFactor: BROKERS.length, configs }]);
  await admin.close();
}

/** `answered` receives null on success, or the name of the error. */
export function changeTopic(
  target: Target,
  settings: PlaySettings,
  name: TopicSetting,
  answered: (refusal: string | null) => void,
): void {
  target.app(NAME).spawn(async () => {
    const admin = openAdmin(target);
    try {
      if (name === 'partitions') await admin.createPartitions(TOPIC, settings.partitions);
      else {
        const change = { name: CONFIGS[name], operation: 'set', value: String(settings[name]) } as const;
        await admin.incrementalAlterConfigs([{ type: 'topic', name: TOPIC, changes: [change] }]);
      }
      answered(null);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      answered(error.kind);
    }
    await admin.close();
  });
}
