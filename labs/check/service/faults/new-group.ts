/** A service that returns to its committed offset after a failure has none at its first start, or once it has expired. */

import { HEARTBEAT_WAIT_MS, START_MS_MAX } from '../timing.ts';
import { dependencyError } from './dependency-error.ts';
import { retire } from './instances.ts';
import type { FaultDefinition } from './plugin.ts';
import type { Search } from './profile.ts';
import { noteAtBroker } from './steps.ts';

export const newGroup: FaultDefinition = {
  description: 'A request to a dependency fails before the group has committed any offset.',
  title: 'a failed call in a new consumer group',
  titleZh: '新消费者组遇到调用失败',
  needs: ['groups'],
  phase: 'restart',
  cost: 3.8,
  hitsAnyMessage: true,
  whyNoPoint: 'It needs a consumer group whose handler calls a dependency.',
  points: ({ calls, hasGroup }) => (hasGroup ? calls.slice(0, 1) : []),
  whyLeftOut(search) {
    const { services, existingGroup } = search.rig.settings;
    if (services.length > 1) return 'It is tried only in a check of a single service.';
    if (startsAtBeginning(search)) return null;
    return existingGroup ? 'Left out by --existing-group.' : 'It is tried only with auto.offset.reset=earliest.';
  },

  /** Deletes the offsets, and the records that a new group would otherwise process again. */
  async prepare(search) {
    const { rig } = search;
    const { broker, conversation } = rig;
    const { offsets } = conversation;
    for (const instance of rig.running) await retire(search, instance);
    await rig.until(() => rig.instances.length === 0, START_MS_MAX);
    const ends = offsets.ends.filter(({ topic }) => offsets.inputs.has(topic));
    await broker.partitions!.truncate(ends);
    await broker.groups!.deleteOffsets(ends);
    conversation.groupStart &&= new Map();
    await rig.supervise();
    await rig.until(() => rig.isUp || rig.running.length === 0, rig.restartMsMax);
    const isAt = ({ topic, partition, offset }: (typeof ends)[number]): boolean =>
      rig.running.some(({ positions }) => positions.get(`${topic}-${partition}`) === offset);
    await rig.until(() => ends.every(isAt), HEARTBEAT_WAIT_MS);
  },

  inject(moment) {
    noteAtBroker(moment, 'new group', { type: 'new-group' });
    return dependencyError.inject!(moment);
  },
};

/** Any other service loses messages without an offset, which is the warning `offset-reset`. */
function startsAtBeginning({ rig: { conversation, settings } }: Search): boolean {
  const { groupStart, traits } = conversation;
  return groupStart === null || (!settings.existingGroup && traits.startsAtBeginning && !traits.startsAtEnd);
}
