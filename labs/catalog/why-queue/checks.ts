/** Checks that every customer gets a response, and that each accepted order is processed by all services or by none. */
import { type Check, oneCheck } from '../../kit/checkers/check.ts';
import type { HistoryIndex } from '../../kit/checkers/index-history.ts';
import { SERVICES } from './run.ts';

/** LIVENESS for the customer: an order is accepted whenever the shop is up. */
export const answered: Check = oneCheck('LIVENESS', (index, findings) => {
  for (const { data, start, end } of index.calls) {
    if (data.type !== 'store' || !data.text.startsWith('an error')) continue;
    findings.add(
      { operations: [start, end!], values: [data.value!] },
      () => `The customer who ordered ${data.value} got an error.`,
    );
  }
});

/** Entries have the form `ORDER/SERVICE`. */
interface Parts {
  readonly done: ReadonlySet<string>;
  readonly undone: ReadonlySet<string>;
}

function partsOf(index: HistoryIndex): Parts {
  const done = new Set<string>();
  const undone = new Set<string>();
  for (const { data, process } of index.calls) {
    if (data.type === 'effect') done.add(`${data.value}/${process}`);
    else if (data.type === 'dead-letter') undone.add(`${data.value}/${process}`);
  }
  return { done, undone };
}

/**
 * EFFECT-LOSS: a service did not process an order that was confirmed or stored. `also` lists additional subscribers.
 */
export function eachPart(also: readonly string[] = []): Check {
  return oneCheck('EFFECT-LOSS', (index, findings) => {
    const { done } = partsOf(index);
    for (const { data, outcome, start, end } of index.sends) {
      if (data.topic !== 'shop' || outcome !== 'ok') continue;
      const missing = [...SERVICES, ...also].filter((name) => !done.has(`${data.value}/${name}`));
      if (missing.length === 0) continue;
      findings.add(
        { operations: [start, end!], values: [data.value] },
        () => `${data.value} is in the customer's account but never reached ${missing.join(', ')}.`,
      );
    }
  });
}

/** TORN: one service failed permanently, and another did not compensate. */
export const allOrNone: Check = oneCheck('TORN', (index, findings) => {
  const { done, undone } = partsOf(index);
  for (const { data, start } of index.calls) {
    if (data.type !== 'store' || data.text !== 'sold out') continue;
    const order = data.value!;
    const left = SERVICES.filter((name) => done.has(`${order}/${name}`) && !undone.has(`${order}/${name}`));
    if (left.length === 0) continue;
    findings.add(
      { operations: [start], values: [order] },
      () => `${order} is sold out, but ${left.join(' and ')} processed it anyway.`,
    );
  }
});
