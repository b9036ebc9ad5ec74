import { expect, test } from 'vitest';
import { collectionOf, type Lens } from './collection.ts';
import { learn, measure } from './learn.ts';

const LENS: Lens = {
  find: (text) => text.match(/m\d+/g) ?? [],
  generalize: (text) => text.replace(/m\d+/g, '{id}'),
  entities: new Set(),
};
const subjectOf = (at: number) => ({ id: `m${at}`, value: `{"id":"m${at}","amount":5}` });
const stateOf = (balances: number[]) => ({
  collections: [
    collectionOf(
      'accounts',
      balances.map((balance, at) => ({ id: `m${at}`, balance })),
      LENS,
      { primaryKey: ['id'], unique: ['id'] },
    ),
  ],
});

test.for([-5, 5])('a change of %i to a balance that setup has created is measured from that balance', (amount) => {
  const after = (count: number): number[] => Array(count).fill(100 + amount);
  const batches = [
    [0, 2],
    [2, 5],
    [5, 9],
  ].map(([from, to]) => ({
    before: stateOf(after(from!)),
    after: stateOf(after(to!)),
    subjects: after(to!)
      .map((_, at) => subjectOf(at))
      .slice(from),
  }));
  const { effects } = learn(batches, { control: { id: 'm9', after: stateOf([...after(9), 100]) } });
  const effect = effects.find(({ name }) => name === 'accounts.balance')!;
  const { byId } = measure(
    effect,
    stateOf([...after(9), 100, 100 + amount, 100 + 2 * amount]),
    [9, 10, 11, 12].map(subjectOf),
  );
  expect(Number(effect.perMessage)).toBe(amount);
  expect([...byId!.values()].map(({ times }) => times)).toEqual([0, 1, 2, 0]);
});
