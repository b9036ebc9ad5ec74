/**
 * Run data: what a lab run or a benchmark run hands over to the reports, as plain JSON (versioned by `schema`).
 * Reports are a pure function of it: everything a reader sees and that a run decided stands here, and every figure is
 * named once in `figures` and quoted by that name from the text. Each part is declared once, as a shape: its type is what the shape lets through.
 *
 * Invariants, checked by `load-run-data.ts`:
 *   - every verdict names a claim of `claims`; the rows of one claim agree on `claimVerdict`;
 *   - every witness, price row and chart names only figures, claims and processes that are there;
 *   - numbers are finite (an absent value is null or left out, never NaN).
 *
 * This file leaves the reading and writing of files to `load-run-data.ts`, and claim texts to whoever runs the lab.
 */
import { chartSpec, figureLabel, timelineEvent, tone } from './chart-spec.ts';
import {
  aCount,
  aNumber,
  anInstant,
  aString,
  aWord,
  chosenBy,
  isSet,
  listOf,
  mapOf,
  matching,
  nullable,
  objectOf,
  oneOf,
  type TypeOf,
} from './shape.ts';

export const labRunSchema = 'mqlab.lab-run/1';
export const benchRunSchema = 'mqlab.bench-run/1';

/** Names that a template can quote. */
const aName = matching(/^[A-Za-z][\w.-]*$/, 'a name of letters, digits, dots, dashes, beginning with a letter');
const aFileName = matching(/^[a-z][a-z0-9-]*$/, 'lower case letters, digits and dashes');
const aClaimId = matching(/^C\d{2,3}$/, 'a claim id (C01)');
const texts = mapOf(aString);

/** Where a run happened. */
export type Machine = TypeOf<typeof machine>;
const machine = objectOf({
  cpu: aWord,
  cores: aCount,
  memoryBytes: aCount,
  /** Operating system and its release: `Linux 6.12.9`. */
  kernel: aWord,
  node: aWord,
});

/**
 * A figure. Units that the renderer scales and formats itself: `ms`, `s`, `us`, `ns`, `bytes`, `bytes/s`, `records/s`,
 * `%` (value 0–100), `ratio` (printed as `1.8×`), `count` (no unit printed). Any other unit is printed as it stands.
 */
export type Figure = TypeOf<typeof figure>;
const figure = objectOf(
  { value: aNumber, unit: aString, label: figureLabel },
  {
    /** How many measurements stand behind `value` (their median unless `source` says otherwise). */
    samples: aCount,
    min: aNumber,
    max: aNumber,
    /** For derived: the formula in words; for borrowed and given: from where. */
    source: aWord,
  },
);

export type ClaimKind = TypeOf<typeof claimKind>;
const claimKind = oneOf('M', 'B', 'F');

/** A claim's words, brought along so that a report needs no list of its own. */
export type ClaimText = TypeOf<typeof claimText>;
const claimText = objectOf({
  id: aClaimId,
  /** May hold more than one: `MB`. */
  kinds: listOf(claimKind, { min: 1 }),
  /** Heading under which the index lists it: `4 Producer`. */
  group: aWord,
  text: aWord,
});

/** What a run found. `measured` means that a measurement gave the expected result. */
export type RunVerdict = TypeOf<typeof runVerdict>;
const runVerdict = oneOf('holds', 'violated', 'legal anomaly', 'inconclusive', 'measured');

/** What becomes of the claim. */
export type ClaimVerdict = TypeOf<typeof claimVerdict>;
const claimVerdict = oneOf('confirmed', 'refuted', 'outdated', 'conditional', 'not measurable here', 'inconclusive');

const variant = oneOf('before', 'after');

/** A "sometimes" goal: how many of the runs reached it. A fault that never fired while it could harm proves nothing. */
export type ExercisedGoal = TypeOf<typeof exercisedGoal>;
const exercisedGoal = objectOf({ goal: aWord, reached: aCount, of: aCount });

/** How a claim was judged from measurements instead of a search. */
export type Measurement = TypeOf<typeof measurement>;
const measurement = objectOf({
  outcome: oneOf('as expected', 'differs', 'inconclusive', 'skipped'),
  /** The verdicts that the lab accepts. There are several if the result depends on the hardware. */
  expected: listOf(claimVerdict),
  found: claimVerdict,
  /** `recorded`: at least one value comes from an earlier run. `derived`: computed from the claim's own numbers. */
  basis: oneOf('measured', 'recorded', 'derived'),
  /** The values behind the verdict, or the reason for skipping. */
  detail: aWord,
});

