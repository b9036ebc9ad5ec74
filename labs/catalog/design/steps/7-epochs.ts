/**
 * Each leader has an epoch. A machine that voted for a later epoch rejects earlier ones, and a leader needs two of
 * three votes.
 */
import { Lines } from '../lines.ts';
import type { OpenQueue, Order } from '../queue.ts';
import { answersOf, type Elect } from '../watcher.ts';

interface Line {
  readonly epoch: number;
  readonly order?: Order;
  readonly done?: number;
}
interface Copy {
  readonly epoch: number;
  readonly at: number;
  readonly lines: readonly Line[];
}
interface Log {
  readonly epoch: number;
  readonly length: number;
}

// #excerpt epochs
export function epochs(isSame: (one: Order, other: Order) => boolean = () => false): OpenQueue {
  return async ({ files, isFirstStart, others, call }) => {
    const journal = new Lines<Copy>(files, 'copies');
    const lines: Line[] = [];
    const copied = new Map<string, number>();
    let epoch = 0;
    let leads = false;
    const apply = (copy: Copy) => {
      epoch = copy.epoch;
      // Truncate from the first line with a different epoch.
      for (const [index, line] of copy.lines.entries()) {
        const at = copy.at + index;
        if (lines[at]?.epoch !== line.epoch) lines.splice(at, lines.length, line);
      }
    };
    const write = (copy: Copy) => {
      journal.append(copy);
      apply(copy);
      return journal.flush();
    };
    const copyTo = async (name: string) => {
      for (let at = copied.get(name)!; at < lines.length; at = copied.get(name)!) {
        if (!leads) throw new Error('another leader was elected');
        copied.set(name, await call<number>(name, 'copy', { epoch, at, lines: lines.slice(at) }));
      }
    };
    const append = async (line: Omit<Line, 'epoch'>, known = -1) => {
      if (!leads) throw new Error('not the leader');
      const at = known < 0 ? lines.length : known;
      if (known < 0) await write({ epoch, at, lines: [{ ...line, epoch }] });
      await Promise.any(others.map(copyTo));
      return at;
    };
    if (isFirstStart) journal.append({ epoch, at: 0, lines: [] });
    const remembered = journal.read();
    remembered.forEach(apply);
    await journal.flush();
    return {
      async send(order) {
        const known = lines.findIndex((line) => line.order !== undefined && isSame(line.order, order));
        return { partition: 0, offset: await append({ order }, known) };
      },
      take() {
        if (!leads) throw new Error('not the leader');
        const done = lines.reduce((last, line) => line.done ?? last, 0);
        const offset = lines.findIndex((line, at) => at >= done && line.order !== undefined);
        if (offset < 0 || offset >= Math.max(...copied.values())) return null;
        return { partition: 0, offset, order: lines[offset]!.order! };
      },
      done: async (_consumer, { offset }) => void (await append({ done: offset + 1 })),
      read: () => lines.flatMap(({ order }, offset) => (order === undefined ? [] : { partition: 0, offset, order })),
      async copy(copy: Copy) {
        if (copy.epoch < epoch) throw new Error('another leader was elected');
        if (copy.at > lines.length) return lines.length;
        leads = leads && copy.epoch === epoch;
        await write(copy);
        return copy.at + copy.lines.length;
      },
      leads: () => leads,
      async promise(next: number): Promise<Log> {
        // A machine that lost its disk has also lost its votes. It cannot vote until a leader has refilled it.
        if (next <= epoch || (epoch === 0 && remembered.length === 0)) throw new Error('no vote');
        leads = false;
        await write({ epoch: next, at: lines.length, lines: [] });
        return { epoch: lines.at(-1)?.epoch ?? 0, length: lines.length };
      },
      async lead(next: number) {
        if (next !== epoch) throw new Error('another leader was elected');
        for (const name of others) copied.set(name, 0);
        leads = true;
        await write({ epoch, at: 0, lines: lines.map((line) => ({ ...line, epoch })) });
        await Promise.any(others.map(copyTo));
      },
    };
  };
}

export const electByEpoch: Elect = async (machines, call, epoch) => {
  const logs = await answersOf(machines, (name) => call<Log>(name, 'promise', epoch));
  if (logs.length <= machines.length / 2) throw new Error('no majority');
  const [best] = logs.toSorted((a, b) => b.answer.epoch - a.answer.epoch || b.answer.length - a.answer.length);
  await call(best!.name, 'lead', epoch);
  return best!.name;
};
// #end
