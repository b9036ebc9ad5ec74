/**
 * A story that is run for a reader: the plan of a replay token, with the scenario or the fault's moment that the reader chose, told in the reader's language, with a scene for each step.
 *
 * Invariant: unchanged, it is the run that the token was made from, byte for byte. What came of it is what the lab's checkers say.
 */
import type { StoryScene } from '@mqlab/reports/cluster-view/scene.ts';
import type { Language } from '@mqlab/reports/language/languages.ts';
import { type Cast, type ToldStep, type ToldStory, tellStory } from '@mqlab/reports/story/tell.ts';
import type { Finding } from '../../kit/checkers/finding.ts';
import { parseReplayToken, type Replay, tokenOfRun } from '../../kit/engine/replay-token.ts';
import { certainFinding, type PlanRun, runPlan } from '../../kit/engine/run-plan.ts';
import type { Lab } from '../../kit/lab.ts';
import { nameInput, sharedInput } from '../../kit/records-file/input.ts';
import { scenarioOf } from '../../kit/registry.ts';
import { placedStepsOf } from '../../kit/story/steps.ts';
import { openSimTarget, SimTarget } from '../../kit/targets/sim-target.ts';
import { ClusterTimeline } from './cluster-timeline.ts';
import { momentOf, movedTo } from './moments.ts';
import { SceneMaker } from './scene.ts';

export interface StoryWish {
  readonly token: string;
  readonly language: Language;
  readonly cast: Cast;
  /** Records that the story is about when nothing breaks, and what the cure prevents. */
  readonly records: readonly string[];
  readonly prevented: string;
  /** Default: the token's. */
  readonly scenario?: string;
  /** The step or the millisecond at which the plan's last fault strikes; default: the plan's. */
  readonly moment?: number;
}

export type PlayedStep = ToldStep & { readonly scene: StoryScene };
export type PlayedStory = Omit<ToldStory, 'steps'> & {
  readonly steps: readonly PlayedStep[];
  /** When all is over, and what broke is whole again. */
  readonly end: StoryScene;
  /** Replays just this. */
  readonly token: string;
  readonly command: string;
  readonly historyHash: string;
};

type LoadLab = (name: string) => Promise<Lab>;

/** Taken once: there are many records. */
let inputName: string | undefined;

/** The run of a token, as it is or with a wish for another scenario or moment. */
async function rerun(
  { token, scenario: wanted, moment }: Pick<StoryWish, 'token' | 'scenario' | 'moment'>,
  loadLab: LoadLab,
  onTarget: (target: SimTarget) => void = () => {},
): Promise<{ readonly run: PlanRun; readonly replay: Replay }> {
  const given = parseReplayToken(token);
  const input = await sharedInput();
  inputName ??= nameInput(input);
  if (inputName !== given.input) throw new Error('the token was made with other input records');
  const scenario = scenarioOf(await loadLab(given.lab), wanted ?? given.scenario);
  const plan = moment === undefined ? given.plan : movedTo(given.plan, moment);
  const run = await runPlan(scenario, plan, {
    target: 'sim',
    client: 'mqlab',
    seed: given.seed,
    input,
    options: {},
    open: async (_kind, settings) => {
      const target = await openSimTarget(settings);
      if (target instanceof SimTarget) onTarget(target);
      return target;
    },
  });
  const { id, variant } = scenario;
  return { run, replay: { ...given, scenario: id, variant, target: 'sim', client: 'mqlab', plan } };
}

export async function replay(token: string, loadLab: LoadLab): Promise<PlanRun> {
  return (await rerun({ token }, loadLab)).run;
}

/** The records of the story never came to anything: the fault struck before they were sent. */
export class NothingTold extends Error {
  constructor() {
    super('nothing happened to the records of this story');
    this.name = 'NothingTold';
  }
}

export async function playStory(wish: StoryWish, loadLab: LoadLab): Promise<PlayedStory> {
  let timeline: ClusterTimeline | null = null;
  const { run, replay } = await rerun(wish, loadLab, (target) => {
    timeline = new ClusterTimeline(target);
  });
  return toldWithScenes(run, tokenOfRun(replay, run.historyHash), timeline!, wish);
}

