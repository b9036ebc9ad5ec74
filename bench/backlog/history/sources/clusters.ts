/** Keeps the series of different clusters apart, by their labels and `--selector`. */

import { shellQuoted } from '@mqlab/core/support/shell-word.ts';
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import { visibleName } from '@mqlab/core/support/visible.ts';
import { clustersBy, isClusterLabel, selectedLabels } from '../../../common/prometheus/labels.ts';
import type { Labels } from '../../../common/prometheus/query.ts';
import { listed, quoted, type Remark } from './messages.ts';

interface Matcher {
  readonly label: string;
  readonly accepts: (value: string) => boolean;
}

const MATCHER = /\s*([\w.]+)\s*(=~|!~|!=|=)\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"]*))\s*(?:,|$)/gy;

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
  readonly #selected: ReadonlySet<string>;
  /** The values of each label that a matcher names, and of each label that names a cluster of the group. */
  readonly #offered = new Map<string, Set<string>>();
  readonly #used = new Map<string, Set<string>>();
  /** For each other label, the topics that have each of its values. */
  readonly #topics = new Map<string, Map<string, Set<string | null>>>();

  /** @param isApplied Whether the source has already applied the selector, as Prometheus does. */
  constructor(selector = '', isApplied = false) {
    this.#matchers = isApplied ? [] : matchersOf(selector);
    this.#selected = selectedLabels(selector);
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

  /** Records labels of unknown meaning. Any of them may name a cluster. */
  addUnknown(labels: Labels, topic: string | null): void {
    for (const [label, value] of Object.entries(labels)) {
      if (value === '') continue;
      const values = this.#topics.get(label) ?? this.#topics.set(label, new Map()).get(label)!;
      values.set(value, (values.get(value) ?? new Set()).add(topic));
    }
  }

  /** Whether these labels contradict none of the series that are read. */
  contains(labels: Labels): boolean {
    return [...this.#used].every(([label, values]) => !labels[label] || values.has(labels[label]));
  }

  /** Throws unless the selector matches something, and the series are of one cluster. */
  check(remark: Remark): void {
    for (const { label, accepts } of this.#matchers) {
      const values = [...(this.#offered.get(label) ?? [])];
      if (values.some(accepts)) continue;
      const found = values.length === 0 ? `no label ${quoted(label)}` : `only ${listed(values, 20)} as ${label}`;
      throw new UsageError(`--selector: the readings have ${found}`);
    }
    for (const [label, values] of this.#used) if (values.size > 1) throw severalClusters(label, [...values].sort());
    for (const [label, byValue] of this.#topics) {
      if (byValue.size < 2 || this.#selected.has(label)) continue;
      const [values, clusters] = [[...byValue.keys()].sort(), clustersBy(label, [...byValue.values()])];
      if (clusters === 'several') throw severalClusters(label, values);
      if (clusters === 'one') continue;
      remark(
        `Series whose ${visibleName(label)} is ${listed(values)} are read as one cluster (--selector).`,
        `${visibleName(label)} 为 ${listed(values)} 的序列按同一个集群读取（--selector）。`,
      );
    }
  }
}
