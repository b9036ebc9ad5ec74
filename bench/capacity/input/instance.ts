/** Finds the instance type that `--instance` names, or suggests similar ones of any provider. */
import type { Catalog } from '../model/catalog.ts';
import type { Instance } from '../providers/providers.ts';
import { PROVIDERS } from '../providers/providers.ts';

const PREFIXES = ['', 'kafka.', 'standard_', 'express.'];
const SUGGESTIONS_MAX = 3;
const SIMILARITY_MIN = 0.5;

const spelledOut = (text: string): string => text.trim().toLowerCase().replace(/xl$/, 'xlarge');

/** Ignores case and the provider's prefix, so that `m7g.2xl` finds `kafka.m7g.2xlarge`. */
export function findInstance({ instances }: Pick<Catalog, 'instances'>, text: string): Instance | undefined {
  const name = spelledOut(text);
  const isMeant = (each: Instance): boolean => PREFIXES.some((prefix) => each.name.toLowerCase() === prefix + name);
  return instances.get(text) ?? [...instances.values()].find(isMeant);
}

/** From 0 to 1. A name starts with its family and ends with its size, and the family counts double. */
function similarity(given: string, known: string): number {
  const [ours, theirs] = [given.split(/[._-]/), known.split(/[._-]/)];
  const scores = ours.map((part, at): number => {
    const other = theirs[at] ?? '';
    if (part === other) return 1;
    const differsAt = [...part, ''].findIndex((letter, i) => letter !== other[i]);
    return (0.8 * differsAt) / Math.max(1, part.length);
  });
  return scores.reduce((total, score) => total + score, scores[0]!) / (scores.length + 1);
}

/** @param catalog The types that the flags allow. In a tie, they come before those of other providers. */
export function unknownInstanceText(text: string, catalog: Catalog): string {
  const name = spelledOut(text);
  const own = [...catalog.instances.values()];
  const others = [...PROVIDERS.values()].filter((each) => !own.some(({ provider }) => provider === each.name));
  const scoreOf = (type: Instance): number =>
    Math.max(...PREFIXES.map((prefix) => similarity(name, type.name.toLowerCase().replace(prefix, ''))));
  const similar = [...own, ...others.flatMap(({ instances }) => [...instances.values()])]
    .filter((type) => scoreOf(type) >= SIMILARITY_MIN)
    .sort((a, b) => scoreOf(b) - scoreOf(a))
    .slice(0, SUGGESTIONS_MAX)
    .map((type) => (own.includes(type) ? type.name : `${type.name} (--provider ${type.provider})`));
  const examples = others.map((each) => `${each.defaultInstance} (--provider ${each.name})`);
  const hint =
    similar.length > 0
      ? `not in the catalog. The closest types are ${similar.join(', ')}`
      : `expected one of ${own.map((type) => type.name).join(', ')}, or a type such as ${examples.join(', ')}`;
  return `--instance ${text}: ${hint}. Describe any other machine with --cores, --memory, --disk-size and --network`;
}
