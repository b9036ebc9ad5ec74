/**
 * Kills the service between its writes to SQLite: before the second row that is written for an order, before the
 * third, and so on. The writes of one transaction are then rolled back together, and those of two are not.
 */
import type { FaultPlugin, Scene } from '../../../check/service/faults/plugin.ts';
import type { Message } from '../../../check/service/rig/messages.ts';
import { WORST_CASE } from '../catalog.ts';
import { Database } from '../database/database.ts';
import { killInWrite, ROWS_MAX, type Trial } from '../database/stall.ts';

export const killInTransaction: FaultPlugin = {
  description: 'SIGKILL between two writes to the database.',
  phase: 'restart',
  kills: 'later',
  points: () => [{ point: 'rows' }],
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed, profile } = scene;
    const database = await Database.of(scene);
    for (let row = 2; database !== undefined && row <= ROWS_MAX; row++) {
      await rig.supervise();
      await rig.until(() => rig.isUp && !feed.isBusy, 10 * profile.stuckMs);
      const ended: Promise<void>[] = [];
      let message: Message;
      const result = await killInWrite(scene, database, {
        row,
        start: () => give(scene, (message = feed.createIn(0))),
        kill(instance, isInWrite) {
          instance.kill();
          ended.push(instance.ended);
          const what = isInWrite ? ({ type: 'killed-between-writes', id: message.id } as const) : database.words.killed;
          rig.conversation.noteFault(instance.name, 'SIGKILL', what);
        },
      });
      await Promise.all(ended);
      if (result !== 'killed') return;
    }
  },
};

function give(scene: Scene, message: Message): ReturnType<Trial['start']> {
  const { rig, feed, profile } = scene;
  const endMs = rig.now() + Math.max(profile.stuckMs, 1000 * WORST_CASE.backoffSeconds);
  scene.give([message]);
  return () => {
    if (!feed.isBusy && (!message.isAcknowledged || message.outputAtMs !== null)) return 'finished';
    return rig.now() > endMs ? 'overdue' : 'working';
  };
}