function toldWithScenes(
  { history, historyHash, outcome, results }: PlanRun,
  token: string,
  timeline: ClusterTimeline,
  { language, cast, records, prevented }: StoryWish,
): PlayedStory {
  const finding: Finding | null = outcome.violations.length === 0 ? null : certainFinding({ results });
  const placed = placedStepsOf(history, finding, records);
  const came = finding === null ? { prevented } : { finding: { checker: finding.name, detail: finding.story } };
  const told = tellStory({ steps: placed.map(({ step }) => step), replay: token, ...came }, language, cast);
  if (told === undefined) throw new NothingTold();
  const maker = new SceneMaker(history, Object.keys(told.people));
  const named = (value: string): string => shownAs(value, told.records);
  const isTold = (value: string): boolean => value in told.records;
  const logs = timeline.logsOf(new Set(Object.keys(told.records)));
  const sceneAt = (index: number, finding: Finding | null): StoryScene => {
    const { nodes, partitions } = timeline.at(history.operations[index]!.time);
    const shown = partitions.filter(({ topic, partition }) => logs.has(`${topic}-${partition}`));
    return renamed(maker.sceneAt(index, { nodes, partitions: shown }, finding), named, isTold);
  };
  const steps = told.steps.map((step): PlayedStep => ({ ...step, scene: sceneAt(placed[step.step]!.at, null) }));
  const end = sceneAt(history.operations.length - 1, finding);
  const command = `npx mqlab lab run ${parseReplayToken(token).lab} --replay ${token}`;
  return { ...told, steps, end, token, command, historyHash };
}

/** A record has the story's name wherever it is drawn, with a number at its end; one that the story does not speak of keeps the beginning of its own. */
function shownAs(value: string, names: Readonly<Record<string, string>>): string {
  const name = names[value];
  if (name === undefined) return Object.keys(names).length === 0 ? value.split(' ', 1)[0]! : `${value.slice(0, 2)}…`;
  return /\d$/.test(name) ? name : `${name} · ${Object.keys(names).indexOf(value) + 1}`;
}

function renamed(scene: StoryScene, named: (value: string) => string, isTold: (value: string) => boolean): StoryScene {
  const all = <Each extends { readonly value: string }>(records: readonly Each[]): Each[] =>
    records.map((record) => ({ ...record, value: named(record.value) }));
  return {
    ...scene,
    partitions: scene.partitions.map((partition) => ({
      ...partition,
      replicas: partition.replicas.map((replica) => ({ ...replica, records: all(replica.records ?? []) })),
    })),
    // Of others nobody follows what becomes of them.
    people: scene.people.map((person) => ({
      ...person,
      inHand: all(person.inHand.filter(({ value }) => isTold(value))),
    })),
    stores: scene.stores.map((store) => ({ ...store, rows: all(store.rows) })),
    harmed: Object.fromEntries(Object.entries(scene.harmed).map(([value, harms]) => [named(value), harms])),
  };
}

export interface PlayedMoment {
  readonly moment: number;
  /** What was told last before the fault struck; empty: nothing. */
  readonly after: string;
  readonly held: boolean;
}

/** Moments that are tried: the steps of a short story. */
const MOMENTS_MAX = 16;

/**
 * What would have come of it if the last fault had struck at another moment: one for each place in the story, null for a run
 * that says nothing new. Ends when the fault comes too late to strike.
 */
export async function* playMoments(wish: StoryWish, loadLab: LoadLab): AsyncGenerator<PlayedMoment | null> {
  const chosen = momentOf(parseReplayToken(wish.token).plan);
  if (chosen === null) return;
  let last: string | null = null;
  for (let moment = 0; moment < MOMENTS_MAX; moment++) {
    const story = await playStory({ ...wish, moment }, loadLab).catch((error: unknown) => {
      if (error instanceof NothingTold) return null;
      throw error;
    });
    const { steps, held } = story ?? { steps: [], held: true };
    const struck = steps.findLastIndex(({ isFault }) => isFault);
    if (struck < 0 && moment > chosen) return;
    const after = steps[struck - 1]?.text ?? '';
    yield struck < 0 || after === last ? null : { moment, after, held };
    if (struck >= 0) last = after;
  }
}
