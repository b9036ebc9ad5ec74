/** The checker's `poison` lets a service drop a bad message. Here only its dead letter excuses it. */
import { RABBITMQ } from '../../../check/service/broker-terms.ts';
import type { FaultPlugin } from '../../../check/service/faults/plugin.ts';

export const badMessage: FaultPlugin = {
  description: 'A message cannot be parsed, and must be kept in a dead-letter queue.',
  phase: 'restart',
  points: () => [{ point: 'not-json' }],
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed } = scene;
    const messages = [feed.createIn(0), feed.createIn(0), feed.createIn(0)];
    const bad = messages[1]!;
    bad.records = [{ ...bad.records[0]!, value: Buffer.from(` not JSON: ${bad.id} {\n`) }];
    rig.conversation.noteFault(RABBITMQ, 'poison', { type: 'bad-record', id: bad.id, isTombstone: false });
    scene.give(messages);
    bad.hasFailedCall = true;
  },
};
