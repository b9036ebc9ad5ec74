/** Confirms an early acknowledgement with a kill at that moment. The plan confirms the other suspicions. */
import { definitionOf, FAULTS } from '../faults/list.ts';
import type { Search } from '../faults/profile.ts';
import { destinationOf } from '../judge/failed-calls.ts';
import { type Event, eventsOf } from '../judge/history.ts';
import { EarlyAcknowledgements, type Suspicion } from '../judge/suspicions.ts';
import { channelTo, type Fault } from '../plan/fault.ts';
import type { Call, Interceptor } from '../rig/conversation.ts';

/**
 * Kills an instance, once in a run, when it has acknowledged a message whose request has not reached its destination.
 * A request that is already on its way would complete, so that kill would prove nothing.
 */
export class Watch {
  /** The suspicion for which it has killed. */
  confirmed: Suspicion | undefined;
  /** The scenario that is this kill alone, if no other fault had concerned the message by then. */
  #alone: Fault | undefined;
  readonly #search: Search;
  readonly #channel: Fault['watches'];
  readonly #rule = new EarlyAcknowledgements();
  /** Concerns the request that the proxy is about to forward. */
  #next: Suspicion | undefined;

  constructor(search: Search, channel: Fault['watches']) {
    this.#channel = channel;
    this.#search = search;
  }

  start(): void {
    const { observers, interceptors } = this.#search.rig.conversation;
    observers.add(this.#observe);
    interceptors.add(this.#intercept);
  }

  stop(): void {
    const { observers, interceptors } = this.#search.rig.conversation;
    observers.delete(this.#observe);
    interceptors.delete(this.#intercept);
  }

  /** What a run of this scenario has done so far. A replay kills only if it did. */
  played(scenario: Fault): Fault {
    const watches = this.confirmed && channelTo(this.confirmed.call!);
    const own = { ...scenario, watches };
    return this.#alone === undefined ? own : { ...this.#alone, watches, during: own };
  }

  readonly #observe = (event: Event): void => {
    const { rig, profile } = this.#search;
    for (const suspicion of this.#rule.observe(event)) {
      if (this.#channel !== '*' && this.#channel !== channelTo(suspicion.call!)) continue;
      const held = [...rig.conversation.held].find((call) => concerns(call, suspicion));
      if (held !== undefined) return this.#kill(held, suspicion);
      const isCleared = this.#channel === '*' && profile.deferred.has(destinationOf(suspicion.call!));
      if (suspicion.call === event && !isCleared) this.#next = suspicion;
    }
  };

  readonly #intercept: Interceptor = (call) => {
    const suspicion = this.#next;
    this.#next = undefined;
    if (suspicion === undefined || !concerns(call, suspicion)) return 'pass';
    this.#kill(call, suspicion);
    // A held request is dropped when its instance has ended.
    return Promise.resolve();
  };

  #kill({ instance, channel, points }: Call, suspicion: Suspicion): void {
    const { id, call } = suspicion;
    const fact = { type: 'killed-acknowledged', id, to: call!.to, isTopic: call!.type === 'published' } as const;
    this.stop();
    this.confirmed = suspicion;
    instance.kill();
    const kind = Object.keys(FAULTS).find((each) => definitionOf(each)!.confirms === suspicion.rule)!;
    const { conversation, settings } = this.#search.rig;
    const point = [...points].find(([message]) => message.id === id)![1];
    const isUntouched = eventsOf(conversation.history, 'fault').every(({ ids }) => ids?.includes(id) === false);
    if (isUntouched && this.#channel === '*')
      this.#alone = { kind, point, ...(settings.services.length > 1 && { service: instance.service }) };
    conversation.noteFault(instance.name, 'SIGKILL', fact, { kind, ids: [id], to: channel });
  }
}

function concerns({ instance, channel, points }: Call, { id, process, call }: Suspicion): boolean {
  const isOwn = instance.isAlive && instance.name === process && channel === channelTo(call!);
  return isOwn && [...points.keys()].some((message) => message.id === id);
}
