/**
 * The requests of stage 7, and their rules: routing, generations and committed offsets.
 *
 * Invariant: a request that a crash interrupted may or may not have had its effect, until a reply shows which.
 */
import type { Request, Success } from '../host/protocol.ts';
import type { StepOf } from '../plans/plan.ts';
import { type Context, call } from './client.ts';
import { requireError, Violation } from './violation.ts';

interface Group {
  /** Those that were acknowledged. */
  readonly generations: number[];
  isNewestKnown: boolean;
  /** What `committed` may return for each partition. */
  readonly offsets: Map<number, number[]>;
}

const GROUP = 'billing';
const KEYS = Array.from({ length: 200 }, (_, at) => `${at % 10 === 9 ? '客户' : 'customer'}-${at * 7 + 1}`);
const PARTITIONS = 6;

export class Groups {
  readonly #context: Context;
  readonly #groups = new Map<string, Group>();
  readonly #routes = new Map<string, number>();

  constructor(context: Context) {
    this.#context = context;
  }

  async route(): Promise<void> {
    // Another order exposes a round robin.
    const keys = this.#routes.size === 0 ? KEYS : KEYS.toReversed();
    const route = (key: string, partitions: number) =>
      this.#call({ type: 'route', key, partitions }, ({ partition }) => {
        const about = { key, partition, records: [key] };
        if (partition < 0 || partition >= partitions)
          throw new Violation({ kind: 'route-range', ...about, other: partitions });
        if (partitions !== PARTITIONS) return;
        const other = this.#routes.get(key) ?? partition;
        if (other !== partition) throw new Violation({ kind: 'unstable-route', ...about, other });
        this.#routes.set(key, partition);
      });
    await Promise.all([...keys.map((key) => route(key, PARTITIONS)), ...keys.slice(0, 5).map((key) => route(key, 1))]);
    const used = new Set(this.#routes.values());
    for (let partition = 0; partition < PARTITIONS; partition++) {
      if (!used.has(partition)) throw new Violation({ kind: 'unused-partition', partition });
    }
  }

  async join(name = GROUP, count = 1): Promise<void> {
    const group = this.#group(name);
    group.isNewestKnown = false;
    let unanswered = count;
    const join = () =>
      this.#call({ type: 'join', group: name }, ({ generation }) => {
        const earlier = group.generations.at(-1) ?? -1;
        if (generation <= earlier) throw new Violation({ kind: 'reused-generation', generation, earlier });
        group.generations.push(generation);
        group.isNewestKnown = --unanswered === 0;
      });
    await Promise.all(Array.from({ length: count }, join));
  }

  async commit({
    group: name = GROUP,
    partition = 0,
    offset,
    generation: kind,
    peek,
  }: StepOf<'commit'>): Promise<void> {
    const group = this.#group(name);
    while (!group.isNewestKnown || (kind === 'old' && group.generations.length < 2)) await this.join(name);
    const generation =
      kind === 'old' ? group.generations.at(-2)! : group.generations.at(-1)! + (kind === 'unknown' ? 1 : 0);
    const request = { type: 'commit', group: name, generation, partition, offset } as const;
    const before = group.offsets.get(partition) ?? [-1];
    group.offsets.set(partition, kind === undefined ? [...before, offset] : before);
    if (kind !== undefined) return this.#call(request, () => {}, 'ILLEGAL_GENERATION');
    await Promise.all([
      this.#call(request, () => group.offsets.set(partition, [offset])),
      peek && this.#committed(name, partition, offset),
    ]);
  }

  /** Reads every group's offset for every partition that any of them has used. */
  async readAll(): Promise<void> {
    const partitions = new Set([...this.#groups.values()].flatMap(({ offsets }) => [0, ...offsets.keys()]));
    for (const name of new Set([...this.#groups.keys(), 'idle'])) {
      for (const partition of partitions) await this.#committed(name, partition);
    }
  }

  #committed(name: string, partition: number, inFlight?: number): Promise<void> {
    const { offsets } = this.#group(name);
    const expected = offsets.get(partition) ?? [-1];
    const judge = ({ offset }: Success<'committed'>): void => {
      if (!expected.includes(offset)) throw new Violation({ kind: 'wrong-committed', offset, expected });
      if ((inFlight ?? offset) === offset) offsets.set(partition, [offset]);
    };
    return this.#call({ type: 'committed', group: name, partition }, judge, undefined, expected.length === 1);
  }

  #group(name: string): Group {
    if (!this.#groups.has(name)) this.#groups.set(name, { generations: [], isNewestKnown: false, offsets: new Map() });
    return this.#groups.get(name)!;
  }

  async #call<Of extends Request>(
    request: Of,
    judge: (reply: Success<Of['type']>) => void,
    error?: string,
    isRoutine = request.type === 'route',
  ): Promise<void> {
    const { simulation, cluster } = this.#context;
    const records = request.type === 'route' ? [request.key] : [];
    await call(this.#context, cluster.leader, request, (reply) => {
      simulation.record({ kind: 'call', node: cluster.leader.name, request, reply, isRoutine, records });
      requireError(request.type, reply, error);
      judge(reply as Success<Of['type']>);
    });
  }
}
