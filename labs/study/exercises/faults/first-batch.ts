/**
 * Every call or write of a new group's first batch fails. A service that returns to its committed offset has none then,
 * and one that works concurrently sees several failures at once.
 */
import { errorsOf, failing } from '../../../check/service/faults/conditions/calls.ts';
import { under } from '../../../check/service/faults/conditions/condition.ts';
import { stageOf } from '../../../check/service/faults/conditions/stage.ts';
import { denialOf } from '../../../check/service/faults/denied.ts';
import { newGroup } from '../../../check/service/faults/new-group.ts';
import type { FaultPlugin } from '../../../check/service/faults/plugin.ts';
import { eventsOf } from '../../../check/service/judge/history.ts';
import { HANDLER_SILENCE_MS } from '../../../check/service/timing.ts';
import { endure } from './steps.ts';

export const firstBatch: FaultPlugin = {
  description: 'All requests fail for a moment, before the group has committed any offset.',
  phase: 'restart',
  points: ({ hasGroup }) => (hasGroup ? [{ point: 'start' }] : []),
  smallerSizes: () => [],
  prepare: newGroup.prepare!,

  async load(scene) {
    const { rig, feed, size, profile } = scene;
    const isCopier = rig.http === undefined;
    rig.conversation.noteFault('Kafka', 'new group', { type: 'new-group' });
    const errors = failing(
      ({ protocol, channel }) => (isCopier ? channel === 'Produce' : protocol === 'http'),
      (call) => (isCopier ? denialOf(call) : errorsOf(call)[0]),
    );
    await under(stageOf(scene), errors, async () => {
      scene.give(feed.create(size));
      await rig.until(() => eventsOf(rig.conversation.history, 'failed').length > 0, profile.stuckMs);
      await endure(scene, HANDLER_SILENCE_MS / 2);
    });
  },
};
