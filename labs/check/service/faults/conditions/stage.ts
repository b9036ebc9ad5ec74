/** The stage of a real run. */
import { isPublish } from '../../broker-terms.ts';
import type { FaultEvent } from '../../judge/history.ts';
import type { Call, Outage } from '../../rig/conversation.ts';
import type { Instance } from '../../rig/instance.ts';
import type { Scene } from '../plugin.ts';
import { noteOutage, type Search } from '../profile.ts';
import type { Stage } from './condition.ts';

/** @param tags Added to each event, to tell overlapping conditions apart. */
export function stageOf(scene: Scene, tags: Pick<FaultEvent, 'kind' | 'step'> = {}): Stage {
  const { rig, fault } = scene;
  const { conversation } = rig;
  const isOwn = ({ service }: Instance): boolean => service === (fault.service ?? '');
  const aboutOf = ({ channel, points }: Call) => ({ to: channel, ids: [...points.keys()].map(({ id }) => id) });
  return {
    broker: conversation.broker,
    intercept(interceptor) {
      const own: typeof interceptor = (call) => (isOwn(call.instance) ? interceptor(call) : 'pass');
      conversation.interceptors.add(own);
      return () => void conversation.interceptors.delete(own);
    },
    cutOff(channel, mode) {
      const outage = beginOutage(scene, channel, mode, isOwn);
      const beganMs = rig.now();
      return () => {
        conversation.outages.delete(outage);
        if (mode === 'down') noteOutage(scene, channel, rig.now() - beganMs);
        if (channel === conversation.broker) for (const instance of rig.running) instance.session.onOutageEnded?.();
      };
    },
    delayRebalances(ms) {
      const delay = (): Promise<void> => rig.clock.sleep(ms);
      conversation.rebalanceDelays.add(delay);
      return () => void conversation.rebalanceDelays.delete(delay);
    },
    delay: (ms) => rig.clock.sleep(ms),
    note(subject, label, what) {
      if (typeof subject === 'string') conversation.noteFault(subject, label, what, { ...tags, to: subject });
      else if ('points' in subject)
        conversation.noteFault(subject.instance.name, label, what, { ...tags, ...aboutOf(subject) });
      else conversation.noteFault(subject.name, label, what, tags);
    },
    noteFailure(call) {
      conversation.note(call.instance.name, { type: 'failed', ...aboutOf(call) });
      // A failed Produce request can fail the sends behind it inside the client.
      if (isPublish(call.channel)) conversation.noteHiddenFailures();
    },
  };
}

/** Makes every request on a channel fail. The caller removes the outage from the conversation to heal it. */
export function beginOutage(
  search: Search,
  channel: string,
  mode: Outage['mode'],
  affects: (instance: Instance) => boolean,
): Outage {
  const outage: Outage = { channel, mode, affects, failures: [] };
  search.rig.conversation.outages.add(outage);
  if (channel === search.rig.conversation.broker && search.profile.points.some((each) => isPublish(each.channel)))
    search.rig.conversation.noteHiddenFailures();
  setMode(search, outage, mode);
  return outage;
}

export function setMode({ rig }: Search, outage: Outage, mode: Outage['mode']): void {
  outage.mode = mode;
  if (mode === 'down') for (const instance of rig.running.filter(outage.affects)) instance.disconnect(outage.channel);
}
