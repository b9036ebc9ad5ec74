// What the tests submit for each exercise, and the grade that each submission must get.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { EXERCISES, type Exercise, isOnRabbitmq, LANGUAGES, type Language } from '../catalog.ts';
import { PROJECTS, sourcesOf } from '../projects.ts';
import { BREACHES } from '../sale/audit.ts';
import { RABBITMQ_VARIANTS } from './rabbitmq-variants.ts';
import { SALE_VARIANTS } from './sale-variants.ts';
import { VARIANTS } from './variants.ts';

export interface Attempt {
  /** `EXERCISE LANGUAGE WHAT`. */
  readonly title: string;
  readonly exercise: Exercise;
  readonly language: Language;
  /** The text of the service. */
  readonly source: string;
  /** `pass`, `no effect`, or the kinds of failure that are right. */
  readonly expected: readonly string[];
  readonly isInCi: boolean;
  /** Its grade depends on a restart of RabbitMQ, which a shared server does not allow. */
  readonly needsRestart: boolean;
}

const BUGS: Readonly<Record<string, readonly string[]>> = {
  'early-commit': ['lost'],
  'double-charge': ['duplicated'],
  'thread-pool': ['reordered'],
  backlog: ['slow'],
  'dual-write': ['lost'],
  'poison-message': ['stuck'],
  // Which of the two symptoms shows first depends on the client.
  'rebalance-loop': ['stuck', 'duplicated'],
  // With several jobs, any of its bugs can show first.
  'flash-sale': ['oversold', 'ordered-twice', 'unwanted-order', 'stranded', 'wrong-stock', 'no-order'],
  copier: ['duplicated'],
  'rabbitmq-consumer': ['lost'],
  'rabbitmq-publisher': ['lost'],
};
const FAILURES = [
  'lost',
  'duplicated',
  'reordered',
  'stuck',
  'slow',
  'dead-letters',
  'timeout',
  'late',
  'no-commit',
  ...BREACHES,
];
/** Whole services, as `EXERCISE/correct-WHAT.EXT` or `EXERCISE/wrong-WHAT.EXT`. */
const SUBMITTED = readdirSync(join(import.meta.dirname, 'submitted'), { recursive: true, encoding: 'utf8' }).sort();
/** CI has time for every exercise in Node.js, for one in Python, and for one starter in Java. */
const IN_CI: Readonly<Partial<Record<Language, string>>> = { java: 'thread-pool', python: 'double-charge' };

/** These need no JVM, and each stands for a class of wrong grade. */
const SUBMITTED_IN_CI = [
  'wrong-three-tries',
  'wrong-leaves-batch-on-rebalance',
  'wrong-batches-of-50',
  'correct-sqlite-inbox',
  'wrong-offset-key-parallel-calls',
  'wrong-shared-returned-flag',
  'correct-alternate-exchange',
];
/** One for each kind of effect. */
const IDLE_IN_CI = ['double-charge', 'copier'];

function attemptsOf(exercise: Exercise, language: Language): Attempt[] {
  const { service } = PROJECTS[language];
  const sourceOf = (side: 'starter' | 'solution'): string => sourcesOf(exercise, language, side).get(service)!;
  const isInCi = language === 'node' || IN_CI[language] === exercise.name;
  const attempt = (what: string, source: string, expected: readonly string[], isExtra = false): Attempt => {
    const title = `${exercise.name} ${language} ${what}`;
    const needsRestart =
      expected.includes('pass') && exercise.checks.some(({ faults }) => faults.includes('broker-restart'));
    return { title, exercise, language, source, expected, isInCi: isInCi && !isExtra, needsRestart };
  };
  const variants = [...VARIANTS, ...RABBITMQ_VARIANTS, ...SALE_VARIANTS].filter(
    (each) => each.exercise === exercise.name && (each.language ?? 'node') === language,
  );
  return [
    attempt('starter', sourceOf('starter'), BUGS[exercise.name]!),
    attempt('solution', sourceOf('solution'), ['pass'], language === 'java'),
    ...(isOnRabbitmq(exercise)
      ? []
      : [
          attempt(
            'does nothing',
            readFileSync(join(import.meta.dirname, 'idle', basename(service)), 'utf8'),
            ['no effect'],
            language !== 'node' || !IDLE_IN_CI.includes(exercise.name),
          ),
        ]),
    ...variants.map(({ what, from, edits, expected, isExtra, needsRestart }) => ({
      ...attempt(what, edits.reduce(edited, sourceOf(from)), [expected].flat(), isExtra),
      ...(needsRestart && { needsRestart }),
    })),
    ...SUBMITTED.filter((path) => dirname(path) === exercise.name && extname(path) === extname(service)).map((path) => {
      const what = basename(path, extname(path));
      const source = readFileSync(join(import.meta.dirname, 'submitted', path), 'utf8');
      const expected = what.startsWith('correct-') ? ['pass'] : FAILURES;
      return { ...attempt(what, source, expected), isInCi: SUBMITTED_IN_CI.includes(what) };
    }),
  ];
}

function edited(source: string, [before, after]: readonly [string | RegExp, string]): string {
  const result = source.replace(before, after);
  if (result === source) throw new Error(`${before} does not occur in:\n${source}`);
  return result;
}

export const ATTEMPTS: readonly Attempt[] = EXERCISES.flatMap((exercise) =>
  LANGUAGES.flatMap((language) => attemptsOf(exercise, language)),
);
