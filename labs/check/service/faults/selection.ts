/** Which kinds of fault `--faults` selects. */

import { CheckSetupError } from '../result.ts';
import type { BrokerFacts } from '../rig/broker-facts.ts';
import type { Settings } from '../rig/setup.ts';
import { ADDED_FAULTS, definitionOf, FAULTS, kindsOn } from './list.ts';
import { RANDOM } from './random/plan.ts';

/** @throws CheckSetupError */
export function selectionOf(given: string | readonly string[], broker: BrokerFacts): Settings['faults'] {
  const names = [given].flat().flatMap((each) => each.split(/[\s,]+/).filter((name) => name !== ''));
  const named = names.filter((name) => !name.startsWith('-')).flatMap((name) => kindsOf(name, broker));
  // Leaving out a kind of the other broker changes nothing.
  const excluded = names
    .flatMap((name) => (name.startsWith('-') ? name.slice(1) : []))
    .flatMap((name) => (Object.hasOwn(FAULTS, name) ? name : kindsOf(name, broker)));
  const allowed = kindsOn(broker).filter(
    (kind) => ![kind, ...(FAULTS[kind].weakerForms ?? [])].some((each) => excluded.includes(each)),
  );
  const selected = named.length > 0 ? named.filter((kind) => !excluded.includes(kind)) : allowed;
  if (selected.length === 0) throw new CheckSetupError(`--faults ${names.join(',')} excludes every kind of fault`);
  return { named, selected, ...combining(selected.every((kind) => kind === RANDOM) ? allowed : selected) };
}

export function combining(combined: readonly string[]): Pick<Settings['faults'], 'combined' | 'concerns'> {
  return { combined, concerns: combined.flatMap((kind) => definitionOf(kind)?.standsFor ?? []) };
}

/** `kill` stands for every kind with that word in its name. */
function kindsOf(name: string, broker: BrokerFacts): string[] {
  const kinds = kindsOn(broker);
  if (ADDED_FAULTS.has(name)) return [name];
  const exact = kinds.filter((kind) => kind === name || `${kind}s` === name);
  const found = exact.length > 0 ? exact : kinds.filter((kind) => kind.split('-').includes(name));
  const why = Object.hasOwn(FAULTS, name) ? `it does not apply to ${broker.name}. Expected` : 'expected';
  if (found.length === 0) throw new CheckSetupError(`--faults ${name}: ${why} some of ${kinds.join(', ')}`);
  return found;
}
