/**
 * The interface between the rules and a broker or proxy.
 *
 * Invariant: requests, rules and outcomes are plain JSON. The brokers of a cluster can therefore share one engine in
 * another process, and `times: 1` holds for the whole cluster.
 */
import type { Body, Subject } from './request-subjects.ts';
import type { Rule } from './rule.ts';

/** A summary of a client's request. */
export interface SeenRequest {
  /** The node id of the broker that the request was sent to. */
  readonly broker: number;
  /** Identifies the connection among those of that broker. */
  readonly connection: number;
  readonly api: string;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  readonly bytes: number;
  /** Empty for Produce and Fetch unless a rule or an observer needs their bodies decoded. */
  readonly subjects: readonly Subject[];
  readonly transactionalIds: readonly string[];
}

/** What happens to a request, after any delay or hold. */
export type Outcome = { readonly action: 'pass' | 'disconnect' } | Exclude<Rule, { action: 'delay' | 'hold' }>;

export interface RequestContext {
  /** The decoded request. Its byte fields are views that are valid only during the call. */
  readonly body?: Body | undefined;
  /** Called for a held request. Calls `listener` when the connection closes, and returns a function that removes it. */
  whenClosed(listener: () => void): () => void;
}

/** What a broker needs to know before it decodes a request. */
export interface FaultInterest {
  /** The rules that can still fire. */
  readonly rules: readonly Rule[];
  /** Which requests to `record`: none, all with Produce and Fetch left undecoded, or all fully decoded. */
  readonly recording: 'off' | 'brief' | 'full';
}

export interface FaultSource {
  /** Read for every request. */
  readonly interest: FaultInterest;
  /** Receives a request that matches no rule of `interest`. */
  record(request: SeenRequest, body?: Body): void;
  /** Receives a request that matches a rule of `interest`. It returns a promise while the request must wait. */
  decide(request: SeenRequest, context: RequestContext): Outcome | Promise<Outcome>;
}

export function matches(rule: Rule, request: SeenRequest): boolean {
  return (
    (rule.api === undefined || rule.api === request.api) &&
    (rule.broker === undefined || rule.broker === request.broker) &&
    (rule.clientId === undefined || rule.clientId === request.clientId) &&
    (rule.transactionalId === undefined || request.transactionalIds.includes(rule.transactionalId)) &&
    (!namesSubject(rule) || request.subjects.some((subject) => matchesSubject(rule, subject)))
  );
}

function namesSubject({ group, topic, partition }: Rule): boolean {
  return group !== undefined || topic !== undefined || partition !== undefined;
}

export function matchesSubject({ group, topic, partition }: Rule, subject: Subject): boolean {
  return (
    (group === undefined || group === subject.group) &&
    (topic === undefined || topic === subject.topic) &&
    (partition === undefined || partition === subject.partition)
  );
}
