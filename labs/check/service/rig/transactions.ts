/**
 * Follows which writes share the transaction that first records their message. No fault can lose or repeat such a write
 * without doing the same to that record, so it needs no expectation of its own.
 */
import { NO_ROWS } from '../judge/overlap.ts';
import type { Request, Response } from '../protocols/protocol.ts';
import { isSameTable } from './background.ts';
import type { Message } from './messages.ts';

const STATEMENTS_MAX = 2000;
const LOCK = /\bfor (no key )?update\b|\bpg_advisory_xact_lock\b/i;

export interface Step extends Pick<Response, 'request' | 'outcome' | 'isError'> {
  /** The messages whose ids it has, or else those of the request that it followed. */
  readonly messages: readonly Message[];
  readonly hasIds: boolean;
  readonly sentAtMs: number;
}

interface Statement {
  readonly table: string;
  /** The tables that first got its message in the same transaction, each time. */
  anchors: readonly string[];
  wasAnchored: boolean;
  /** It has run while the service had no message in progress. */
  isOfJob: boolean;
  atMs: number;
}

export class Transactions {
  readonly #statements = new Map<string, Statement>();
  /** The tables that the writes for each message have changed. */
  readonly #changed = new WeakMap<Message, Set<string>>();
  #isFull = false;

  /** @param isIdle No message can have caused it. */
  onCommit(steps: readonly Step[], isIdle: boolean, atMs: number): void {
    const writes = steps.filter((step) => tablesOf(step.request).length > 0 && hasRows(step));
    const firsts = new Map<Message, Set<string>>();
    for (const { messages, hasIds } of steps) for (const each of hasIds ? messages : []) firsts.set(each, new Set());
    for (const { request, messages } of writes.filter(({ hasIds, isError }) => hasIds && !isError))
      for (const table of tablesOf(request))
        for (const each of messages) if (!this.hasChanged(each, table)) firsts.get(each)!.add(table);
    const lockAt = steps.findIndex(({ request }) => LOCK.test(request.text) || isIncrement(request));
    const isLocked = (table: string): boolean =>
      lockAt >= 0 &&
      !steps.slice(0, lockAt).some(({ request }) => request.role === 'read' && request.targets.includes(table));
    for (const { request, messages, hasIds, isError } of writes) {
      // It may come before the first id of its transaction.
      const isOwned = messages.length > 0 && messages.every((each) => firsts.has(each));
      const owners = isOwned ? messages : [...firsts.keys()].slice(0, 1);
      const mayLoseUpdate =
        !hasIds &&
        !isIncrement(request) &&
        request.accesses!.some(({ kind, name }) => kind === 'set' && !isLocked(name));
      const anchors = [...(isError || mayLoseUpdate ? [] : (firsts.get(owners[0]!) ?? []))].filter((table) =>
        owners.every((each) => firsts.get(each)!.has(table)),
      );
      for (const table of tablesOf(request)) {
        this.#note(table, request.shape, anchors, isIdle, atMs);
        for (const each of owners) this.#changed.set(each, (this.#changed.get(each) ?? new Set<string>()).add(table));
      }
    }
  }

  hasChanged(message: Message, table: string): boolean {
    return [...(this.#changed.get(message) ?? [])].some((each) => each === table || isSameTable(each, table));
  }

  /** The one of `records` that each message first wrote together with `table`. A job may write that table too. */
  anchorOf(table: string, records: readonly string[]): string | undefined {
    const own = [...this.#statements.values()].filter(
      (each) => isSameTable(each.table, table) && (each.wasAnchored || !each.isOfJob),
    );
    if (this.#isFull || own.length === 0) return undefined;
    return records.find((record) => own.every(({ anchors }) => anchors.some((each) => isSameTable(each, record))));
  }

  /** Whether something else than the work for messages has changed a table since a time. */
  hasJob(table: string, sinceMs: number): boolean {
    return [...this.#statements.values()].some(
      (each) => isSameTable(each.table, table) && each.isOfJob && !each.wasAnchored && each.atMs > sinceMs,
    );
  }

  #note(table: string, shape: string, anchors: readonly string[], isIdle: boolean, atMs: number): void {
    const key = `${table} ${shape}`;
    const known = this.#statements.get(key) ?? { table, anchors, wasAnchored: false, isOfJob: false, atMs };
    known.atMs = atMs;
    known.anchors = known.anchors.filter((each) => anchors.includes(each));
    known.wasAnchored ||= anchors.length > 0 && !isIdle;
    known.isOfJob ||= isIdle;
    this.#isFull ||= this.#statements.size === STATEMENTS_MAX;
    if (!this.#isFull) this.#statements.set(key, known);
  }
}

export function hasRows({ outcome }: Step): boolean {
  return !NO_ROWS.test(outcome);
}

function tablesOf({ accesses = [] }: Request): string[] {
  return accesses.flatMap(({ kind, name }) => (kind === 'read' ? [] : name));
}

/** It locks its row until the commit. */
function isIncrement({ accesses = [] }: Request): boolean {
  return accesses.some(({ increments }) => increments?.length);
}
