import { FAULTS, pluginOf } from '../faults/list.ts';
import type { FaultPlugin, Moment } from '../faults/plugin.ts';
import { ACKNOWLEDGED } from '../sources/source.ts';

export type { Moment };

type Inject = NonNullable<FaultPlugin['inject']>;

/** What a caller of release 3f08882 passes. */
type Given = Pick<Moment, 'rig' | 'feed' | 'profile' | 'fault' | 'call' | 'message' | 'afterMs'> & Partial<Moment>;

function adapted(kind: string): (moment: Given) => ReturnType<Inject> {
  return (moment) => {
    const request = moment.afterMs === undefined && moment.fault.point !== ACKNOWLEDGED ? 'held' : 'none';
    const give: Moment['give'] = (messages) => moment.feed.give(messages);
    const overtakeWith: Moment['overtakeWith'] = (message) => moment.feed.overtakeWith(message);
    const batch = [...moment.rig.conversation.batch];
    const defaults = {
      request,
      give,
      giveSeries: give,
      overtakeWith,
      batch,
      size: batch.length,
      skip: () => {},
      propose: () => {},
      track: (work: Promise<unknown>) => void work.catch(() => {}),
    } as const;
    return pluginOf(kind).inject?.({ ...defaults, ...moment }) ?? 'pass';
  };
}

/** @deprecated What each kind of fault does at its point. Use the `inject` of its file in `../faults/`. */
export const SCRIPTS = Object.fromEntries(['none', ...Object.keys(FAULTS)].map((kind) => [kind, adapted(kind)]));
