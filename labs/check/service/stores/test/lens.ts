/** The messages of a test, and a lens that knows their ids as the engine's does. */
import { audit } from '../audit.ts';
import type { Lens, Snapshot } from '../collection.ts';
import type { Batch, Subject } from '../effect.ts';
import { type LearnOptions, learn, measure } from '../learn.ts';

const ID = /order-(\d+)|00000000-0000-4000-8000-0*(\d+)/g;

export function newLens(entities: readonly string[] = []): Lens {
  return {
    find: (text) => [...new Set([...text.matchAll(ID)].map((match) => `order-${match[1] ?? match[2]}`))],
    generalize: (text) => text.replace(ID, '{id}'),
    entities: new Set(entities),
  };
}

export function uuidOf(id: string): string {
  return `00000000-0000-4000-8000-${id.slice('order-'.length).padStart(12, '0')}`;
}

export interface Service extends LearnOptions {
  snapshot(isThorough?: boolean): Snapshot | Promise<Snapshot>;
  /** `n` is the number in the id. */
  handle(id: string, n: number): unknown;
  message?(n: number): object;
  afterBatch?(): unknown;
}

/** Learns from batches of 6, 4 and 7 messages, as the engine does. */
export async function learnFrom(service: Service) {
  let count = 0;
  const next = (): Subject => {
    const id = `order-${++count}`;
    return { id, value: JSON.stringify({ id, ...(service.message?.(count) ?? { amount: 5 }) }) };
  };
  const batches: Batch[] = [];
  for (const size of [6, 4, 7]) {
    const before = await service.snapshot();
    const subjects = Array.from({ length: size }, next);
    for (const { id } of subjects) await service.handle(id, Number(id.slice(6)));
    await service.afterBatch?.();
    batches.push({ before, after: await service.snapshot(batches.length === 0), subjects });
  }
  const all = batches.flatMap(({ subjects }) => subjects);
  const { effects, masked } = learn(batches, service);
  return {
    effects,
    masked,
    perMessage: Object.fromEntries(effects.map((each) => [each.name, each.perMessage])),
    irregular: masked.filter((each) => each.isUnaccounted).map((each) => each.name),
    audit: async () => audit(batches, { effects, masked }, await service.snapshot(true)),
    /** Lets `handle` process one new message, and returns the effects that it did not have exactly once. */
    async deviations(handle: Service['handle'] = service.handle): Promise<Record<string, number>> {
      const before = await service.snapshot();
      const subject = next();
      all.push(subject);
      await handle(subject.id, count);
      const after = await service.snapshot();
      const times = effects.map((effect) => {
        const [old, now] = [before, after].map((snapshot) => measure(effect, snapshot, all));
        const ratio = now!.byId?.get(subject.id)?.times ?? (now!.total! - old!.total!) / effect.amountOf(subject);
        const isRounded = Math.abs((ratio - Math.round(ratio)) * effect.amountOf(subject)) <= 2 * (now!.error ?? 0);
        return [effect.name, Number(ratio.toFixed(isRounded ? 0 : 6)) || 0] as const;
      });
      return Object.fromEntries(times.filter(([, each]) => each !== 1));
    },
    twice: async (id: string, n: number) => {
      await service.handle(id, n);
      await service.handle(id, n);
    },
  };
}
