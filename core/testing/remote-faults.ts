/**
 * A supervised broker's view of the fault engine in its parent process. There is one engine, so that `times: 1` holds
 * for a whole cluster.
 */
import {
  type FaultInterest,
  type FaultSource,
  matches,
  type Outcome,
  type RequestContext,
  type SeenRequest,
} from '../faults/fault-source.ts';
import type { Rule } from '../faults/rule.ts';
import type { Reply } from './control-protocol.ts';

export class RemoteFaults implements FaultSource {
  interest: FaultInterest = { rules: [], recording: 'off' };
  readonly #send: (reply: Reply) => void;
  readonly #pending = new Map<number, (outcome: Outcome) => void>();
  /** The rules that have fired here without the parent knowing yet, as JSON, by decision. */
  readonly #firedHere = new Map<number, string>();
  #parentInterest = this.interest;
  #decisions = 0;

  constructor(send: (reply: Reply) => void) {
    this.#send = send;
  }

  update(interest: FaultInterest): void {
    this.#parentInterest = interest;
    const rules = [...interest.rules];
    for (const fired of this.#firedHere.values()) {
      const at = rules.findIndex((rule) => JSON.stringify(rule) === fired);
      if (at >= 0) rules.splice(at, 1);
    }
    this.interest = { ...interest, rules };
  }

  settle(decision: number, outcome: Outcome): void {
    if (this.#firedHere.delete(decision)) this.update(this.#parentInterest);
    this.#pending.get(decision)?.(outcome);
    this.#pending.delete(decision);
  }

  record(request: SeenRequest): void {
    this.#send({ record: request });
  }

  decide(request: SeenRequest, context: RequestContext): Outcome | Promise<Outcome> {
    const decision = ++this.#decisions;
    this.#send({ decide: decision, request });
    const rules = this.interest.rules.filter((rule) => matches(rule, request));
    const [first] = rules;
    if (first !== undefined && isLocal(first)) {
      this.#firedHere.set(decision, JSON.stringify(first));
      this.update(this.#parentInterest);
      return first;
    }
    const canHold = rules.some(({ action }) => action === 'hold');
    const stopWatching = canHold ? context.whenClosed(() => this.#send({ closed: decision })) : undefined;
    return new Promise((resolve) => {
      this.#pending.set(decision, (outcome) => {
        stopWatching?.();
        resolve(outcome);
      });
    });
  }
}

/**
 * A rule that fires once on one broker needs no shared count. Deciding it here keeps `dropNextResponse` working while
 * the test process is blocked, for example in `execSync`.
 */
function isLocal(rule: Rule): rule is Extract<Rule, { action: 'drop-response' }> {
  return rule.action === 'drop-response' && rule.broker !== undefined && rule.skip === 0 && rule.times === 1;
}
