/**
 * The checker's `poison` lets a service skip a bad record. Here the record is due like any other, and only its dead
 * letter excuses it. The write of that dead letter meets a fault too.
 */
import { under } from '../../../check/service/faults/conditions/condition.ts';
import { stageOf } from '../../../check/service/faults/conditions/stage.ts';
import { holdThenKill } from '../../../check/service/faults/hold-then-kill.ts';
import type { FaultPlugin, Scene, Script } from '../../../check/service/faults/plugin.ts';
import type { Call, Interceptor } from '../../../check/service/rig/conversation.ts';
import type { Message } from '../../../check/service/rig/messages.ts';
import { keepRejecting } from './rejected-write.ts';

const NOT_JSON = 'not-json';
const TOMBSTONE = 'tombstone';

export const badRecord: FaultPlugin = {
  description: 'A record cannot be parsed or has no value, and the write of its dead letter is delayed or rejected.',
  phase: 'restart',
  points: () => [{ point: NOT_JSON }, { point: TOMBSTONE }],
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed, fault, profile } = scene;
    const isTombstone = fault.point === TOMBSTONE;
    const messages = [feed.createIn(0), feed.createIn(0), feed.createIn(0)];
    const bad = messages[1]!;
    // A script's record has no key and ends with a newline. A dead letter must keep both.
    const changes = isTombstone ? { value: null } : { isKeyless: true, value: Buffer.from(` not JSON: ${bad.id} {\n`) };
    bad.records = [{ ...bad.records[0]!, ...changes }];
    let isWritten = false;
    const onWrite: Interceptor = (call) => {
      if (isWritten || call.channel !== 'Produce' || !call.points.has(bad)) return 'pass';
      isWritten = true;
      if (!isTombstone) return killDuring(scene, call, bad);
      scene.track(keepRejecting(scene, bad, call));
      return 'denied';
    };
    const fact = { type: 'bad-record', id: bad.id, isTombstone } as const;
    rig.conversation.noteFault('Kafka', isTombstone ? 'tombstone' : 'poison', fact);
    await under(
      stageOf(scene),
      (stage) => stage.intercept(onWrite),
      async () => {
        scene.give(messages);
        bad.hasFailedCall = true;
        await rig.until(() => isWritten || !rig.isUp, profile.stuckMs / 2);
      },
    );
  },
};

function killDuring(scene: Scene, call: Call, message: Message): Promise<void> {
  const script = holdThenKill.inject!({ ...scene, call, message, request: 'held', afterMs: undefined }) as Script;
  return new Promise((release) => scene.track(script(release).finally(release)));
}
