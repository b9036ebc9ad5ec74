/**
 * Holds the fault rules, counts their matches, and keeps delayed and held requests waiting.
 *
 * Invariants:
 * - Rules are tried in the order in which they were added. The first that fires hides the request from later rules.
 * - The rules, the waiting requests and the log are bounded. A request that cannot wait loses its connection.
 */
import type { Clock, Timer } from '../ports/clock.ts';
import {
  type FaultInterest,
  type FaultSource,
  matches,
  type Outcome,
  type RequestContext,
  type SeenRequest,
} from './fault-source.ts';
import type { Body } from './request-subjects.ts';
import { parseRule, type Rule, RuleError, type RuleInput } from './rule.ts';

export const RULES_MAX = 1000;
export const WAITING_REQUESTS_MAX = 1000;
export const WAITING_BYTES_MAX = 256 * 1024 * 1024;
/** A log entry keeps this many subjects and transactional ids. */
const LOGGED_SUBJECTS_MAX = 100;

const PASS: Outcome = { action: 'pass' };
const DISCONNECT: Outcome = { action: 'disconnect' };

interface FaultEngineOptions {
  /** How many of the latest requests `requests()` returns. Default: 0, which turns the log off. */
  readonly logSize?: number;
}

export interface LoggedRequest extends SeenRequest {
  /** Counts from 1. It also identifies the request while it is held. */
  readonly id: number;
  /** Milliseconds since the epoch. */
  readonly time: number;
  /** The rule that fired. */
  readonly fault: { readonly rule: number; readonly action: Rule['action'] } | null;
}

export type RuleStatus = Rule & {
  readonly id: number;
  /** Includes the skipped matches. Counting stops when the rule has fired `times` times. */
  readonly matched: number;
  readonly fired: number;
  readonly held: readonly LoggedRequest[];
};

/** `body` is the decoded request. Its byte fields are valid only during the call. */
type RequestObserver = (request: LoggedRequest, body: Body | undefined) => void;
type RequestPredicate = (request: SeenRequest, body: Body | undefined) => boolean;

interface Entry {
  readonly id: number;
  readonly rule: Rule;
  readonly when: RequestPredicate | undefined;
  matched: number;
  fired: number;
}

interface Waiting {
  readonly request: LoggedRequest;
  readonly finish: (outcome: Outcome) => void;
}

export class FaultEngine implements FaultSource {
  interest: FaultInterest = { rules: [], recording: 'off' };
  private readonly clock: Clock;
  private readonly logSize: number;
  private readonly entries = new Map<number, Entry>();
  private readonly waiting = new Set<Waiting>();
  private waitingBytes = 0;
  /** A ring: request N is at index (N − 1) mod `logSize`. */
  private readonly log: LoggedRequest[] = [];
  private readonly observers = new Set<RequestObserver>();
  private readonly interestListeners = new Set<(interest: FaultInterest) => void>();
  private lastRuleId = 0;
  private lastRequestId = 0;

  constructor(clock: Clock, options: FaultEngineOptions = {}) {
    this.clock = clock;
    this.logSize = options.logSize ?? 0;
    this.updateInterest();
  }

  /**
   * Adds a rule.
   *
   * @param when A further matcher, for callers in the same process.
   * @throws RuleError if the rule is invalid or there are too many.
   * @example
   * const { id } = engine.add({ api: 'OffsetCommit', action: 'hold' });
   * engine.release({ rule: id });
   */
  add(input: RuleInput, when?: RequestPredicate): RuleStatus {
    const rule = parseRule(input);
    if (this.entries.size >= RULES_MAX) throw new RuleError(null, `There are already ${RULES_MAX} rules; remove some`);
    const entry: Entry = { id: ++this.lastRuleId, rule, when, matched: 0, fired: 0 };
    this.entries.set(entry.id, entry);
    this.updateInterest();
    return this.statusOf(entry);
  }

  /** A rule that has finished firing is listed until it is removed. */
  list(): RuleStatus[] {
    return [...this.entries.values()].map((entry) => this.statusOf(entry));
  }

  /** Removes a rule and lets the requests that it delays or holds continue. Returns false for an unknown id. */
  remove(id: number): boolean {
    if (!this.entries.delete(id)) return false;
    this.updateInterest();
    for (const { request, finish } of [...this.waiting]) if (request.fault?.rule === id) finish(PASS);
    return true;
  }

  /** Removes all rules. The log is kept. */
  clear(): void {
    for (const id of [...this.entries.keys()]) this.remove(id);
  }

  /** Lets held requests continue: all of them, those of one rule, or one request. Returns their number. */
  release(which: { readonly rule?: number | undefined; readonly request?: number | undefined } = {}): number {
    const released = this.held(which.rule).filter(({ request }) => (which.request ?? request.id) === request.id);
    for (const { finish } of released) finish(PASS);
    return released.length;
  }

