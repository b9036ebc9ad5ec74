/**
 * What the clients have sent and seen, and the rules for produce and fetch. It knows nothing about the program's files.
 *
 * Invariant: a reply is a promise from the moment that it is sent, even if the network loses it. A record without a
 * promise may be present or absent.
 */
import { applyChecks } from '../../../kit/checkers/check.ts';
import { duplicate } from '../../../kit/checkers/duplicate.ts';
import { inconsistentOffset } from '../../../kit/checkers/inconsistent-offset.ts';
import { sendOrder } from '../../../kit/checkers/send-order.ts';
import { type Call, Recorder, type SendData } from '../../../kit/history/history.ts';
import type { RequestOf, Success } from '../host/protocol.ts';
import type { Durability } from '../sim/durability.ts';
import type { Node } from '../sim/node.ts';
import type { Simulation } from '../sim/simulation.ts';
import { recordsIn } from '../sim/timeline.ts';
import { recordText, type TextKind } from './record-text.ts';
import { type Finding, Violation } from './violation.ts';

export interface SentRecord {
  readonly name: string;
  readonly text: string;
  readonly partition: number;
  /** The length of the timeline before its first request. */
  readonly sentAt: number;
  /** No encoding can store it in fewer bytes. */
  readonly bytesMin: number;
  /** Until its first acknowledgement. */
  call: Call | null;
  /** The last incarnation that received or returned it. */
  knownTo?: object;
}

/** A finding, and the length of the timeline when it became true. */
interface Evidence {
  readonly finding: Finding;
  readonly at: number;
}

interface Partition {
  readonly at: Map<number, SentRecord>;
  /** In the order of their first requests. */
  readonly created: SentRecord[];
  promisedEnd: number;
  /** Including retries. */
  sent: number;
}

const TOPIC = 'course';
const KINDS = {
  'INCONSISTENT-OFFSET': 'overwritten',
  DUPLICATE: 'duplicate',
  'NONMONOTONIC-SEND': 'reordered',
} as const;

export class Ledger {
  readonly partitions = new Map<number, Partition>();
  hasExpired = false;
  /** `contradiction` will find one, so the run can end. */
  hasOverwritten = false;
  /** The first promise of a record that cannot have been durable. The run continues, because a loss teaches more. */
  premature: (Evidence & { readonly finding: { readonly node: string } }) | undefined;
  readonly #durability: Durability | undefined;
  readonly #simulation: Simulation;
  readonly #retention: number;
  /** Its clock is the length of the timeline, so that a story can end where a finding's evidence does. */
  readonly #history: Recorder;
  readonly #byText = new Map<string, SentRecord>();
  /** For each incarnation, the least that it must have read for what it has returned. */
  readonly #bytesOwed = new WeakMap<object, number>();
  #count = 0;

  /** @param durability Absent if the stage requires no fsync. */
  constructor(simulation: Simulation, retention: number, durability?: Durability) {
    this.#durability = durability;
    this.#simulation = simulation;
    this.#retention = retention;
    this.#history = new Recorder(() => simulation.timeline.length);
  }

  get nextName(): string {
    return `m${this.#count + 1}`;
  }

  partition(number: number): Partition {
    if (!this.partitions.has(number))
      this.partitions.set(number, { at: new Map(), created: [], promisedEnd: 0, sent: 0 });
    return this.partitions.get(number)!;
  }

