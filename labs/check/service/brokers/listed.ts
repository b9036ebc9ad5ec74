/** What a broker in `list.ts` has besides its definition: its options, and its part in explaining a violation. */

import type { Language } from '@mqlab/reports/language/languages.ts';
import type { Case, Cause } from '../judge/causes.ts';
import type { BrokerEvent, PublishedEvent } from '../judge/history.ts';
import type { Remainder, Safeguard } from '../judge/safeguards.ts';
import type { ServiceCheck, StepOptions } from '../options.ts';
import type { Phrase } from '../phrases/parts.ts';
import type { BrokerDefinition } from '../rig/broker.ts';
import type { Settings } from '../rig/setup.ts';
import type { Rule } from './rules.ts';
import type { RuleZh } from './rules.zh.ts';

export interface ListedBroker extends BrokerDefinition {
  readonly options: BrokerOptions;
  /** Words an event for a story, unless it has no events of that type. */
  stepOf(event: BrokerEvent | PublishedEvent, teller: Teller, lang: Language): Phrase | undefined;
  /** Corrects the cause that the judge has inferred for a log with committed offsets. */
  causeOf?(general: Cause, given: Case): Cause;
  /** They take the place of those in `rules.ts`. */
  readonly rules: Readonly<Partial<Record<Cause, Rule>>>;
  readonly remainders?: Readonly<Partial<Record<Cause, Remainder>>>;
  /** Invariant: for each entry, the corpus has a service that fails with it, and the same service after following it. */
  readonly advice: readonly Advice[];
  /** The same rules in Chinese, and the fix of each piece of advice by its id. */
  readonly zh: {
    readonly rules: Readonly<Partial<Record<Cause, RuleZh>>>;
    readonly advice: Readonly<Record<string, string>>;
  };
  /**
   * Recognizes the client library.
   * @param signs The `clientNames` that its proxy has collected.
   * @param hasFramework The service has shown its framework, which outweighs a guess from a client id.
   */
  clientOf(signs: readonly string[], hasFramework: boolean): KnownClient | undefined;
}

export interface BrokerOptions {
  /** The forms of `--broker` that select it. The first is its plain name. */
  readonly forms: readonly string[];
  isSelectedBy(broker: string): boolean;
  /** The keys of a step that only it has. `setup/option-table.ts` marks its other options. */
  readonly stepKeys: readonly (keyof StepOptions)[];
  /** By the flag of another broker, what to use in its place. */
  readonly counterparts?: Readonly<Record<string, string>>;
  /** The error for one of its options in a check of another broker. Without a flag, it is the key of a step. */
  misplaced(flag: string | undefined, chosen: ListedBroker): string;
  /** For a `--broker` that no broker accepts: why a relative of this one is not supported. */
  whyUnsupported?(scheme: string): string | undefined;
  /** For any other such value. */
  readonly hint?: string;
  /** Validates its options, and returns the settings that follow from them. @throws CheckSetupError */
  settingsOf?(options: ServiceCheck): Partial<Settings>;
}

interface Teller {
  readonly who: string;
  /** The process had ended when the broker handled its request. */
  readonly hasEnded: boolean;
  /** Several groups read one topic. */
  readonly hasGroups: boolean;
}

/** A fix that names a client's API. The corpus refers to it by its id. `client` is an owner or a library. */
export type Advice = readonly [id: string, client: string, causes: readonly Cause[], fix: string, unless?: Safeguard];

interface KnownClient {
  readonly library: string;
  readonly version: string | undefined;
  /** What drives the library, if that is not one of `../frameworks/`. Advice for the library would not apply. */
  readonly owner?: string | undefined;
}
