/**
 * Puts the learner's application into the exam of a practice task.
 *
 * Invariant: no edit of the learner's file changes what is sent, which faults occur, or what counts as a success.
 */
import type { LabDefinition, LabOutcome, LabVariant } from '../../kit/user-lab/define-lab.ts';
import type { Topic } from '../../kit/user-lab/file/application.ts';
import { type Application, definitionOf, type Setup, setupOf } from '../../kit/user-lab/file/definition.ts';
import { LabFileError } from '../../kit/user-lab/file/lab-error.ts';
import { type Instance, type Program, shown } from '../../kit/user-lab/file/program.ts';
import { checksIn, sidesOf } from '../../kit/user-lab/file/variants.ts';
import { EXAM_FIELDS } from './exam.ts';

/** What a lab file may export for its task. */
interface Exports {
  readonly practice?: LabVariant;
  readonly practiceGoal?: (outcome: LabOutcome) => boolean | string;
}

type Definition = ReturnType<typeof definitionOf>;

/**
 * @param task The original lab file.
 * @param attempt The learner's file. Its variant `fix` is graded.
 * @returns A lab for `judgeLab`, with the one side `fix`. It runs only `inThisThread`.
 * @throws LabFileError
 */
export function gradingSetup(task: Program, attempt: Program): Setup {
  const { values, applications } = setupOf(task, {}, undefined, (_, instance) =>
    withPractice(withFix(task, instance), instance!),
  );
  const exam = applications.fix!;
  const own = setupOf(attempt, values as never, undefined, (_, instance) => {
    // The learner's versions of these need not even be valid.
    const unused = Object.fromEntries([...EXAM_FIELDS, 'expect'].map((name) => [name, undefined]));
    const definition = withFix(attempt, instance);
    return withFields({ ...definition, ...unused, records: [{}], checks: definition.checks }, { expect: 'pass' });
  });
  const learner = own.applications.fix!;
  const refuse = (problem: string): never => {
    throw new LabFileError(`${shown(attempt.path)}: ${problem}`);
  };
  for (const { name, output } of exam.topics)
    if (output && !learner.topics.some((topic) => topic.name === name)) refuse(`the task needs the topic ${name}`);
  const topics = learner.topics.map((topic) => markedLike(exam, topic));
  // Without a producer, mqlab writes to the first topic, and so would do the learner's work.
  if (!learner.hasProducer && (topics[0]!.output || topics[0]!.deadLetters))
    refuse(`the task needs a program that writes to ${topics[0]!.name}`);
  for (const { source } of exam.records)
    if (source !== undefined && !learner.roles.some(({ program, hasSource }) => hasSource && program === source))
      refuse(`the task needs a program ${source} that has a source`);
  const isSpared = (name: string): boolean =>
    exam.roles.some(({ program }) => program === name) && !exam.faultsAt!.includes(name);
  const fix: Application = {
    ...learner,
    ...(Object.fromEntries(EXAM_FIELDS.map((name) => [name, exam[name]])) as Partial<Application>),
    hasFaultMs: exam.hasFaultMs,
    faultsAt: exam.faultsAt && learner.roles.map(({ program }) => program).filter((name) => !isSpared(name)),
    // The last stands for `problemOfWork`.
    checks: [...exam.checks, 'no-stall', () => true],
    topics,
    fixes: undefined,
    targets: ['sim'],
    clients: ['mqlab'],
  };
  return {
    ...own,
    sides: ['fix'],
    applications: { fix },
    exam: {
      program: task,
      checksOf: (instance, isCalm) => [
        ...checksIn(withPractice(instance.load() as Definition, instance), 'fix'),
        'no-stall',
        (outcome) => {
          const { practiceGoal } = instance.exports() as Exports;
          return problemOfWork(exam, isCalm, outcome) ?? (isCalm && practiceGoal ? practiceGoal(outcome) : true);
        },
      ],
    },
  };
}

function withFix(program: Program, instance?: Instance): Definition {
  const definition = definitionOf(program, instance);
  if (sidesOf(definition).includes('fix')) return definition;
  throw new LabFileError(`${shown(program.path)}: a practice task grades the variant "fix", and this file has none`);
}

function withFields(definition: Definition, fields: LabVariant): Definition {
  const { variants } = definition as LabDefinition;
  return { ...definition, variants: { ...variants, fix: { ...variants?.fix, ...fields } } };
}

function withPractice(definition: Definition, instance: Instance): Definition {
  const { practice = {} } = instance.exports() as Exports;
  const fields = Object.entries(practice).filter(([name]) => EXAM_FIELDS.includes(name as never));
  return withFields(definition, Object.fromEntries(fields));
}

/** Only the task says where the way of a record ends. */
function markedLike({ topics }: Application, topic: Topic): Topic {
  const { deadLetters = false, output = false } = topics.find(({ name }) => name === topic.name) ?? {};
  return { ...topic, deadLetters, output, isUnmarked: false };
}

/** The usual checks hold for a program that refuses its records, or dead-letters them all. */
function problemOfWork(exam: Application, isCalm: boolean, outcome: LabOutcome): string | undefined {
  const accepted = outcome.accepted.map(({ id }) => id);
  const mayRefuse = (id: string): boolean =>
    exam.hasProducer &&
    !exam.checks.includes('no-stall') &&
    (!isCalm || (accepted.length > 0 && exam.records.some((each) => each.id === id && each.once)));
  const open = outcome.records.find(({ id }) => !accepted.includes(id) && !mayRefuse(id));
  if (open !== undefined) return `The producer never accepts ${open.id}.`;
  if (!isCalm) return undefined;
  const topicsOf = (mark: 'output' | 'deadLetters'): string[] =>
    exam.topics.flatMap((topic) => (topic[mark] ? topic.name : []));
  const idsIn = (topics: readonly string[]): string[] =>
    topics.flatMap((name) => outcome.topics[name] ?? []).map(({ id }) => id);
  const [outputs, dead] = [topicsOf('output'), idsIn(topicsOf('deadLetters'))];
  // Without a consumer, every topic is an output by default.
  const isProcessor = outputs.length > 0 && exam.roles.some(({ topic }) => topic !== undefined);
  if (isProcessor && idsIn(outputs).length === 0) return `No record reaches ${outputs.join(' or ')}.`;
  return accepted.every((id) => dead.includes(id)) ? 'Every record becomes a dead letter.' : undefined;
}
