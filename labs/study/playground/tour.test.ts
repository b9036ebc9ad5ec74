import { afterAll, expect, test } from 'vitest';
import { Player } from './player.ts';
import type { PlaySnapshot } from './snapshot.ts';
import { parsePlan } from './token.ts';
import { FRONT_DEMO, TOUR } from './tour.ts';

const player = new Player();
afterAll(() => player.close());

/** Plays from `from` to the end of `token` hop by hop, as the page does. */
async function play(token: string, from: string): Promise<PlaySnapshot> {
  let { snapshot, endMs } = await player.answer({ kind: 'open', token, from });
  while (snapshot!.timeMs < endMs!)
    ({ snapshot } = await player.answer({ kind: 'hop', msMax: endMs! - snapshot!.timeMs }));
  expect(snapshot!.timeMs).toBe(endMs);
  return snapshot!;
}

test('the tour loses an acknowledged order with acks=1, and not with acks=all', async () => {
  const stops: string[] = [];
  for (const { token, from } of TOUR) {
    const { settings, counts, partitions, harmed } = await play(token, from);
    const { leader, replicas } = partitions[0]!;
    const holders = replicas.filter(({ records }) => records!.some(({ value }) => value === 'order 2'));
    stops.push(
      `acks=${settings.acks} leader=${leader} acknowledged=${counts.acknowledged} paid=${counts.paid} ` +
        `order 2 on [${holders.map(({ node }) => node)}] ${JSON.stringify(harmed)}`,
    );
  }
  expect(stops).toEqual([
    'acks=1 leader=1 acknowledged=0 paid=0 order 2 on [] {}',
    'acks=1 leader=1 acknowledged=1 paid=1 order 2 on [] {}',
    'acks=1 leader=1 acknowledged=1 paid=1 order 2 on [] {}',
    'acks=1 leader=1 acknowledged=2 paid=1 order 2 on [1] {}',
    'acks=1 leader=2 acknowledged=2 paid=1 order 2 on [1] {"order 2":["lost"]}',
    'acks=1 leader=2 acknowledged=2 paid=1 order 2 on [] {"order 2":["lost"]}',
    'acks=all leader=1 acknowledged=1 paid=1 order 2 on [1] {}',
    'acks=all leader=2 acknowledged=2 paid=1 order 2 on [1,2,3] {}',
    'acks=all leader=2 acknowledged=2 paid=2 order 2 on [1,2,3] {}',
  ]);
});

test('both halves of the guided tour differ only in acks, and each highlighted button matches the command that its step runs', () => {
  const [lost, kept] = [parsePlan(TOUR[5]!.token), parsePlan(TOUR.at(-1)!.token)];
  expect(kept).toEqual({ ...lost, settings: { ...lost.settings, acks: 'all' } });
  for (const { from, token, cue } of TOUR.filter((stop) => stop.cue !== undefined)) {
    const added = parsePlan(token).commands.slice(parsePlan(from).commands.length);
    expect(added.map(({ command }) => command)).toEqual([cue]);
  }
});

test('the front page demo processes every order despite its faults, and its still frame shows an under-replicated partition', async () => {
  const { counts, harmed, wait } = await play(FRONT_DEMO.token, FRONT_DEMO.from);
  expect({ harmed, wait, paid: counts.paid }).toEqual({ harmed: {}, wait: null, paid: counts.sent });
  const { metrics } = await play(FRONT_DEMO.still, FRONT_DEMO.still);
  expect(metrics).toMatchObject({ UnderReplicatedPartitions: 1, IsrShrinksPerSec: 0.5 });
});
