/**
 * Runs the plan of a replay token, optionally with another scenario or fault time, and returns a narration with one
 * scene per step.
 *
 * Without changes, the history is byte-identical to the original run. The lab's checkers decide the outcome.
 */

import type { Language } from '@mqlab/reports/language/languages.ts';
import { type Cast, type NarratedStep, type Narration, narrateStory } from '@mqlab/reports/story/narrate.ts';
import type { Finding } from '../../kit/checkers/finding.ts';
import { parseReplayToken, type Replay, tokenOfRun } from '../../kit/engine/replay-token.ts';
import { certainFinding, type PlanRun, runPlan } from '../../kit/engine/run-plan.ts';
import type { Lab } from '../../kit/lab.ts';
import { nameInput, sharedInput } from '../../kit/records-file/input.ts';
import { scenarioOf } from '../../kit/registry.ts';
import { placedStepsOf } from '../../kit/story/steps.ts';
import { openSimTarget, SimTarget } from '../../kit/targets/sim-target.ts';
import type { StoryScene } from '../snapshot.ts';
import { ClusterTimeline } from './cluster-timeline.ts';
import { momentOf, movedTo } from './moments.ts';
import { SceneMaker } from './scene.ts';

export interface StoryRequest {
  readonly token: string;
  readonly language: Language;
  readonly cast: Cast;
  /** The records to follow if the run has no violation. `prevented` is the anomaly that the fix prevents. */
  readonly records: readonly string[];
  readonly prevented: string;
  /** Defaults to the token's scenario. */
  readonly scenario?: string;
  /** The step or millisecond of the plan's last fault. Defaults to the plan's value. */
  readonly moment?: number;
}

export type PlayedStep = NarratedStep & { readonly scene: StoryScene };
export type PlayedStory = Omit<Narration, 'steps'> & {
  readonly steps: readonly PlayedStep[];
  /** The scene after all faults have healed. */
  readonly end: StoryScene;
  /** Replays this run. */
  readonly token: string;
  readonly command: string;
  readonly historyHash: string;
};

type LoadLab = (name: string) => Promise<Lab>;

/** Cached, because hashing the input records is slow. */
let inputName: string | undefined;

/** Runs a token, optionally with another scenario or fault time. */
async function rerun(
  { token, scenario: wanted, moment }: Pick<StoryRequest, 'token' | 'scenario' | 'moment'>,
  loadLab: LoadLab,
  onTarget: (target: SimTarget) => void = () => {},
): Promise<{ readonly run: PlanRun; readonly replay: Replay }> {
  const given = parseReplayToken(token);
  const input = await sharedInput();
  inputName ??= nameInput(input);
  if (inputName !== given.input) throw new Error('The token was created with different input records');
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

/** The story has no steps, because the fault occurred before its records were sent. */
export class EmptyStoryError extends Error {
  constructor() {
    super('The run has no steps for the records of this story');
    this.name = 'EmptyStoryError';
  }
}

export async function playStory(wish: StoryRequest, loadLab: LoadLab): Promise<PlayedStory> {
  let timeline: ClusterTimeline | null = null;
  const { run, replay } = await rerun(wish, loadLab, (target) => {
    timeline = new ClusterTimeline(target);
  });
  return narrateWithScenes(run, tokenOfRun(replay, run.historyHash), timeline!, wish);
}

function narrateWithScenes(
  { history, historyHash, outcome, results }: PlanRun,
  token: string,
  timeline: ClusterTimeline,
  { language, cast, records, prevented }: StoryRequest,
): PlayedStory {
  const finding: Finding | null = outcome.violations.length === 0 ? null : certainFinding({ results });
  const placed = placedStepsOf(history, finding, records);
  const result = finding === null ? { prevented } : { finding: { checker: finding.name, detail: finding.story } };
  const narration = narrateStory({ steps: placed.map(({ step }) => step), replay: token, ...result }, language, cast);
  if (narration === undefined) throw new EmptyStoryError();
  const maker = new SceneMaker(history, Object.keys(narration.people));
  const named = (value: string): string => shownAs(value, narration.records);
  const isInStory = (value: string): boolean => value in narration.records;
  const logs = timeline.logsOf(new Set(Object.keys(narration.records)));
  const sceneAt = (index: number, finding: Finding | null): StoryScene => {
    const { nodes, partitions } = timeline.at(history.operations[index]!.time);
    const shown = partitions.filter(({ topic, partition }) => logs.has(`${topic}-${partition}`));
    return renamed(maker.sceneAt(index, { nodes, partitions: shown }, finding), named, isInStory);
  };
  const steps = narration.steps.map((step): PlayedStep => ({ ...step, scene: sceneAt(placed[step.step]!.at, null) }));
  const end = sceneAt(history.operations.length - 1, finding);
  const command = `npx mqlab lab run ${parseReplayToken(token).lab} --replay ${token}`;
  return { ...narration, steps, end, token, command, historyHash };
}

/**
 * The display name of a record. A record of the story gets its name with a trailing number. Other records are
 * abbreviated.
 */
function shownAs(value: string, names: Readonly<Record<string, string>>): string {
  const name = names[value];
  if (name === undefined) return Object.keys(names).length === 0 ? value.split(' ', 1)[0]! : `${value.slice(0, 2)}…`;
  return /\d$/.test(name) ? name : `${name} · ${Object.keys(names).indexOf(value) + 1}`;
}

function renamed(
  scene: StoryScene,
  named: (value: string) => string,
  isInStory: (value: string) => boolean,
): StoryScene {
  const all = <Each extends { readonly value: string }>(records: readonly Each[]): Each[] =>
    records.map((record) => ({ ...record, value: named(record.value) }));
  return {
    ...scene,
    partitions: scene.partitions.map((partition) => ({
      ...partition,
      replicas: partition.replicas.map((replica) => ({ ...replica, records: all(replica.records ?? []) })),
    })),
    // Only the records of the story are tracked.
    people: scene.people.map((person) => ({
      ...person,
      inHand: all(person.inHand.filter(({ value }) => isInStory(value))),
    })),
    stores: scene.stores.map((store) => ({ ...store, rows: all(store.rows) })),
    harmed: Object.fromEntries(Object.entries(scene.harmed).map(([value, harms]) => [named(value), harms])),
  };
}

export interface PlayedMoment {
  readonly moment: number;
  /** The sentence of the step before the fault. Empty if the fault comes first. */
  readonly after: string;
  readonly held: boolean;
}

/** The number of fault times to try, which covers a short story. */
const MOMENTS_MAX = 16;

/**
 * Moves the last fault through the story and yields the outcome at each point. Yields null for a run that adds nothing
 * new. Stops when the fault is too late to fire.
 */
export async function* playMoments(wish: StoryRequest, loadLab: LoadLab): AsyncGenerator<PlayedMoment | null> {
  const chosen = momentOf(parseReplayToken(wish.token).plan);
  if (chosen === null) return;
  let last: string | null = null;
  for (let moment = 0; moment < MOMENTS_MAX; moment++) {
    const story = await playStory({ ...wish, moment }, loadLab).catch((error: unknown) => {
      if (error instanceof EmptyStoryError) return null;
      throw error;
    });
    const { steps, held } = story ?? { steps: [], held: true };
    const faultIndex = steps.findLastIndex(({ isFault }) => isFault);
    if (faultIndex < 0 && moment > chosen) return;
    const after = steps[faultIndex - 1]?.text ?? '';
    yield faultIndex < 0 || after === last ? null : { moment, after, held };
    if (faultIndex >= 0) last = after;
  }
}

/** @deprecated Use `EmptyStoryError`. */
export const NothingTold = EmptyStoryError;
