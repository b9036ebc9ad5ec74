import { expect, test } from 'vitest';
import { HistoryCollector } from '../../service/saved/collector.ts';
import type { Script } from './script.ts';
import { simulate } from './simulate.ts';

/** Commits before it has done its work. */
const early: Script = async (service) => {
  const consumer = service.consumer();
  for (;;) {
    const records = await consumer.poll();
    if (records.length > 0) await consumer.commit();
    for (const { value } of records) await service.db.claim('charges', JSON.parse(value!));
  }
};

test('one seed gives the same result and the same history twice, and another seed gives others', async () => {
  const outcomeOf = async (seed: number) => {
    const collector = new HistoryCollector();
    const result = await simulate(early, { faults: ['duplicate', 'zombie', 'kill-before'] }, { seed, collector });
    return { result, history: JSON.stringify(collector.saved(null)) };
  };
  const [first, second, other] = await Promise.all([7, 7, 8].map(outcomeOf));
  expect(first!.result.violations).toMatchObject([{ kind: 'lost', causeId: 'commit-first' }]);
  expect(first!.history).toContain('"type":"request"');
  expect(second).toEqual(first);
  expect(other!.history).not.toBe(first!.history);
});

test('a replay token shows its violation again', async () => {
  const [found] = (await simulate(early, { faults: ['kill-before'] })).violations;
  const { violations, runs } = await simulate(early, { replay: found!.replay });
  expect(violations).toMatchObject([{ kind: 'lost', fault: found!.fault }]);
  expect(runs).toHaveLength(1);
});

test('a script that throws is a service that exits, with the error in its output', async () => {
  await expect(simulate(() => Promise.reject(new Error('no config')))).rejects.toThrow(
    /exited with code 1.*no config/s,
  );
});

test('an option that needs the operating system is rejected', async () => {
  await expect(simulate(early, { sqlite: 'shop.db' })).rejects.toThrow('The simulated rig has no sqlite');
});
