/** The language of a story, and what it calls each participant. */
import type { Language } from '@mqlab/reports/language/languages.ts';
import type { ServiceCheck } from '../options.ts';
import type { Phrases } from '../phrases/en.ts';
import { PHRASES } from '../phrases/phrases.ts';

export const CALLER = 'Caller';

export type Telling = Pick<ServiceCheck, 'lang' | 'storyNames'>;

/** It numbers instances as they appear, so each story needs its own. */
export class Voice {
  readonly lang: Language;
  readonly phrases: Phrases;
  readonly #given: ReadonlyMap<string, string>;
  readonly #instances: ReadonlySet<string>;
  /** By service, in the order of their appearance. */
  readonly #appeared = new Map<string, string[]>();

  /** @param instances These count from 1 for each service, however many the search has started. */
  constructor({ lang = 'en', storyNames = {} }: Telling = {}, instances: ReadonlySet<string> = new Set()) {
    this.lang = lang;
    this.phrases = PHRASES[lang];
    this.#given = new Map(Object.entries(storyNames));
    this.#instances = instances;
  }

  /** The name that the options give to an effect or a dependency. */
  given(name: string): string | undefined {
    return this.#given.get(name);
  }

  name(participant: string): string {
    if (participant === CALLER) return this.phrases.grammar.caller;
    if (!this.#instances.has(participant)) return this.given(participant) ?? participant;
    const [service, number] = this.#numbered(participant);
    return service === 'Instance' ? this.phrases.grammar.instance(number) : `${service} ${number}`;
  }

  /** Renumbers the instances in a sentence that exists only as text. */
  renumbered(text: string): string {
    return text.replace(/[\w-]+ \d+\b/g, (name) => (this.#instances.has(name) ? this.#numbered(name).join(' ') : name));
  }

  #numbered(instance: string): [service: string, number: number] {
    const service = instance.slice(0, instance.lastIndexOf(' '));
    const appeared = this.#appeared.get(service) ?? [];
    if (!appeared.includes(instance)) appeared.push(instance);
    this.#appeared.set(service, appeared);
    return [service, appeared.indexOf(instance) + 1];
  }
}
