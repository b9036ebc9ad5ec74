/** Converts the checks of a user's lab to the kit's checkers. */
import { AssertionError } from 'node:assert';
import { inspect } from 'node:util';
import { type Check, oneCheck, only } from '../checkers/check.ts';
import { commitOrder } from '../checkers/commit-order.ts';
import { effectCount } from '../checkers/effect-count.ts';
import { keyOrder } from '../checkers/key-order.ts';
import type { History } from '../history/history.ts';
import type { LabDefinition, LabMessage, LabOutcome } from './define-lab.ts';
import { outsideRun, type Setup } from './file/definition.ts';
import { NOTES } from './run/run.ts';
import { fromKafka } from './run/wire.ts';

/** Always applies, because a run that did not finish cannot pass. */
const noStall = oneCheck('LIVENESS', ({ history }, findings) => {
  const stalls = notesOf(history, NOTES.stall);
  if (stalls.length > 0) findings.add({ operations: [] }, () => stalls.slice(0, 2).join(' '));
});

/** In the order of the file, because shrinking keeps the first violation. */
export function checksOf(setup: Setup): Check[] {
  const effects = effectCount({ topics: [setup.topics[0]!.name] });
  const named = {
    'no-loss': whenDrained(only(effects, 'EFFECT-LOSS')),
    'no-duplicates': only(effects, 'EFFECT-DUPLICATE'),
    'key-order': keyOrder,
    'no-rewind': only(commitOrder(), 'COMMIT-MONOTONIC'),
    'no-stall': noStall,
  };
  const listed = setup.checks.map((check, at) =>
    typeof check === 'string' ? named[check] : whenDrained(ownCheck(setup, at)),
  );
  return [...new Set([...listed, noStall])];
}

/** After a stall, a record may still be waiting in a topic or in a process. */
function whenDrained({ names, apply }: Check): Check {
  return { names, apply: (history) => (notesOf(history, NOTES.stall).length === 0 ? apply(history) : []) };
}

function notesOf({ operations }: History, name: string): string[] {
  return operations.flatMap(({ process, data }) => (process === name && data.type === 'store' ? data.text : []));
}

function ownCheck(setup: Setup, at: number): Check {
  return oneCheck('USER-CHECK', ({ history }, findings) => {
    const instance = outsideRun(setup.program);
    const check = (instance.load() as LabDefinition).checks[at] as (outcome: LabOutcome) => unknown;
    const problem = instance.attempt(() => {
      try {
        const result = check(outcomeOf(setup, history));
        if (result === true) return undefined;
        if (result === false) return `${instance.place}: the check returned false.`;
        if (typeof result === 'string' && result !== '') return result;
        if (result instanceof Promise) result.catch(() => {});
        return instance.refuse(
          `a check must return true if it holds, or else false or a message. ${result instanceof Promise ? 'It cannot be async' : `Got ${inspect(result, { depth: 0 })}`}`,
        );
      } catch (error) {
        if (!(error instanceof AssertionError)) throw error;
        return `${setup.program.placeIn(error) ?? instance.place}: ${error.message.trim()}`;
      }
    });
    if (problem !== undefined) findings.add({ operations: [] }, () => problem);
  });
}

function outcomeOf({ records, topics, values }: Setup, history: History): LabOutcome {
  const messages = new Map(
    records.map(({ id, key, value }): [string, LabMessage] => [id, { id, key, value: JSON.parse(value) }]),
  );
  const done = history.operations.flatMap(({ phase, data }) => (phase === 'ok' ? data : []));
  const logged = done.flatMap((data) => (data.type === 'final-read' ? data.records.map(fromKafka) : []));
  return {
    records: [...messages.values()],
    applied: done.flatMap((data) => (data.type === 'effect' ? messages.get(data.value)! : [])),
    store: JSON.parse(notesOf(history, NOTES.store)[0]!),
    topics: Object.fromEntries(topics.map(({ name }) => [name, logged.filter(({ topic }) => topic === name)])),
    parameters: values,
  };
}
