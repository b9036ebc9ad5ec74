/** The vocabulary of the fixed plans. */
import type { Crash, NodeName, Script, Step, StepOf } from './plan.ts';

type Options<Kind extends Step['do']> = Omit<StepOf<Kind>, 'do'>;

export const produce = (options: Options<'produce'> = {}): Step => ({ do: 'produce', ...options });
export const produceInto = (...crashes: Crash[]): Step => produce({ records: 3, crashes });
export const crash = (...crashes: Crash[]): Step => ({ do: 'crash', crashes });
export const fill = (rounds: number, records: number, ...crashes: Crash[]): Step => ({
  do: 'fill',
  rounds,
  records,
  crashes,
});
export const measure = (cost: Options<'measure'>['cost']): Step => ({ do: 'measure', cost });
export const commit = (offset: number, options: Partial<Options<'commit'>> = {}): Step => ({
  do: 'commit',
  offset,
  ...options,
});
export const isolate = (node: NodeName, options: Partial<Options<'isolate'>> = {}): Step => ({
  do: 'isolate',
  node,
  ...options,
});
export const elect = (leader: NodeName, ...without: NodeName[]): Step => ({ do: 'elect', leader, without });
export const replace = (...nodes: NodeName[]): Step => ({ do: 'replace', nodes });
export const torn = (power: Crash['power'], percent?: number): Crash => ({ power, at: 'fsync', percent });

export const ONE = produce();
export const UNCONFIRMED = produce({ trouble: 'lost-response' });
export const FIVE_UNCONFIRMED = produce({ batches: 5, records: 2, trouble: 'lost-response' });
export const KILL = crash({});
export const POWER = crash({ power: 'lost' });
export const READ: Step = { do: 'read' };
export const RETRY: Step = { do: 'retry' };
export const ROUTE: Step = { do: 'route' };
export const JOIN: Step = { do: 'join' };
export const TEXTS = [
  ...Array.from({ length: 18 }, (_, variant) => produce({ text: 'awkward', variant })),
  produce({ text: 'bare' }),
  produce({ text: 'bare', records: 7 }),
  produce({ text: 'large', records: 2 }),
  produce({ text: 'identical', records: 2 }),
];
export const GROUPS = ['billing1', 'Billing', 'billing 0', '', '__proto__', ' 审计 a/b:c|d,"e"\r\n', 'g'.repeat(150)];

export const script = (...parts: (Step | readonly Step[])[]): Script => ({ steps: parts.flat() });
/** Segments that follow `retention` hold only a few records. */
export const tiny = (...parts: (Step | readonly Step[])[]): Script => ({ ...script(...parts), retention: 8 });
export const sized = (...parts: (Step | readonly Step[])[]): Script => ({ ...script(...parts), retention: 2000 });
