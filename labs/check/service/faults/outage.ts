import { REGISTRY } from '../judge/history.ts';
import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import type { Outage } from '../rig/conversation.ts';
import { REACTION_MS, TIMER_MS } from '../timing.ts';
import { unavailable } from './conditions/calls.ts';
import { beginOutage, setMode } from './conditions/stage.ts';
import { retire } from './instances.ts';
import { NO_CALLS } from './obstacles.ts';
import { type FaultDefinition, type Points, type Scene, type Spot, TRAFFIC } from './plugin.ts';
import { noteOutage, type Search } from './profile.ts';
import { note, withTraffic } from './steps.ts';

/** The outage begins before a new instance gets its first message. */
const COLD = 'cold';

/** The first request to each dependency. */
export function firstCalls({ calls }: Points): Spot[] {
  return calls.filter((each) => each === calls.find(({ channel }) => channel === each.channel));
}

/** Runs the two halves of an outage under steady traffic. A service that exits is restarted once, in the middle. */
export async function outlast(
  scene: Scene,
  outage: Outage,
  secondHalf: () => void,
  extend?: () => Promise<unknown>,
): Promise<void> {
  const { rig } = scene;
  const { outageMs } = rig.settings;
  await withTraffic(scene, async () => {
    await rig.wait(outageMs / 2);
    secondHalf();
    await rig.supervise();
    await rig.wait(outageMs / 2);
    await extend?.();
  }).finally(() => rig.conversation.outages.delete(outage));
}

function underTraffic(channel: string): Spot {
  return { point: TRAFFIC, variant: channel };
}

function dependenciesOf({ rig }: Search): string[] {
  return [...rig.conversation.traits.protocols.keys(), ...(rig.registryUrl === undefined ? [] : [REGISTRY])];
}

/** A dependency without a request per message is a stream, or the service caches what it gets there. */
function withoutCalls({ isFirst, search }: Points): Spot[] {
  return (isFirst ? dependenciesOf(search) : [])
    .filter((name) => !search.profile.points.some(({ channel }) => channel === name))
    .flatMap((name) => [...(name === REGISTRY ? [] : [underTraffic(name)]), { point: COLD, variant: name }]);
}

const OUTAGE = sentence('outage', {
  en: ({ to, seconds, isCold }: { to: string; seconds: number; isCold?: boolean }, c) => [
    `An outage of ${c.name(to)} began${isCold ? ` before the first message of ${c.who}` : ''}, and lasted ${seconds} s.`,
    'outage',
  ],
  zh: ({ to, seconds, isCold }, c) => [
    t`${isCold ? t`在${c.who}收到第一条消息之前，` : ''}${c.name(to)}开始不可用，持续${seconds}秒。`,
    '依赖不可用',
  ],
});
const AVAILABLE = sentence('available', {
  en: ({ to }: { to: string }, c) => [`${c.name(to)} was available again.`, 'healed'],
  zh: ({ to }, c) => [t`${c.name(to)}恢复可用。`, '依赖恢复'],
});

export const outage: FaultDefinition = {
  description: 'A dependency is down for --outage. An HTTP service responds with 503 at first.',
  details:
    'The default is 10 s, under steady traffic. The service may exit meanwhile. It needs no point, so it also hits a replication stream.',
  title: 'an outage of a dependency',
  titleZh: '依赖不可用',
  sentences: [OUTAGE, AVAILABLE],
  phase: 'waiting',
  cost: 20,
  // A cold outage confirms a rule.
  isQuick: ({ point }) => point === COLD,
  outlasts: '--outage',
  whyNoPoint: NO_CALLS,
  points: (points) => [...firstCalls(points), ...withoutCalls(points)],
  withoutPoint: underTraffic,
  smallerSizes: () => [],

  async prepare(search, { point }) {
    const { rig } = search;
    if (point !== COLD) return;
    // A redelivery would fill the caches of the next instance.
    await rig.until(() => rig.conversation.isAllCommitted, TIMER_MS);
    await Promise.all(rig.running.map((instance) => retire(search, instance)));
  },

  async load(scene) {
    const { rig, feed, fault, size } = scene;
    const { conversation, settings } = rig;
    const channel = fault.variant ?? '';
    if (!dependenciesOf(scene).includes(channel)) return scene.skip('The service does not use this dependency.', true);
    if (fault.point === COLD) conversation.noteHiddenFailures();
    const { name } = rig.runningOf(fault.service ?? '')[0] ?? rig.latest!;
    const down = beginOutage(scene, channel, 'down', () => true);
    const fact = OUTAGE({ to: channel, seconds: settings.outageMs / 1000, isCold: fault.point === COLD });
    conversation.noteFault(name, 'outage', fact, { to: channel });
    scene.give(feed.create(size));
    await outlast(scene, down, () => {});
    noteOutage(scene, channel, settings.outageMs);
    conversation.noteFault(name, 'healed', AVAILABLE({ to: channel }));
    if (fault.point === COLD && down.failures.length === 0)
      scene.skip('The service did not try to connect during the outage.', true);
  },

  inject: (moment) => async () => {
    const { rig, call, message, fault } = moment;
    const { channel, instance, protocol } = call;
    const seconds = rig.settings.outageMs / 1000;
    const mode = protocol === 'http' ? 'unavailable' : 'down';
    const down = beginOutage(moment, channel, mode, ({ service }) => service === instance.service);
    note(moment, 'outage', OUTAGE({ to: channel, seconds }));
    const isInMemory = (): boolean => instance.isAlive && (message?.forwardedTo.size ?? 0) <= forwarded;
    const forwarded = message?.forwardedTo.size ?? 0;
    const { named, selected } = rig.settings.faults;
    // A pair is tried if both of its faults are. If `--faults` names `pair`, all are listed already.
    const isWanted = named.length > 0 ? !named.includes('pair') : selected.includes('pair');
    const propose = (variant: string, kind = variant): void => {
      if (isWanted && selected.includes(kind)) moment.propose({ ...fault, kind: 'pair', variant });
    };
    const observe = async (): Promise<void> => {
      await rig.wait(Math.min(REACTION_MS, rig.settings.outageMs / 3));
      // Its backoff may be longer.
      await rig.until(() => down.failures.length >= 2 || !instance.isAlive, rig.settings.outageMs / 6);
      if (!isInMemory() || down.failures.length < 2) return;
      propose('sigterm');
      if (instance.joinAtMs !== null && rig.conversation.traits.consumers.has(instance.service)) propose('join');
    };
    await Promise.all([observe(), outlast(moment, down, () => setMode(moment, down, 'down'))]);
    noteOutage(moment, channel, rig.settings.outageMs);
    // The rule for early acknowledgements needs a request that names its message.
    if (isInMemory() && message === null) propose('crash', 'hold-then-kill');
    rig.conversation.noteFault(instance.name, 'healed', AVAILABLE({ to: channel }));
  },

  step: {
    code: 6,
    family: 'delay',
    isLong: true,
    quick: [0.2, 0.4],
    applies: ({ calls }) => calls.length > 0,
    start: ({ dependency, rig }) => unavailable(dependency ?? rig.conversation.broker, 'down'),
  },
};
