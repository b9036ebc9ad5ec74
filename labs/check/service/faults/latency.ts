import { HANDLER_SILENCE_MS, lastingMsOf, SLOW_CALL_MS } from '../timing.ts';
import { isWorkOrCommit, quietlySlow, slow } from './conditions/calls.ts';
import { together, under } from './conditions/condition.ts';
import { stageOf } from './conditions/stage.ts';
import { deepSizeWithin, LARGE, MARGIN } from './dose.ts';
import { Heartbeats } from './heartbeat.ts';
import { buildBacklog, giveBacklog, measurePace } from './pace.ts';
import type { FaultDefinition } from './plugin.ts';
import { isRemovedIn, notePolls, pollIntervalMsOf } from './polls.ts';
import { isWork, type Search } from './profile.ts';

function sizeOf(search: Search): number {
  const { settings } = search.rig;
  const beyondPoll = Math.ceil(ownMsOf(search) / (settings.latencyMs ?? SLOW_CALL_MS));
  return Math.max(Math.min(LARGE, beyondPoll), deepSizeWithin(search, lastingMsOf(settings).hang / 2));
}

/** With `--latency`, it outlasts one call, and the poll interval even if the first poll is a small one. */
function ownMsOf(search: Search): number {
  const { latencyMs } = search.rig.settings;
  return latencyMs === undefined ? 0 : Math.max(latencyMs, 2 * MARGIN * (pollIntervalMsOf(search) ?? 0));
}

export const latency: FaultDefinition = {
  description: 'Every call is slow while the service drains a backlog.',
  details: 'It adds 300 ms for 12 s, with up to 2,500 messages. With `--latency`, it outlasts the poll interval.',
  title: 'a slow network',
  titleZh: '所有调用变慢',
  phase: 'waiting',
  cost: { runsWith: 'backlog' },
  weakerForms: ['slow-call', 'backlog'],
  outlasts: 'timeout',
  whyNoPoint: 'It needs a consumer whose handler makes a request.',
  points: ({ work, isConsumer, search }) =>
    isConsumer && search.feed.source.isLog && work.length > 0 ? [{ point: 'backlog' }] : [],
  size: sizeOf,
  smallerSizes: () => [],

  async load(scene) {
    const { rig, feed, profile, batch } = scene;
    if (profile.messageMs === null) await measurePace(scene);
    const size = sizeOf(scene);
    const { latencyMs } = rig.settings;
    const ms = latencyMs ?? SLOW_CALL_MS;
    const isOver = (): boolean =>
      !feed.isBusy &&
      rig.now() - rig.conversation.activeAtMs > 2 * SLOW_CALL_MS &&
      batch.every((each) => feed.source.isDeclaredDone(each));
    rig.conversation.noteFault(rig.latest!.name, 'slow calls', { type: 'slow-calls', ms, size });
    const endMs = Math.max(ownMsOf(scene), lastingMsOf(rig.settings).hang);
    const { history } = rig.conversation;
    const heartbeats = new Heartbeats(scene, rig.runningOf(scene.fault.service ?? '')[0] ?? rig.latest!);
    let isHealed = false;
    // A long delay ends with the fault.
    const delay = async (): Promise<void> => void (await rig.until(() => isHealed, ms).catch(() => {}));
    await under({ ...stageOf(scene), ...(latencyMs && { delay }) }, quietlySlow(isWork, ms), async () => {
      await (latencyMs === undefined ? giveBacklog : buildBacklog)(scene, size);
      const hasCrossed = (): boolean => heartbeats.areMissed || (latencyMs !== undefined && isRemovedIn(history));
      await rig.until(() => isOver() || !rig.isUp || hasCrossed(), endMs);
      heartbeats.note(ms);
    });
    isHealed = true;
  },

  finish: notePolls,

  step: {
    code: 5,
    family: 'delay',
    isLoad: true,
    quick: [0.55, 0.2],
    applies: ({ work }) => work.length > 0,
    start: ({ period }) =>
      together(slow(isWorkOrCommit, Math.round((2 * SLOW_CALL_MS) / period)), (stage) =>
        stage.delayRebalances(HANDLER_SILENCE_MS),
      ),
  },
};
