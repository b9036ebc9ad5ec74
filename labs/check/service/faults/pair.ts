/** A second fault while a call keeps failing. An outage proposes the pairs that fit what the service did during it. */

import { sentence } from '../phrases/sentence.ts';
import { spaced as t } from '../phrases/spaced.ts';
import { OBSTACLES } from '../symptom.ts';
import { REACTION_MS } from '../timing.ts';
import { beginOutage } from './conditions/stage.ts';
import { holdThenKill } from './hold-then-kill.ts';
import { join } from './join.ts';
import { firstCalls } from './outage.ts';
import type { FaultDefinition, Script } from './plugin.ts';
import { sigterm } from './shutdown.ts';
import { note } from './steps.ts';

/** By variant: the second fault, and its kind. */
const SECOND_FAULTS: Readonly<Record<string, readonly [kind: string, plugin: FaultDefinition]>> = {
  sigterm: ['sigterm', sigterm],
  join: ['join', join],
  crash: ['hold-then-kill', holdThenKill],
};

const CUT_OFF = sentence('cut-off', {
  en: ({ to }: { to: string }, c) => [`Every request of ${c.who} to ${c.name(to)} began to fail.`, 'outage'],
  zh: ({ to }, c) => [t`${c.who}发往${c.name(to)}的请求开始全部失败。`, '依赖连不上'],
});
const REACHABLE = sentence('reachable', {
  en: ({ to }: { to: string }, c) => [`${c.name(to)} was reachable again.`, 'healed'],
  zh: ({ to }, c) => [t`${c.name(to)}又能连上了。`, '依赖恢复'],
});

export const pair: FaultDefinition = {
  description: 'A shutdown, a rebalance or a crash while a call to a dependency keeps failing.',
  queueDescription: 'A shutdown, a second instance or a crash while a call to a dependency keeps failing.',
  details: 'Tried if the outage showed a retry loop.',
  title: 'two faults together',
  titleZh: '两个故障叠加',
  sentences: [CUT_OFF, REACHABLE],
  phase: 'waiting',
  cost: { runsWith: 'outage' },
  startsSecond: true,
  parts: Object.fromEntries(Object.entries(SECOND_FAULTS).map(([variant, [kind]]) => [variant, ['outage', kind]])),
  whyNoPoint: 'It is tried after an outage that shows a retry loop, or with --faults pair.',
  points(points) {
    if (!points.search.rig.settings.faults.named.includes('pair')) return [];
    const variants = Object.keys(SECOND_FAULTS).filter((variant) => variant !== 'join' || points.hasGroup);
    return variants.flatMap((variant) => firstCalls(points).map((each) => ({ ...each, variant })));
  },
  smallerSizes: () => [],

  inject: (moment) => async () => {
    const { rig, call, fault } = moment;
    const { channel, instance } = call;
    const outage = beginOutage(moment, channel, 'down', (each) => each === instance);
    const nextFailure = (): Promise<boolean> => {
      const { length } = outage.failures;
      return rig.until(() => outage.failures.length > Math.max(1, length) || !instance.isAlive, REACTION_MS);
    };
    let healed: Promise<void> | undefined;
    // The service must see one more failure after the second fault.
    const heal = (): Promise<void> =>
      (healed ??= nextFailure().then(() => {
        rig.conversation.outages.delete(outage);
        if (instance.isAlive) rig.conversation.noteFault(instance.name, 'healed', REACHABLE({ to: channel }));
      }));
    try {
      note(moment, 'outage', CUT_OFF({ to: channel }));
      await nextFailure();
      if (!instance.isAlive) return moment.skip(OBSTACLES['exits-on-error'], true);
      const script = SECOND_FAULTS[fault.variant!]![1].inject!({ ...moment, request: 'failing' }) as Script;
      await script(() => void heal().catch(() => {}));
      await heal();
    } finally {
      rig.conversation.outages.delete(outage);
    }
  },
};
