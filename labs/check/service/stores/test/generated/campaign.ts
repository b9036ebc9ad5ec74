/** Runs generated cases, and describes each result with the command that repeats it. */
import { type Case, casesOf, type StoreKind } from './cases.ts';
import type { Servers } from './servers.ts';
import { isWrong, type Outcome, verdictOf } from './verdict.ts';

interface Result extends Outcome {
  readonly it: Case;
  readonly isWrong: boolean;
  readonly text: string;
}

/**
 * @param from The number of cases to skip.
 * @param sizeMax Cases with more accounts are skipped.
 */
export async function* campaign(
  servers: Pick<Servers, 'addressOf'>,
  stores: readonly StoreKind[],
  seed: number,
  count: number,
  from = 0,
  sizeMax = Number.POSITIVE_INFINITY,
): AsyncIterable<Result> {
  for (const [at, it] of [...casesOf(stores, seed, count).entries()].slice(from)) {
    if (it.size > sizeMax) continue;
    const replay = `Replay: npm run generated-verdicts -- --stores ${stores} --seed ${seed} --only ${at}`;
    const outcome = await verdictOf(it, await servers.addressOf(it.store)).catch((cause: unknown) => {
      throw new Error(`${JSON.stringify(it)}\n${replay}`, { cause });
    });
    const traits = Object.entries(it).flatMap(([key, value]) =>
      value === true ? key : value === false ? [] : `${key}=${value}`,
    );
    const text = [`${outcome.verdict.toUpperCase()} for ${traits.join(' ')}`, ...outcome.rows, replay].join('\n  ');
    yield { ...outcome, it, isWrong: isWrong(it, outcome), text };
  }
}
