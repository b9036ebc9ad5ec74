/**
 * Confirms are slow, so the publishes of several callers overlap, and only some of them fail. A service must match each
 * return and nack to its own message. State that requests share gives the failure to another caller, or loses it.
 */
import { PUBLISH, RABBITMQ } from '../../../check/service/broker-terms.ts';
import { type Condition, under } from '../../../check/service/faults/conditions/condition.ts';
import { stageOf } from '../../../check/service/faults/conditions/stage.ts';
import type { FaultPlugin, Scene } from '../../../check/service/faults/plugin.ts';
import type { Message } from '../../../check/service/rig/messages.ts';
import { WORST_CASE } from '../catalog.ts';

/** The first caller can take another's failure, the third can overwrite it, and the last can reset it. */
const FAILS = [false, true, true, false];

export const overlappingPublishes: FaultPlugin = {
  description: 'Some of several overlapping publishes fail.',
  phase: 'restart',
  points: () => [{ point: 'returns' }, { point: 'nacks' }],
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed, fault, profile } = scene;
    const { conversation } = rig;
    const action = fault.point === 'returns' ? 'unroutable' : 'error';
    const messages = FAILS.map(() => feed.createIn(0));
    const published = new Set<Message>();
    const failures: Condition = (stage) =>
      stage.intercept((call) => {
        const message = messages.find((each) => call.points.has(each) && !published.has(each));
        if (call.channel !== PUBLISH || message === undefined) return 'pass';
        published.add(message);
        if (!FAILS[messages.indexOf(message)]) return 'pass';
        stage.noteFailure(call);
        return action;
      });
    await under(stageOf(scene), failures, async () => {
      const confirms = Promise.withResolvers<void>();
      conversation.confirmDelay = confirms.promise;
      await sendInTurn(scene, messages, published).finally(() => {
        const ids = [...published].map(({ id }) => id);
        conversation.noteFault(RABBITMQ, 'delayed', { type: 'confirms-delayed', ids });
        conversation.confirmDelay = undefined;
        confirms.resolve();
      });
      await rig.until(() => !feed.isBusy, profile.stuckMs);
    });
  },
};

/** A service that publishes one message at a time gets the others when the delay is over. */
async function sendInTurn(scene: Scene, messages: readonly Message[], published: ReadonlySet<Message>): Promise<void> {
  const { rig } = scene;
  const endMs = rig.now() + 1000 * WORST_CASE.confirmSeconds;
  for (const message of messages) {
    scene.overtakeWith(Object.assign(message, { key: message.id }));
    await rig.until(() => published.has(message), Math.max(0, endMs - rig.now()));
  }
}
