/**
 * Words what the checker observed, in the learner's language and with the ticket's names.
 *
 * Invariant: no text names an option of `mqlab check`, which the learner cannot set.
 */

import { queueNamed } from '../../check/service/broker-terms.ts';
import type { CheckProgress } from '../../check/service/options.ts';
import type { CheckSetupError, ServiceResult } from '../../check/service/result.ts';
import { type Exercise, isOnRabbitmq } from './catalog.ts';
import { OBSERVATION_WORDS } from './observation-words.ts';
import { RABBITMQ_WORDS } from './rabbitmq-words.ts';
import type { Lang } from './text.ts';

/** A sentence about an option, in a rare reason that exists only as the checker's English text. */
const ABOUT_OPTION = /(?<=^|\. )(?:(?!\. )[^\n])*(?: --[a-z-]*| --\.)(?:(?!\. )[^\n])*(?:\. |$)/g;

/** The ticket's names, by those that the checker gives to the API and to the effects. */
export function storyNamesOf({ table, checks }: Exercise, lang: Lang): Record<string, string> {
  const words = OBSERVATION_WORDS[lang];
  const topics = checks.flatMap(({ effectsTopic }) => effectsTopic ?? []);
  const queues = checks.flatMap(({ effectsQueue }) => effectsQueue ?? []);
  return {
    downstream: words.api,
    REDIS_URL: 'Redis',
    http: words.apiCalls,
    ...(table !== undefined && { effects: words.table(table) }),
    ...Object.fromEntries(topics.map((topic) => [`topic ${topic}`, words.topic(topic)])),
    ...Object.fromEntries(queues.map((queue) => [queueNamed(queue), RABBITMQ_WORDS[lang].queue(queue)])),
  };
}

/** Why the service does not work without faults. The first line is prose, and the others are output. */
export function errorReasonOf({ message, symptom, output }: CheckSetupError, exercise: Exercise, lang: Lang): string {
  const words = OBSERVATION_WORDS[lang];
  const names = new Map(Object.entries(storyNamesOf(exercise, lang)));
  const problem =
    symptom === undefined
      ? withoutOptions(message.split('\n')[0]!)
      : ((isOnRabbitmq(exercise) ? RABBITMQ_WORDS[lang].symptom(symptom) : undefined) ??
        words.symptom(symptom, (name) => names.get(name) ?? name).trim());
  const details = message.split('\n').filter((line, at) => at > 0 && !line.includes('--jobs'));
  if (output === undefined) return [problem, ...details].join('\n');
  const shown = output.length === 0 ? [words.noOutput] : [words.lastOutput, ...output.map((line) => `  | ${line}`)];
  return [problem, ...shown].join('\n');
}

/** The reason, and then one line for each fault that could not be tried. */
export function inconclusiveReasonOf({ reason, reasonId, faults, runs, broker }: ServiceResult, lang: Lang): string {
  const words = OBSERVATION_WORDS[lang];
  const known = {
    coverage: words.coverage(faults.tried, faults.total),
    'time-limit': words.timeLimit,
    interrupt: reason!,
  };
  const obstacles = { ...words.obstacles, ...(broker !== undefined && RABBITMQ_WORDS[lang].obstacles) };
  const untried = runs.flatMap((each) => {
    if (each.reason === undefined) return [];
    const why = each.reasonId === undefined ? withoutOptions(each.reason) : obstacles[each.reasonId];
    return words.untried(words.fault(each.fault), why);
  });
  return [reasonId === undefined ? withoutOptions(reason!) : known[reasonId], ...untried].join('\n');
}

export function progressText({ activity, text }: CheckProgress, lang: Lang): string {
  return activity === undefined ? text : OBSERVATION_WORDS[lang].activity(activity, text);
}

function withoutOptions(text: string): string {
  return text.replace(ABOUT_OPTION, '').trim();
}
