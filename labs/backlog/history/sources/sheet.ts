/** Collects values in the order of the source: a row per reading, and a track per series. */
import { UsageError } from '@mqlab/core/cli/kit/usage-error.ts';
import type { HistoryFlags, Readings } from '../readings.ts';
import { listed, type Place, quoted, type Remark } from './messages.ts';
import type { Stamp } from './stamps.ts';

const VALUES_MAX = 10_000_000;
const READINGS_MAX = 700_000;
const SERIES_MAX = 100_000;

/** A substring keeps its whole chunk of the file in memory, and a copy does not. */
export const copied = <T>(value: T): T => structuredClone(value);

export class Values {
  #values = new Float64Array(0);

  get isEmpty(): boolean {
    return this.#values.length === 0;
  }

  at(row: number): number {
    return this.#values[row] ?? Number.NaN;
  }

  set(row: number, value: number): void {
    if (row >= this.#values.length) {
      const larger = new Float64Array(Math.ceil(1.5 * row) + 4).fill(Number.NaN);
      larger.set(this.#values);
      this.#values = larger;
    }
    this.#values[row] = value;
  }
}

export interface Identity {
  readonly group: string | null;
  readonly topic: string | null;
  readonly partition: number | null;
  /** What else tells it from other series: a broker of RocketMQ, or a name that is not understood. */
  readonly rest: string;
  /** Labels that may differ between two copies of a series, such as the exporter's address. */
  readonly origin?: string;
}

export type Measure = 'lag' | 'end' | 'committed';

export interface Track extends Identity, Readonly<Record<Measure, Values>> {
  readonly name: string;
  /** The owners in the first two and the last two rows, because either may be the newest. */
  readonly owners: { readonly row: number; readonly member: string | null | undefined }[];
}

export interface Moment extends Place {
  stamp: Stamp | null;
}

export class Sheet {
  system: Readings['system'] = 'kafka';
  memberCount: number | undefined;
  readonly flags: HistoryFlags;
  readonly moments: Moment[] = [];
  readonly tracks = new Map<string, Track>();
  /** These include the names that the flags exclude. */
  readonly groups = new Set<string>();
  readonly topics = new Set<string>();
  readonly remarks: Record<'en' | 'zh', string>[] = [];

  constructor(flags: HistoryFlags) {
    this.flags = flags;
  }

  readonly remark: Remark = (en, zh) => {
    if (!this.remarks.some((each) => each.en === en)) this.remarks.push({ en, zh });
  };

  /** Returns the new row. */
  addMoment(place: Place, stamp: Stamp | null): number {
    this.moments.push({ file: place.file, line: place.line, stamp });
    this.#checkSize();
    return this.moments.length - 1;
  }

  /** Returns null for a series of another group or topic. */
  track({ group, topic, partition, rest, origin = '' }: Identity, name?: string): Track | null {
    const key = `${group}\0${topic}\0${partition}\0${rest}\0${origin}`;
    const known = this.tracks.get(key);
    if (known !== undefined) return known;
    this.#checkSize();
    if (group !== null) {
      if (!this.groups.has(group)) this.groups.add(copied(group));
      if (group !== (this.flags.group ?? this.groups.values().next().value)) return null;
    }
    if (topic !== null) {
      if (!this.topics.has(topic)) this.topics.add(copied(topic));
      if (topic !== (this.flags.topic ?? topic)) return null;
    }
    name ??= [[topic, rest].filter(Boolean).join('@'), String(partition ?? '')].filter(Boolean).join('-');
    const names = copied({ group, topic, partition, rest, origin, name });
    const track = { ...names, lag: new Values(), end: new Values(), committed: new Values(), owners: [] };
    this.tracks.set(copied(key), track);
    return track;
  }

  /** Throws unless the flags select one group, and a topic that it has. */
  checkNames(): void {
    for (const [flag, names] of [
      ['group', this.groups],
      ['topic', this.topics],
    ] as const) {
      const wanted = this.flags[flag];
      if (wanted !== undefined && names.size > 0 && !names.has(wanted))
        throw new UsageError(`--${flag} ${quoted(wanted)}: the readings have only ${listed(names, 20)}`);
      if (flag === 'group' && wanted === undefined && names.size > 1)
        throw new UsageError(`The readings have ${names.size} groups: ${listed(names, 20)}. Choose one with --group`);
    }
  }

  #checkSize(): void {
    const [readings, series] = [this.moments.length, this.tracks.size];
    const names = Math.max(series, this.groups.size, this.topics.size);
    if (readings <= READINGS_MAX && names <= SERIES_MAX && readings * series <= VALUES_MAX) return;
    const limits = [READINGS_MAX, SERIES_MAX, VALUES_MAX].map((limit) => limit.toLocaleString('en-US'));
    throw new UsageError(
      `The history exceeds ${limits[0]} readings, ${limits[1]} series or ${limits[2]} values. ` +
        'Use a shorter period, a longer step or --topic',
    );
  }
}

export function setOwner({ owners }: Track, row: number, member: string | null | undefined): void {
  if (owners.push({ row, member }) > 4) owners.splice(2, 1);
}
