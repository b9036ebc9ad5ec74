import { sentence } from '../phrases/sentence.ts';
import type { Outage } from '../rig/conversation.ts';
import { DEFAULT_OUTAGE_MS } from '../timing.ts';
import { unavailable } from './conditions/calls.ts';
import { under } from './conditions/condition.ts';
import { beginOutage, setMode, stageOf } from './conditions/stage.ts';
import { BUFFER, BUFFER_FILLED, fillBuffer, proposeFullBuffer } from './full-buffer.ts';
import { outlast } from './outage.ts';
import type { FaultDefinition, Moment } from './plugin.ts';
import { noteBatch } from './polls.ts';
import { noteOutage } from './profile.ts';
import { note } from './steps.ts';

/** A client that backs off exponentially gives up late, so the coordinator can stay away this much longer. */
const EXTENSION = 1.2;
/** Each pause of such a client is between these multiples of the one before. */
const GROWTH_MIN = 1.5;
const NEXT_GAP_MAX = 3;

const BROKER_DOWN = sentence('broker-down', {
  en: ({ seconds }: { seconds: number }) => [`The broker was unreachable for ${seconds} s.`, 'broker down'],
  zh: ({ seconds }) => [`broker 连不上，持续 ${seconds} 秒。`, 'broker 连不上'],
});
const NO_COORDINATOR = sentence('no-coordinator', {
  en: () => ['The broker was back, but had no coordinator.', 'no coordinator'],
  zh: () => ['broker 恢复了，但协调器还不可用。', '协调器不可用'],
});
const COORDINATOR_BACK = sentence('coordinator-back', {
  en: ({ seconds }: { seconds: number }) => [`After ${seconds} s, the coordinator was available again.`, 'healed'],
  zh: ({ seconds }) => [`${seconds} 秒后，协调器恢复可用。`, '协调器恢复'],
});

export const brokerOutage: FaultDefinition = {
  description:
    'The broker is unreachable for --outage, or for 5 s without it. Then the coordinator is unavailable for a while.',
  queueDescription: 'The broker is unreachable for --outage.',
  details: 'That is half of `--outage`, or longer if the client backs off. One over 10 s also hits an idle consumer.',
  title: 'an outage of the broker',
  titleZh: 'broker 不可用',
  sentences: [BROKER_DOWN, NO_COORDINATOR, COORDINATOR_BACK, BUFFER_FILLED],
  variantDescriptions: { [BUFFER]: 'The broker takes no records, while the producer gets more and more messages.' },
  phase: 'waiting',
  cost: 12.1,
  outlasts: '--outage',
  points: ({ produces, midBatch, isConsumer, search }) => [
    ...(produces.length > 0 ? produces.slice(0, 1) : midBatch),
    // Clients hide a shorter outage from an idle service.
    ...(isConsumer && search.rig.settings.outageMs > DEFAULT_OUTAGE_MS ? [{ point: 'idle' }] : []),
  ],
  withoutPoint: () => ({ point: 'idle' }),
  smallerSizes: () => [],
  finish: (scene) => (scene.fault.variant === BUFFER ? noteBatch(scene) : undefined),

  /** A consumer that is at work waits in its commit. An idle one gets the error from its poll. */
  async load(scene) {
    const { rig, feed, size, fault } = scene;
    if (fault.variant === BUFFER) return fillBuffer(scene);
    await under(stageOf(scene), unavailable(rig.conversation.broker, 'down'), () => rig.wait(rig.settings.outageMs));
    scene.give(feed.create(size));
  },

  inject: (moment) => async (release) => {
    const { rig, call } = moment;
    const { outageMs } = rig.settings;
    const { broker } = rig.conversation;
    const outage = beginOutage(moment, broker, 'down', ({ service }) => service === call.instance.service);
    const hasCoordinator = rig.supports('groups');
    // By default, both parts share the time of one outage.
    const isShared = hasCoordinator && !rig.settings.hasOwnOutage;
    const downMs = isShared ? outageMs / 2 : outageMs;
    note(moment, 'broker down', BROKER_DOWN({ seconds: downMs / 1000 }));
    release();
    if (!hasCoordinator) {
      await outlast(moment, outage, () => {});
      noteOutage(moment, broker, downMs);
      return note(moment, 'healed', { type: 'kafka-outage-ended', isCoordinator: false });
    }
    let backAtMs = 0;
    const withoutCoordinator = (): void => {
      noteOutage(moment, broker, downMs);
      proposeFullBuffer(moment);
      setMode(moment, outage, 'unavailable');
      backAtMs = rig.now();
      note(moment, 'no coordinator', NO_COORDINATOR({}));
    };
    await outlast(moment, outage, isShared ? withoutCoordinator : () => {}, async () => {
      if (!isShared) {
        withoutCoordinator();
        await rig.supervise();
        await rig.wait(outageMs / 2);
      }
      await rig.until(() => !isBackingOff(moment, outage), EXTENSION * outageMs);
    });
    const seconds = Math.round((rig.now() - backAtMs) / 1000);
    rig.conversation.noteFault(call.instance.name, 'healed', COORDINATOR_BACK({ seconds }));
    for (const instance of rig.running) instance.session.onOutageEnded?.();
  },

  step: {
    code: 8,
    family: 'broker',
    isLong: true,
    quick: [0.7, 0.3],
    start({ rig, feed, choice }) {
      const hasCoordinator = rig.supports('groups') && feed.source.isLog;
      return unavailable(rig.conversation.broker, choice % 2 === 0 || !hasCoordinator ? 'down' : 'unavailable');
    },
  },
};

/** Whether the pauses between the instance's requests for the coordinator still grow, and it may send another. */
function isBackingOff({ rig, call: { instance } }: Moment, { failures }: Outage): boolean {
  const times = failures.filter((each) => each.instance === instance).map(({ atMs }) => atMs);
  const gaps = times.slice(1).map((atMs, at) => atMs - times[at]!);
  const [earlier, latest] = [Math.max(0, ...gaps.slice(0, -2)), Math.max(0, ...gaps.slice(-2))];
  const isDue = rig.now() - times.at(-1)! < NEXT_GAP_MAX * latest;
  return instance.isAlive && latest > GROWTH_MIN * earlier && isDue;
}
