/** Three machines replicate the log, and an order is acknowledged when two have it. A watcher chooses the leader. */
import { Lines } from '../lines.ts';
import type { OpenQueue, Order } from '../queue.ts';
import { answersOf, type Elect } from '../watcher.ts';

type Line = { readonly order: Order } | { readonly done: number };
interface Copy {
  readonly at: number;
  readonly lines: readonly Line[];
}

// #excerpt copies
export const copies: OpenQueue = async ({ files, others, call }) => {
  const journal = new Lines<Copy>(files, 'copies');
  const lines: Line[] = [];
  const copied = new Map(others.map((name) => [name, 0]));
  let leads = false;
  const apply = ({ at, lines: some }: Copy) => lines.splice(at, some.length, ...some);
  const write = (copy: Copy) => {
    journal.append(copy);
    apply(copy);
    return journal.flush();
  };
  const copyTo = async (name: string) => {
    for (let at = copied.get(name)!; at < lines.length; at = copied.get(name)!) {
      copied.set(name, await call<number>(name, 'copy', { at, lines: lines.slice(at) }));
    }
  };
  const append = async (line: Line) => {
    if (!leads) throw new Error('not the leader');
    const at = lines.length;
    await write({ at, lines: [line] });
    await Promise.any(others.map(copyTo));
    return at;
  };
  journal.read().forEach(apply);
  await journal.flush();
  return {
    send: async (order) => ({ partition: 0, offset: await append({ order }) }),
    take() {
      if (!leads) throw new Error('not the leader');
      const done = lines.reduce((last, line) => ('done' in line ? line.done : last), 0);
      const offset = lines.findIndex((line, at) => at >= done && 'order' in line);
      const line = lines[offset];
      // Do not deliver a record that only this machine has.
      if (line === undefined || !('order' in line) || offset >= Math.max(...copied.values())) return null;
      return { partition: 0, offset, order: line.order };
    },
    done: async (_consumer, { offset }) => void (await append({ done: offset + 1 })),
    read: () => lines.flatMap((line, offset) => ('order' in line ? { partition: 0, offset, order: line.order } : [])),
    async copy({ at, lines: some }: Copy) {
      if (at > lines.length) return lines.length;
      await write({ at, lines: some });
      return at + some.length;
    },
    length: () => lines.length,
    leads: () => leads,
    async lead() {
      leads = true;
      await Promise.any(others.map(copyTo));
    },
  };
};

export const electLongest: Elect = async (machines, call) => {
  const lengths = await answersOf(machines, (name) => call<number>(name, 'length', null));
  const leader = lengths.toSorted((a, b) => b.answer - a.answer)[0]!.name;
  await call(leader, 'lead', null);
  return leader;
};
// #end