export type VerdictRow = TypeOf<typeof verdictRow>;
const verdictRow = objectOf(
  {
    lab: aFileName,
    claim: aClaimId,
    /** `sim`, `local`, `external`. */
    target: aWord,
    /** Client with version: `kafkajs 2.2.4`. */
    client: aWord,
    variant,
    /** What the lab says must come out. */
    expected: runVerdict,
    verdict: runVerdict,
    claimVerdict,
    /** Where the verdict is true, in one sentence: versions, settings, faults. */
    scope: aWord,
    runs: aCount,
    /** As text: seeds may exceed what a JSON number holds. */
    seed: aWord,
    /** The one command that replays it. */
    replay: aWord,
    historyHash: aString,
    /** Version of the broker under test: `mqlab 0.1.0`, `Apache Kafka 4.1.0`. */
    version: aWord,
    exercised: listOf(exercisedGoal),
  },
  {
    /** Names of what the checkers found: `LOST-WRITE`, `KEY-ORDER`. */
    findings: listOf(aWord),
    /** What was tried, where a claim has several variants of one kind. */
    scenario: aWord,
    measurement,
  },
);

/**
 * One step of a story, as the recorded history has it: what was done, to which records, and what came of it. The words are made when the page is, in each
 * language (`story/`).
 */
export type StoryStep = TypeOf<typeof storyStep>;
const storyStep = objectOf(
  {
    /** `p1`, `c2`, `c2/w3`, `kit`. */
    actor: aWord,
    /** `send`, `poll`, `effect`, `store`, `commit`, `fault`…: the operation's type; `stored` for the answer to a send that others came between. */
    kind: aWord,
    outcome: oneOf('ok', 'fail', 'info'),
    timeMs: aNumber,
    /** The operation in a few words: `SET id:v0 seen NX`. */
    label: aString,
  },
  {
    /** What a store answered: `found`, `none`, `written`, `refused`. */
    answer: aString,
    /** Values of the records that it is about. */
    records: listOf(aString),
    key: aString,
    topic: aString,
    partition: aNumber,
    offset: aNumber,
    /** Of a fault: whom it hit. */
    target: aString,
    /** Of a fault: what part that one played. */
    role: aString,
    /** Without this step nothing would have happened. One in a story of something that broke, none where it held. */
    decisive: isSet,
  },
);

export type PlanOperation = TypeOf<typeof planOperation>;
const planOperation = objectOf({ kind: oneOf('operation', 'fault'), text: aWord });

/** A shrunk, replayable counterexample. */
export type Witness = TypeOf<typeof witness>;
const witness = objectOf(
  {
    title: aWord,
    claim: aClaimId,
    variant,
    target: aWord,
    client: aWord,
    seed: aWord,
    replay: aWord,
    /** The shrunk plan, an operation or a fault a line. */
    plan: listOf(planOperation),
    story: listOf(aWord, { min: 1, max: 5 }),
    /** Lanes from left to right. */
    processes: listOf(aWord, { min: 1 }),
    events: listOf(timelineEvent, { min: 1 }),
    finding: objectOf({ checker: aWord, detail: aString }),
  },
  {
    /** Size before shrinking, if it was shrunk. */
    shrunkFrom: aCount,
    /** The same as steps: what a player shows. */
    steps: listOf(storyStep, { min: 1 }),
  },
);

/** The plan of a counterexample, run again with the cure: nothing broke. */
export type Cure = TypeOf<typeof cure>;
const cure = objectOf(
  {
    title: aWord,
    /** The witness whose plan it is. */
    of: aName,
    replay: aWord,
    steps: listOf(storyStep),
  },
  {
    /** What broke there: the checker's name. */
    prevented: aWord,
  },
);

export type TableCell = TypeOf<typeof tableCell>;
const tableCell = chosenBy((value) => {
  if (value === null || typeof value === 'string') return nullable(aString);
  if (typeof value === 'number') return aNumber;
  const isFigure = typeof value === 'object' && Object.hasOwn(value as object, 'figure');
  return isFigure ? figureCell : tonedCell;
});
const tonedCell = objectOf({ text: aString, tone });
const figureCell = objectOf({
  /** Quotes a figure by name; printed with its unit and, when it has one, its spread. */
  figure: aName,
});

export type TableColumn = TypeOf<typeof tableColumn>;
const tableColumn = objectOf({ name: aWord }, { unit: aString, align: oneOf('left', 'right') });

