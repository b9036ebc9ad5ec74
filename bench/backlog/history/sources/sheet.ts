/** Collects values in the order of the source: a row per reading, and a track per series. */
import { UsageError } from '@mqlab/core/support/usage-error.ts';
import type { OmissionKind } from '../../omissions.ts';
import type { HistoryFlags, Readings } from '../readings.ts';
import { Clusters } from './clusters.ts';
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
  /** Of a queue of RabbitMQ, which is stored as a topic. */
  readonly vhost?: string;
}

/** A lag is negative if the committed offset is beyond the log end offset. */
export type Measure = 'lag' | 'end' | 'committed' | 'start';

export interface Track extends Identity, Readonly<Record<Measure, Values>> {
  readonly name: string;
  /** The messages of a queue that no consumer has received yet. */
  readonly ready: Values;
  /** The owners in the first two and the last two rows, because either may be the newest. */
  readonly owners: { readonly row: number; readonly member: string | null | undefined }[];
}

export interface Moment extends Place {
  stamp: Stamp | null;
  /** A time that the values themselves suggest. It applies only if there is no other. */
  readonly fallback?: Stamp;
}

/** Something that the source lacks in one row, or in all of them. */
interface Gap {
  readonly kind: OmissionKind;
  readonly name: string;
  readonly row: number | undefined;
}

export class Sheet {
  system: Readings['system'] = 'kafka';
  /** The number of members in each row, if the source counts them. */
  readonly members = new Values();
  /** Whether a group without members had some shortly before. */
  hadMembers = false;
  readonly clusters: Clusters;
  readonly gaps: Gap[] = [];
  readonly flags: HistoryFlags;
  readonly moments: Moment[] = [];
  readonly tracks = new Map<string, Track>();
  /** These include the names that the flags exclude. */
  readonly groups = new Set<string>();
  readonly topics = new Set<string>();
  readonly remarks: Record<'en' | 'zh', string>[] = [];

  constructor(flags: HistoryFlags) {
    this.flags = flags;
    this.clusters = new Clusters(flags.selector, flags.prometheus !== undefined);
  }

  /** The gaps of the last reading become omissions, and those of earlier ones a remark. */
  omit(kind: OmissionKind, name: string, row?: number): void {
    this.gaps.push({ kind, name: copied(name), row });
  }

  /** Whether `--group` allows this group. Without that flag, there may be only one. */
  wants(group: string | null): boolean {
    return group === null || group === (this.flags.group ?? this.groups.values().next().value ?? group);
  }

  /** A queue has no groups, so `--group` also selects one. */
  get wantedTopic(): string | undefined {
    return this.flags.topic ?? (this.system === 'rabbitmq' ? this.flags.group : undefined);
  }

  readonly remark: Remark = (en, zh) => {
    if (!this.remarks.some((each) => each.en === en)) this.remarks.push({ en, zh });
  };

  /** Returns the new row. */
  addMoment(place: Place, stamp: Stamp | null, fallback: Stamp | null = null): number {
    this.moments.push({ file: place.file, line: place.line, stamp, ...(fallback && { fallback }) });
    this.#checkSize();
    return this.moments.length - 1;
  }

  /** Returns null for a series of another group or topic. */
  track({ group, topic: bare, partition, rest, origin = '', vhost }: Identity, name?: string): Track | null {
    const topic = bare !== null && vhost && vhost !== '/' ? `${bare}@${vhost}` : bare;
    const key = `${group}\0${topic}\0${partition}\0${rest}\0${origin}`;
    const known = this.tracks.get(key);
    if (known !== undefined) return known;
    this.#checkSize();
    if (group !== null) {
      if (!this.groups.has(group)) this.groups.add(copied(group));
      if (!this.wants(group)) return null;
    }
    if (topic !== null) {
      for (const each of [bare!, topic]) if (!this.topics.has(each)) this.topics.add(copied(each));
      if (![topic, bare].includes(this.wantedTopic ?? topic)) return null;
    }
    name ??= [[topic, rest].filter(Boolean).join('@'), String(partition ?? '')].filter(Boolean).join('-');
    const names = copied({ group, topic, partition, rest, origin, name });
    const offsets = { end: new Values(), committed: new Values(), start: new Values() };
    const track = { ...names, ...offsets, lag: new Values(), ready: new Values(), owners: [] };
    this.tracks.set(copied(key), track);
    return track;
  }

  /** Throws unless the flags select one group of one cluster, and a topic that it has. */
  checkNames(): void {
    for (const [flag, names] of [
      ['group', this.system === 'rabbitmq' && this.flags.topic === undefined ? this.topics : this.groups],
      ['topic', this.topics],
    ] as const) {
      const wanted = this.flags[flag];
      if (wanted !== undefined && names.size > 0 && !names.has(wanted))
        throw new UsageError(`--${flag} ${quoted(wanted)}: the readings have only ${listed(names, 20)}`);
      if (names === this.groups && wanted === undefined && names.size > 1)
        throw new UsageError(`The readings have ${names.size} groups: ${listed(names, 20)}. Choose one with --group`);
    }
    this.clusters.check(this.remark);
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

/** Whether the track already has an owner, even an unknown one, in this row. */
export const isInRow = ({ owners }: Track, row: number): boolean => owners.at(-1)?.row === row;
