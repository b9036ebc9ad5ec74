/**
 * The fixed plans of each stage: at least one for each requirement of its text. The first tells the stage's story.
 *
 * A crash is tied to a kind of command, not to a time, so it finds the same window in any design.
 */

import { epochs, replication } from './cluster-scripts.ts';
import type { Crash, Script, Step } from './plan.ts';
import {
  commit,
  crash,
  FIVE_UNCONFIRMED,
  fill,
  GROUPS,
  JOIN,
  KILL,
  measure,
  ONE,
  POWER,
  produce,
  produceInto,
  READ,
  RETRY,
  ROUTE,
  script,
  sized,
  TEXTS,
  tiny,
  torn,
  UNCONFIRMED,
} from './steps.ts';

/** Crashes at the first commands of a roll or a deletion, and continues before the segments involved have expired. */
const acrossRolls = (at: 'create' | 'discard', powers: readonly Crash['power'][]): Step[] =>
  powers.flatMap((power, later) => [fill(8, 1, { at, later, power }), READ, produce({ batches: 3 }), READ]);

const produceAndFetch = [
  script(ONE, READ, produce({ batches: 3, records: 4 }), READ, TEXTS),
  script(READ, fill(4, 60)),
];

const kills = [script(ONE, KILL, READ, produce({ batches: 2, records: 3 }), TEXTS, crash({}, { at: 'discard' }))];

const powerFailures = [
  script(
    ONE,
    POWER,
    READ,
    TEXTS,
    produceInto({ power: 'lost', at: 'reply' }),
    READ,
    produceInto({ at: 'fsync' }),
    READ,
    POWER,
  ),
  script(
    [torn('cut'), torn('flip-record'), torn('cut', 100), torn('cut', 0), torn('zeros', 0), torn('noise', 0)]
      .concat(torn('hole', 20), torn('flip-header', 0), torn('noise', 70))
      .flatMap((each) => [produceInto(each), READ, ONE]),
    [produceInto(torn('zeros'), { power: 'cut', at: 'discard' }), READ, ONE, POWER],
  ),
];

const groupCommit = [
  script(
    [measure('fsyncs'), ONE, POWER, READ, produce({ peek: true, crashes: [torn('lost')] }), READ],
    [produce({ batches: 5, peek: true, crashes: [{ power: 'lost', at: 'reply', later: 2 }] }), READ],
    [produce({ batches: 5, crashes: [torn('flip-record', 0)] }), READ, ONE, POWER],
  ),
];

const segments = [
  sized(measure('storage')),
  tiny(
    [
      produce({ batches: 5, records: 2 }),
      POWER,
      READ,
      ...TEXTS.flatMap((each, at) => (at % 5 === 4 ? [each, READ] : each)),
      READ,
    ],
    acrossRolls('create', ['flip-header', 'lost', 'zeros']),
    acrossRolls('discard', ['lost']),
    [{ do: 'fill', rounds: 10, records: 2, peek: true }, KILL],
  ),
  // For segments of a fixed size.
  sized(
    ONE,
    fill(20, 47, { at: 'create', power: 'cut' }),
    fill(30, 53, { at: 'discard', power: 'lost' }),
    READ,
    { do: 'fill', rounds: 4, records: 51, peek: true },
    POWER,
  ),
];

const idempotence = [
  script(
    [UNCONFIRMED, RETRY, produce({ batches: 2, text: 'identical' }), produce({ producer: 2, records: 2 })],
    [1, 3].flatMap((producer) => [produce({ producer, batches: 3, records: 2, trouble: 'lost-request' }), RETRY]),
    [FIVE_UNCONFIRMED, POWER, RETRY, READ],
    [
      produce({ trouble: 'sent-twice' }),
      produce({ trouble: 'sent-twice', crashes: [{ power: 'lost', at: 'reply' }] }),
      READ,
    ],
    [torn('cut', 60), torn('flip-header', 100)].flatMap((each) => [produceInto(each), RETRY, READ]),
    [produceInto({ at: 'fsync' }), RETRY, POWER],
  ),
  tiny(FIVE_UNCONFIRMED, fill(6, 1), POWER, fill(6, 1), KILL, RETRY),
  sized(FIVE_UNCONFIRMED, measure('storage'), RETRY, measure('fsyncs')),
];

const partitionsAndGroups = [
  tiny(
    [
      produce({ partitions: [0, 1] }),
      READ,
      ROUTE,
      produce({ partitions: [10, 1], batches: 2, trouble: 'lost-response' }),
    ],
    [POWER, ROUTE, READ, produce({ partitions: [1], batches: 5, records: 5 }), fill(4, 1), RETRY, KILL],
  ),
  script(
    [JOIN, commit(5), JOIN, READ, commit(9), commit(12, { generation: 'old' }), commit(13, { generation: 'unknown' })],
    [commit(7, { partition: 10 }), ...GROUPS.map((group, at) => commit(at + 40, { group })), READ],
    [commit(0), POWER, READ, JOIN, POWER, commit(3, { generation: 'old' }), commit(14), JOIN],
    [commit(20, { peek: true, crashes: [{ power: 'lost', at: 'reply' }] }), READ],
    [commit(30, { crashes: [{ at: 'fsync' }] }), READ, POWER],
  ),
  script(
    // Only a real file can still have the offsets of the previous plan.
    [JOIN, READ],
    [
      commit(10),
      commit(200, { crashes: [torn('flip-header', 100)] }),
      READ,
      commit(300, { crashes: [torn('cut', 90)] }),
    ],
    [READ, commit(400), { do: 'join', crashes: [{ power: 'lost', at: 'reply' }] }, READ, JOIN],
    [commit(500, { rounds: 300, crashes: [{ power: 'cut', at: 'discard' }] }), READ, JOIN],
  ),
];

export const SCRIPTS: readonly (readonly Script[])[] = [
  produceAndFetch,
  kills,
  powerFailures,
  groupCommit,
  segments,
  idempotence,
  partitionsAndGroups,
  replication,
  epochs,
];
