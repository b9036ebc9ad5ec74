/** Gets the verdict for a generated case from the real decoders, readers, learner and judge, without a broker or a wait. */

import { createHash } from 'node:crypto';
import type { EffectReading, History } from '../../../judge/history.ts';
import { history, message } from '../../../judge/test/histories.ts';
import { type Finding, violationsOf } from '../../../judge/verdict.ts';
import { audit, withdrawn } from '../../audit.ts';
import type { Snapshot } from '../../collection.ts';
import type { Batch, StateEffect, Subject } from '../../effect.ts';
import { isInDoubt, learn, measure } from '../../learn.ts';
import { State } from '../../state.ts';
import { Wire } from '../../wire.ts';
import { newLens } from '../lens.ts';
import { tap } from '../tap.ts';
import type { Case, Handler } from './cases.ts';
import { clickhouse } from './clickhouse-handler.ts';
import * as http from './http-handlers.ts';
import * as nosql from './nosql-handlers.ts';
import * as sql from './sql-handlers.ts';

const INPUT_RECORDS = 40;
const DERIVED_OWNERS = 29;

export interface Outcome {
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
  /** The result guessed from a name that a counter is not an amount, and `--expect` overruled that. */
  readonly isOverruled: boolean;
  readonly rows: readonly string[];
}

/** @param address Of an empty server, or the path of a new SQLite file. */
export async function verdictOf(it: Case, address: string): Promise<Outcome> {
  await using cleanup = new AsyncDisposableStack();
  const lens = newLens();
  const wire = new Wire(lens);
  const proxied = it.store === 'sqlite' ? address : cleanup.use(await tap(address, wire)).url;
  const handler = await { ...sql, clickhouse, ...nosql, ...http }[it.store](it, address, proxied);
  cleanup.defer(async () => void (await handler.close()));
  const state = await State.open([{ name: 'DB', text: address, env: {} }], '.', lens, wire);
  cleanup.defer(() => state.close());

  const orders = new Orders(it, handler);
  let latest = await state.snapshot();
  const run = async (size: number, fault?: Fault, isThorough = false): Promise<Batch> => {
    const [before, subjects] = [latest, await orders.process(size, fault)];
    latest = await state.snapshot(isThorough);
    return { before, after: latest, subjects };
  };
  const batches = [await run(6, undefined, true), await run(4), await run(7)];
  if (it.owner === 'input' || it.owner === 'few') {
    orders.record -= 5;
    batches.push(await run(5));
  }
  // Only a name can tell a version from a counter that follows no field. The result must show that guess.
  const isCounter = it.addend === 'one' || it.addend === 'fee';
  const guesses = learn(batches).masked.filter(
    ({ isGuess, name }) => isGuess && isCounter && !/\b(version|updated)\b/.test(name),
  );
  const learned = learn(batches, { isExpected: (name) => guesses.some((each) => each.name === name) });
  const masked = [...learned.masked];
  let effects = learned.effects;
  const outcome = (verdict: Outcome['verdict'], findings: readonly Finding[] = []): Outcome => ({
    verdict,
    isOverruled: guesses.length > 0,
    rows: [
      ...effects.map(
        ({ name, perMessage, kind, isTentative }) =>
          `${name}: ${perMessage} (${isTentative ? 'tentative ' : ''}${kind})`,
      ),
      ...masked.map(({ name, reason, isUnaccounted }) => `${name}: ${isUnaccounted ? 'UNACCOUNTED, ' : ''}${reason}`),
      ...findings.map(({ kind, effect, actual, expected }) => `${kind} in ${effect}: ${actual} for ${expected}`),
    ],
  });
  const faults = ['duplicate', 'crash', 'duplicate', 'crash'] as const;
  for (const fault of it.isBacklogFirst ? [undefined, ...faults] : [...faults, undefined]) {
    const findings = violationsOf(historyOf(effects, await run(fault ? 6 : 50, fault)));
    const tentative = effects.filter((each) =>
      findings.some(({ effect, kind }) => effect === each.name && isInDoubt(each, kind, latest)),
    );
    const control = fault && tentative.length > 0 ? violationsOf(historyOf(effects, await run(6))) : findings;
    const refuted = tentative.filter(({ name }) => control.some(({ effect }) => effect === name));
    effects = effects.filter((each) => !refuted.includes(each));
    masked.push(...refuted.flatMap((each) => withdrawn(each, effects)));
    if (findings.some(({ effect }) => effects.some(({ name }) => name === effect))) return outcome('fail', findings);
  }
  masked.push(...audit(batches, learned, await state.snapshot(true)));
  return outcome(masked.some(({ isUnaccounted }) => isUnaccounted) ? 'inconclusive' : 'pass');
}

export function isWrong({ bug }: Case, { verdict }: Outcome): boolean {
  return verdict === (bug === 'none' ? 'fail' : 'pass');
}

type Fault = 'duplicate' | 'crash';

class Orders {
  /** The position in the input file. */
  record = 0;
  readonly #it: Case;
  readonly #handler: Handler;
  #count = 0;

  constructor(it: Case, handler: Handler) {
    this.#it = it;
    this.#handler = handler;
  }

  /** The fault hits the second message. */
  async process(size: number, fault?: Fault): Promise<Subject[]> {
    const [it, handler] = [this.#it, this.#handler];
    const subjects: Subject[] = [];
    for (let at = 0; at < size; at++) {
      const [n, record] = [++this.#count, this.record++ % INPUT_RECORDS];
      const id = `order-${n}`;
      const uuid = createHash('md5')
        .update(id)
        .digest('hex')
        .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
      const owner = {
        one: 'c1',
        few: `c${1 + (record % 3)}`,
        input: `c${1 + record}`,
        derived: `c${1 + (n % DERIVED_OWNERS)}`,
        uuid,
        order: id,
      }[it.owner];
      const cents = 100 * (it.amountsVary ? 2 + ((record * record * 7) % 97) : 19) + (it.type === 'integer' ? 0 : 99);
      const amount = cents / 100;
      const addend = { amount, negative: -amount, cents, one: 1, fee: Math.ceil(Math.sqrt(cents)) }[it.addend];
      const deliver = async (): Promise<void> => {
        if ((await handler.claim(id)) || it.bug === 'duplicated') await handler.credit(owner, addend, id);
        if (it.hasBookkeeping && it.write !== 'append') await handler.touch(owner);
      };
      if (at === 1 && fault === 'duplicate') await deliver();
      if (at === 1 && fault === 'crash' && it.bug === 'lost') await handler.claim(id);
      await deliver();
      subjects.push({ id, value: JSON.stringify({ id, amount, ...(it.owner !== 'derived' && { customer: owner }) }) });
    }
    return subjects;
  }
}

function historyOf(effects: readonly StateEffect[], { before, after, subjects }: Batch): History {
  const readings = effects.map((effect): EffectReading => {
    const { name, kind, perMessage } = effect;
    const read = (snapshot: Snapshot) => measure(effect, snapshot, subjects);
    const named = { name, perMessage, guarantee: 'exactly-once' } as const;
    if (kind !== 'total') return { ...named, kind, byId: Object.fromEntries(read(after).byId!) };
    const amounts = Object.fromEntries(subjects.map((each) => [each.id, effect.amountOf(each)]));
    return { ...named, kind, amounts, actual: read(after).total! - read(before).total!, error: read(after).error };
  });
  const messages = subjects.map(({ id }) => message(id, { key: id, progress: 'passed', places: [] }));
  return history([], messages, readings);
}