export type Table = TypeOf<typeof table>;
const table = objectOf(
  { title: aWord, columns: listOf(tableColumn, { min: 1 }), rows: listOf(listOf(tableCell)) },
  { note: aString },
);

/** One line of "its price": both sides are names of figures. */
export type PriceRow = TypeOf<typeof priceRow>;
const priceRow = objectOf({ metric: aWord, before: aName, after: aName });

/** A client as it was used: shown with the settings that matter, its own defaults included. */
export type ClientSettings = TypeOf<typeof clientSettings>;
const clientSettings = objectOf({ name: aWord, version: aWord, settings: texts });

/** The piece of code that decides it: quoted as `{{code:NAME}}`. */
export type CodeExcerpt = TypeOf<typeof codeExcerpt>;
const codeExcerpt = objectOf({ path: aWord, language: aString, text: aString });

export type HistoryOperation = TypeOf<typeof historyOperation>;
const historyOperation = objectOf({
  process: aWord,
  type: oneOf('invoke', 'ok', 'fail', 'info'),
  timeMs: aNumber,
  /** `send`, `poll`, `commit`, `effect`… */
  operation: aWord,
  value: aString,
});

export type HistoryExcerpt = TypeOf<typeof historyExcerpt>;
const historyExcerpt = objectOf({
  /** Which run, which part. */
  note: aString,
  total: aCount,
  operations: listOf(historyOperation),
});

const runBase = {
  machine,
  /** `mqlab`, and every client and peer system, by name. */
  versions: texts,
  /** ISO 8601, UTC. */
  startedAt: anInstant,
  /** Profile, targets, sizes: whatever must be the same for the same result. */
  settings: texts,
  figures: mapOf(figure, aName),
  charts: mapOf(chartSpec, aName),
  /** One called `summary` stands first in the page of a benchmark. */
  tables: mapOf(table, aName),
  /** What this run cannot show, a sentence each. */
  limits: listOf(aWord),
};

export type LabRunData = TypeOf<typeof labRunShape>;
export const labRunShape = objectOf(
  {
    ...runBase,
    schema: oneOf(labRunSchema),
    /** File name of the report: lower case, digits and dashes (`duplicate-write`). */
    lab: aFileName,
    title: aWord,
    /** The interview question. */
    question: aWord,
    claims: listOf(claimText),
    verdicts: listOf(verdictRow),
    witnesses: mapOf(witness, aName),
    /** The lab's words: its Markdown template by language (`en`), so that the data file alone makes the report. */
    text: texts,
  },
  {
    durationMs: aNumber,
    /** Scenarios of the lab without a witness in this run: another target, another client, or nothing was broken. A text may name them all the same. */
    witnessesAbsent: listOf(aName),
    /** Measurements and charts that this run skipped, each with the reason. A text may still name them. */
    notMeasured: mapOf(aWord, aName),
    /** By the scenario that cures. */
    cures: mapOf(cure, aName),
    price: listOf(priceRow),
    clients: listOf(clientSettings),
    code: mapOf(codeExcerpt, aName),
    history: historyExcerpt,
  },
);

/** One benchmark result: a metric of a workload (or of a micro-benchmark) on a system. */
export type BenchResult = TypeOf<typeof benchResult>;
const benchResult = objectOf(
  {
    /** Heading under which results stand together: `record batch`, `log`, a workload's family. */
    group: aWord,
    workload: aWord,
    metric: aWord,
    /** As for figures. */
    unit: aString,
    betterIs: oneOf('higher', 'lower'),
    system: aWord,
    version: aWord,
    median: aNumber,
    min: aNumber,
    max: aNumber,
    samples: aCount,
  },
  {
    /** Interleaved pairs with Kafka, in a comparison. */
    pairs: aCount,
    ratioToKafka: aNumber,
  },
);

export type BenchRunData = TypeOf<typeof benchRunShape>;
export const benchRunShape = objectOf(
  {
    ...runBase,
    schema: oneOf(benchRunSchema),
    kind: oneOf('micro', 'compare', 'load'),
    /** File name of the page: `micro`, `compare`. */
    bench: aFileName,
    title: aWord,
    /** What was asked and how it was measured: Markdown without typed results. */
    about: aString,
    /** The one command that runs it again. */
    replay: aWord,
    results: listOf(benchResult),
  },
  { durationMs: aNumber },
);

export type RunData = LabRunData | BenchRunData;