  /** The logged requests with an id above `afterId`, oldest first. */
  requests(afterId = 0): LoggedRequest[] {
    return this.log.filter(({ id }) => id > afterId).sort((a, b) => a.id - b.id);
  }

  /** Calls `observer` for every client request, before it is processed. Returns a function that removes it. */
  observe(observer: RequestObserver): () => void {
    this.observers.add(observer);
    this.updateInterest();
    return () => {
      this.observers.delete(observer);
      this.updateInterest();
    };
  }

  /** For copying `interest` to other processes. Returns a function that removes the listener. */
  onInterest(listener: (interest: FaultInterest) => void): () => void {
    this.interestListeners.add(listener);
    return () => this.interestListeners.delete(listener);
  }

  record(request: SeenRequest, body?: Body): void {
    this.notify(this.append(request, null), body);
  }

  decide(request: SeenRequest, context: RequestContext): Outcome | Promise<Outcome> {
    const entry = this.fire(request, context.body);
    const logged = this.append(request, entry === null ? null : { rule: entry.id, action: entry.rule.action });
    const rule = entry?.rule;
    let outcome: Outcome | Promise<Outcome>;
    if (rule?.action === 'delay') outcome = this.wait(logged, rule.ms, context);
    else if (rule?.action === 'hold') outcome = this.wait(logged, null, context);
    else outcome = rule ?? PASS;
    // Last, so that an observer can release the request.
    this.notify(logged, context.body);
    return outcome;
  }

  private fire(request: SeenRequest, body: Body | undefined): Entry | null {
    for (const entry of this.entries.values()) {
      if (isSpent(entry) || !matches(entry.rule, request) || entry.when?.(request, body) === false) continue;
      if (++entry.matched <= entry.rule.skip) continue;
      entry.fired++;
      if (isSpent(entry)) this.updateInterest();
      return entry;
    }
    return null;
  }

  /** `delayMs` is null for a held request. */
  private wait(request: LoggedRequest, delayMs: number | null, context: RequestContext): Outcome | Promise<Outcome> {
    const isFull = this.waiting.size >= WAITING_REQUESTS_MAX || this.waitingBytes + request.bytes > WAITING_BYTES_MAX;
    if (isFull) return DISCONNECT;
    return new Promise((resolve) => {
      let timer: Timer | undefined;
      let stopWatching: (() => void) | undefined;
      const waiting: Waiting = {
        request,
        finish: (outcome) => {
          if (!this.waiting.delete(waiting)) return;
          this.waitingBytes -= request.bytes;
          timer?.cancel();
          stopWatching?.();
          resolve(outcome);
        },
      };
      this.waiting.add(waiting);
      this.waitingBytes += request.bytes;
      if (delayMs === null) stopWatching = context.whenClosed(() => waiting.finish(DISCONNECT));
      else timer = this.clock.setTimer(delayMs, () => waiting.finish(PASS));
    });
  }

  private held(ruleId: number | undefined): Waiting[] {
    return [...this.waiting].filter(
      ({ request: { fault } }) => fault?.action === 'hold' && (ruleId ?? fault.rule) === fault.rule,
    );
  }

  private append(request: SeenRequest, fault: LoggedRequest['fault']): LoggedRequest {
    const logged: LoggedRequest = {
      id: ++this.lastRequestId,
      time: this.clock.now(),
      ...request,
      subjects: request.subjects.slice(0, LOGGED_SUBJECTS_MAX),
      transactionalIds: request.transactionalIds.slice(0, LOGGED_SUBJECTS_MAX),
      fault,
    };
    if (this.logSize > 0) this.log[(logged.id - 1) % this.logSize] = logged;
    return logged;
  }

  private notify(request: LoggedRequest, body: Body | undefined): void {
    for (const observer of this.observers) observer(request, body);
  }

  private statusOf({ id, rule, matched, fired }: Entry): RuleStatus {
    return { id, ...rule, matched, fired, held: this.held(id).map(({ request }) => request) };
  }

  private updateInterest(): void {
    const entries = [...this.entries.values()];
    // A spent rule keeps the log detailed, so that it shows the client's retry.
    const logging = entries.length > 0 ? 'full' : 'brief';
    this.interest = {
      rules: entries.filter((entry) => !isSpent(entry)).map(({ rule }) => rule),
      recording: this.observers.size > 0 ? 'full' : this.logSize > 0 ? logging : 'off',
    };
    for (const listener of this.interestListeners) listener(this.interest);
  }
}

function isSpent({ rule, fired }: Entry): boolean {
  return rule.times !== 'always' && fired >= rule.times;
}
