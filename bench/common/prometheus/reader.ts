/** Builds and runs queries over one period, restricted to the series that the user's selector matches. */
import type { Query, Sample } from './query.ts';

export class Reader {
  readonly query: Query;
  readonly seconds: number;
  /** The period as a PromQL duration. */
  readonly period: string;
  readonly #matchers: readonly string[];

  constructor(query: Query, seconds: number, matchers: readonly string[]) {
    this.query = query;
    this.seconds = seconds;
    this.period = `${Math.ceil(seconds)}s`;
    this.#matchers = matchers;
  }

  /** Returns a reader whose series also satisfy `matchers`. */
  where(...matchers: string[]): Reader {
    return new Reader(this.query, this.seconds, [...matchers, ...this.#matchers]);
  }

  series(...matchers: string[]): string {
    return `{${[...matchers, ...this.#matchers].filter(Boolean).join(',')}}`;
  }

  /** Includes series that have ended, so that an exporter that is down now does not hide them. */
  last(...matchers: string[]): string {
    return `last_over_time(${this.series(...matchers)}[${this.period}])`;
  }

  /** A subquery that evaluates `expression` throughout the period. */
  steps(expression: string, stepSeconds: number): string {
    return `(${expression})[${this.period}:${Math.ceil(stepSeconds)}s]`;
  }

  timeline(expression: string, stepSeconds: number): Promise<Sample[]> {
    return this.query(this.steps(expression, stepSeconds));
  }

  async byTopic(expression: string, time?: number): Promise<Map<string, number>> {
    return new Map((await this.query(expression, time)).map(({ labels, value }) => [labels.topic!, value]));
  }

  async number(expression: string, time?: number): Promise<number | undefined> {
    return (await this.query(expression, time))[0]?.value;
  }
}

export const named = (name: string): string => `__name__="${name}"`;

/** Matches a metric name in any case, and after any prefix, such as `cp_` or `aws_msk_`. */
export const namedLike = (pattern: string): string => `__name__=~"(?i)(.+_)?(${pattern})"`;
