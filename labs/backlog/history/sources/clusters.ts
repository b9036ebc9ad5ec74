/** Keeps the series of different clusters apart, by their labels and `--selector`. */
import type { Labels } from '@mqlab/bench/capacity/prometheus/query.ts';
import { shellQuoted } from '@mqlab/bench/cleanup/shell-word.ts';
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import { visibleName } from '@mqlab/core/cli/kit/visible.ts';
import { listed, quoted } from './messages.ts';

interface Matcher {
  readonly label: string;
  readonly accepts: (value: string) => boolean;
}

const CLUSTER_LABEL = /cluster(?!.*version)|^(env|environment|region|dc|data ?center|site)$/i;
const MATCHER = /\s*([\w.]+)\s*(=~|!~|!=|=)\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"]*))\s*(?:,|$)/gy;

export const isClusterLabel = (label: string): boolean => CLUSTER_LABEL.test(label);

export const unescaped = (value: string): string => value.replace(/\\(.)/g, (_, next) => (next === 'n' ? '\n' : next));

export const equal = (label?: string, value?: string): string =>
  label === undefined || value === undefined ? '' : `${label}=${JSON.stringify(value)}`;

export function severalClusters(label: string, values: readonly string[]): UsageError {
  return new UsageError(
    `Several clusters have this group: ${visibleName(label)} is ${listed(values, 20)}. ` +
      `Choose one, as in --selector ${visibleName(shellQuoted(equal(label, values[0])))}`,
  );
}

function matchersOf(selector: string): Matcher[] {
  const text = selector.trim().replace(/^\{|\}$/g, '');
  const found = [...text.matchAll(MATCHER)];
  const invalid = new UsageError(`--selector ${quoted(selector)}: expected matchers such as cluster="prod"`);
  if (found.map(([all]) => all).join('') !== text) throw invalid;
  return found.map(([, label, operator, inQuotes, bare]) => {
    const [wanted, isPositive] = [unescaped(inQuotes ?? bare!), operator![0] === '='];
    try {
      const pattern = operator!.endsWith('~') ? new RegExp(`^(?:${wanted})$`) : null;
      return { label: label!, accepts: (value) => (pattern?.test(value) ?? value === wanted) === isPositive };
    } catch {
      throw invalid;
    }
  });
}

export class Clusters {
  readonly #matchers: readonly Matcher[];
  /** The values of each label that a matcher names, and of each label that names a cluster of the group. */
  readonly #offered = new Map<string, Set<string>>();
  readonly #used = new Map<string, Set<string>>();

  constructor(selector = '') {
    this.#matchers = matchersOf(selector);
  }

  /** A matcher applies only to the series that have its label. */
  selects(labels: Labels): boolean {
    const own = this.#matchers.filter(({ label }) => Object.hasOwn(labels, label));
    for (const { label } of own) this.#offered.set(label, (this.#offered.get(label) ?? new Set()).add(labels[label]!));
    return own.every(({ label, accepts }) => accepts(labels[label]!));
  }

  /** Records the labels of a series that is read. */
  add(labels: Labels, namesCluster = isClusterLabel): void {
    for (const [label, value] of Object.entries(labels))
      if (value !== '' && namesCluster(label)) this.#used.set(label, (this.#used.get(label) ?? new Set()).add(value));
  }

  /** Whether these labels contradict none of the series that are read. */
  contains(labels: Labels): boolean {
    return [...this.#used].every(([label, values]) => !labels[label] || values.has(labels[label]));
  }

  /** Throws unless the selector matches something, and the series are of one cluster. */
  check(): void {
    for (const { label, accepts } of this.#matchers) {
      const values = [...(this.#offered.get(label) ?? [])];
      if (values.some(accepts)) continue;
      const found = values.length === 0 ? `no label ${quoted(label)}` : `only ${listed(values, 20)} as ${label}`;
      throw new UsageError(`--selector: the readings have ${found}`);
    }
    for (const [label, values] of this.#used) if (values.size > 1) throw severalClusters(label, [...values].sort());
  }
}
