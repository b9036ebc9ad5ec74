/** The vocabulary of the scenarios. */
import { SINCE } from '../host/stages.ts';
import { type Crash, NODES, type NodeName, type Script, type Step, type StepOf } from './plan.ts';

type Options<Kind extends Step['do']> = Omit<StepOf<Kind>, 'do'>;

export const produce = (options: Options<'produce'> = {}): Step => ({ do: 'produce', ...options });
export const crash = (...crashes: Crash[]): Step => ({ do: 'crash', crashes });
export const fill = (rounds: number, records: number): Step => ({ do: 'fill', rounds, records });
export const measure = (cost: Options<'measure'>['cost']): Step => ({ do: 'measure', cost });
export const commit = (offset: number, options: Partial<Options<'commit'>> = {}): Step => ({
  do: 'commit',
  offset,
  ...options,
});
export const isolate = (node: NodeName): Step => ({ do: 'isolate', node });
export const elect = (leader: NodeName, ...without: NodeName[]): Step => ({ do: 'elect', leader, without });
export const replace = (...nodes: NodeName[]): Step => ({ do: 'replace', nodes });

export const ONE = produce();
/** After these, a position in characters is not one in bytes. */
export const MULTIBYTE = produce({ records: 2, text: 'awkward', variant: 13 });
export const UNCONFIRMED = produce({ trouble: 'lost-response' });
export const FIVE_UNCONFIRMED = produce({ batches: 5, records: 2, trouble: 'lost-response' });
export const KILL = crash({});
export const POWER = crash({ power: 'lost' });
export const START: Step = { do: 'start' };
export const READ: Step = { do: 'read' };
export const RETRY: Step = { do: 'retry' };
export const HEAL: Step = { do: 'heal' };
export const WAIT: Step = { do: 'wait' };
export const REJOIN: readonly Step[] = [HEAL, { do: 'elect' }];
export const JOIN: Step = { do: 'join' };
export const TEXTS = [
  ...Array.from({ length: 18 }, (_, variant) => produce({ text: 'awkward', variant })),
  produce({ text: 'bare' }),
  produce({ text: 'bare', records: 7 }),
  produce({ text: 'large', records: 2 }),
  produce({ text: 'identical', records: 2 }),
];

export const script = (...parts: (Step | readonly Step[])[]): Script => ({ steps: parts.flat() });

/** Each node leads in turn, which shows its log. In stage 8 only the first can, because the others lose their disks. */
export function showLogs(stage: number, nodes: readonly NodeName[]): Step[] {
  if (stage < SINCE.epochs) return [replace(...NODES.filter((each) => each !== nodes[0]))];
  return nodes.flatMap((node) => [elect(node), READ]);
}