  /** @param at Selects among the texts of that kind. */
  create(producer: string, partition: number, kind: TextKind, at: number): SentRecord {
    const name = this.nextName;
    this.#count++;
    const call = this.#history.invoke(producer, { type: 'send', topic: TOPIC, key: null, value: name });
    const record = {
      name,
      partition,
      call,
      sentAt: this.#simulation.timeline.length,
      ...recordText(name, kind, at, this.#simulation.world.random(name)),
    };
    this.#byText.set(record.text, record);
    this.partition(partition).created.push(record);
    return record;
  }

  delivered(records: readonly SentRecord[], node: Node): void {
    this.partition(records[0]!.partition).sent += records.length;
    for (const record of records) record.knownTo = node.machine;
  }

  /** @throws Violation */
  acknowledged(records: readonly SentRecord[], first: number): void {
    const { partition } = records[0]!;
    for (const [at, record] of records.entries()) {
      const data: SendData = {
        type: 'send',
        topic: TOPIC,
        key: null,
        value: record.name,
        partition,
        offset: first + at,
      };
      if (record.call === null) this.#history.note('retry', data);
      else this.#history.ok(record.call, data);
      record.call = null;
      this.#place(record, first + at);
    }
    this.#promise(partition, first + records.length);
  }

  /** @throws Violation */
  fetched(node: Node, request: RequestOf<'fetch'>, reply: Success<'fetch'>): readonly SentRecord[] {
    const { partition, offset, max } = request;
    const { start, end } = reply;
    const log = this.partition(partition);
    const found = reply.records.map((text, at) => {
      const known = log.at.get(offset + at);
      return known?.text === text ? known : this.#byText.get(text);
    });
    const isRoutine = end <= log.promisedEnd && found.every((record, at) => record === log.at.get(offset + at));
    const records = found.map((record) => record?.name ?? '?');
    this.#simulation.record({ kind: 'call', node: node.name, request, reply, records, isRoutine });

    if (found.length > max) throw new Violation({ kind: 'over-max' });
    const outside = records.findIndex((_, at) => offset + at < start || offset + at >= end);
    if (outside >= 0)
      throw new Violation({ kind: 'out-of-range', records: [records[outside]!], offset: offset + outside, start, end });
    if (found.length === 0 && offset >= start && offset < end)
      throw new Violation({ kind: 'empty-fetch', records: this.#namesIn(log, offset, offset + 1) });
    for (const [at, record] of found.entries()) {
      if (record === undefined) throw this.#corrupt(log, offset + at, reply.records[at]!);
      if (record.partition !== partition)
        throw new Violation({ kind: 'wrong-partition', records: [record.name], partition, expected: record.partition });
      this.#place(record, offset + at);
    }
    const seen = records.map((value, at) => ({ topic: TOPIC, partition, offset: offset + at, key: null, value }));
    if (!isRoutine) this.#history.note('consumer', { type: 'poll', records: seen });
    this.#promise(partition, end);
    if (start > Math.max(0, log.promisedEnd - this.#retention))
      throw new Violation({ kind: 'deleted-early', start, end, retention: this.#retention });
    this.hasExpired ||= start > 0;
    return found as SentRecord[];
  }

  /** @throws Violation if a node without peers knows more than it has received or read from its disk. */
  requireRead({ machine, meter }: Node, records: readonly SentRecord[]): void {
    for (const record of records.filter(({ knownTo }) => knownTo !== machine)) {
      record.knownTo = machine;
      const owed = (this.#bytesOwed.get(machine) ?? 0) + record.bytesMin;
      this.#bytesOwed.set(machine, owed);
      if (owed > meter.readBytes) throw new Violation({ kind: 'outside-disk', records: [record.name] });
    }
  }

  lost(partition: number, end: number, isReplicated: boolean): Violation {
    const log = this.partition(partition);
    const { promisedEnd } = log;
    return new Violation({
      kind: 'lost',
      records: this.#namesIn(log, end, promisedEnd),
      end,
      promisedEnd,
      isReplicated,
    });
  }

  /** The first contradiction between two replies, and the length of the timeline at the second. */
  contradiction(): Evidence | undefined {
    return applyChecks([inconsistentOffset, duplicate, sendOrder], this.#history)
      .flatMap(({ findings }) => findings.filter(({ legal }) => !legal))
      .map(({ name, values, places, operations }) => ({
        finding: {
          kind: KINDS[name as keyof typeof KINDS],
          records: values,
          offsets: places.map(({ offset }) => offset),
        },
        at: this.#history.operations[operations.at(-1)!]!.time,
      }))
      .sort((a, b) => a.at - b.at)[0];
  }

  #place(record: SentRecord, offset: number): void {
    const { at } = this.partition(record.partition);
    this.hasOverwritten ||= (at.get(offset) ?? record) !== record;
    at.set(offset, record);
    this.#requireDurable(record);
  }

  #requireDurable(record: SentRecord): void {
    const node = this.#durability?.nodeWithout(record.sentAt)?.name;
    if (node === undefined) return;
    this.premature ??= {
      finding: { kind: 'premature', records: [record.name], node },
      at: this.#simulation.timeline.length,
    };
  }

  #promise(partition: number, end: number): void {
    const log = this.partition(partition);
    if (end > log.sent)
      throw new Violation({ kind: 'too-long', partition, end, sent: log.sent, hasOthers: this.partitions.size > 1 });
    // A log of that length has this record, or a later one.
    const counted = log.created[end - 1];
    if (counted !== undefined) this.#requireDurable(counted);
    log.promisedEnd = Math.max(log.promisedEnd, end);
  }

  #corrupt(log: Partition, offset: number, text: string): Violation {
    const [named] = recordsIn(text);
    const original = [...this.#byText.values()].find(({ name }) => name === named) ?? log.at.get(offset);
    return new Violation({
      kind: 'corrupt',
      offset,
      text,
      expected: original?.text,
      records: original && [original.name],
    });
  }

  #namesIn(log: Partition, from: number, to: number): string[] {
    return Array.from({ length: to - from }, (_, at) => log.at.get(from + at)?.name ?? []).flat();
  }
}
