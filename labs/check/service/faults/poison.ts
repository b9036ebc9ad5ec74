/** Records that the service cannot process. It may skip or dead-letter them, but must process those around them. */
import { KAFKA } from '../broker-terms.ts';
import type { FaultDefinition, Scene } from './plugin.ts';

const RECORD = 'record';

function giveAround(scene: Scene, type: 'poison' | 'tombstone', valueFor: (id: string) => Buffer | null): void {
  const { rig, feed } = scene;
  const messages = [feed.createIn(0), feed.createIn(0), feed.createIn(0)];
  const bad = messages[1]!;
  const record = bad.records.find(({ step }) => !step.isSetup)!;
  bad.isPoison = true;
  bad.records = [{ ...record, value: valueFor(bad.id) }];
  // A story about a queue follows the bad message itself.
  const fact = { type, before: messages[2]!.id, ...(rig.rabbitmq && { id: bad.id }) };
  rig.conversation.noteFault(rig.conversation.broker, type, fact);
  scene.give(messages);
}

export const poison: FaultDefinition = {
  description: 'A message that cannot be parsed.',
  phase: 'last',
  cost: 6.1,
  points: ({ isFirst, search }) => (isFirst && search.feed.source.isLog ? [{ point: RECORD }] : []),
  smallerSizes: () => [],

  async load(scene) {
    giveAround(scene, 'poison', (id) => Buffer.from(`not a message: ${id} {`));
    const { named, selected } = scene.rig.settings.faults;
    // A service that one bad record blocks needs no second.
    if (named.length > 0 ? !named.includes('tombstone') : selected.includes('tombstone'))
      scene.propose({ ...scene.fault, kind: 'tombstone' });
  },
};

export const tombstone: FaultDefinition = {
  ...poison,
  broker: KAFKA,
  description: 'A tombstone, which is a record without a value.',
  cost: { runsWith: 'poison' },
  points: (points) => (points.search.rig.settings.faults.named.includes('tombstone') ? poison.points(points) : []),
  load: async (scene) => giveAround(scene, 'tombstone', () => null),
};
