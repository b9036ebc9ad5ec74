/** When a service handles the messages that it has polled, and which of them it may commit. */
import { handle } from './handler.ts';
import { isBad, type Message } from './sources.ts';
import type { Instance } from './work.ts';

const FLUSH_SIZE = 50;
const BATCH_SIZE = 10;

interface Loop {
  accept(messages: readonly Message[]): Promise<void>;
  commit(): Promise<unknown>;
  /** Forgets all messages, before the service stops or loses its partitions. Returns those that it has not begun. */
  release(): Promise<Message[]>;
}

/** Handles the messages between two polls, in concurrent groups or in batches. */
export function groupLoop(instance: Instance): Loop {
  const { service, source, stage } = instance;
  const [waiting, handled]: [Message[], Message[]] = [[], []];
  const commit = (): Promise<unknown> => source.commit(handled.splice(0));
  const isBatch = stage.loop === 'batches';
  let flushAtMs = 0;
  const handleNext = async (): Promise<void> => {
    const group = waiting.slice(0, isBatch ? BATCH_SIZE : stage.concurrency);
    const badAt = stage.bug === 'drops-rest-after-bad-record' ? group.findIndex(isBad) : -1;
    if (badAt >= 0) group.splice(badAt + 1);
    const units = isBatch ? [group] : group.map((message) => [message]);
    const results = await Promise.all(units.map((messages) => handle(instance, messages)));
    const dropsRest = badAt >= 0 || (stage.bug === 'drops-rest-after-error' && results.includes('dead-lettered'));
    if (results.includes('redeliver')) source.redeliver(waiting.splice(0));
    else handled.push(...waiting.splice(0, dropsRest ? Infinity : group.length));
    if (stage.commit === 'each') await commit();
  };
  return {
    commit,
    async accept(messages) {
      if (waiting.length === 0) flushAtMs = service.now() + stage.flushMs;
      waiting.push(...messages);
      if (service.now() < flushAtMs && waiting.length < FLUSH_SIZE) return;
      while (waiting.length > 0) await handleNext();
    },
    async release() {
      handled.splice(0);
      return waiting.splice(0);
    },
  };
}

/** Workers take messages from a queue in memory. It commits the finished prefix of each lane. */
export function poolLoop(instance: Instance): Loop {
  const { source, stage } = instance;
  const waiting: Message[] = [];
  /** The messages that are begun and not committed, in the order of delivery, and whether each is finished. */
  const begun = new Map<Message, boolean>();
  const workers = new Set<Promise<unknown>>();
  const work = async (): Promise<void> => {
    for (let message = waiting.shift(); message !== undefined; message = waiting.shift()) {
      begun.set(message, false);
      await handle(instance, [message]);
      begun.set(message, true);
    }
  };
  const commit = (): Promise<unknown> => {
    const blocked = new Set<number>();
    const finished: Message[] = [];
    for (const [message, isFinished] of begun) {
      if (!isFinished) blocked.add(source.laneOf(message));
      else if (!blocked.has(source.laneOf(message)) || stage.bug === 'pool-commits-out-of-order')
        finished.push(message);
    }
    for (const message of finished) begun.delete(message);
    return source.commit(finished);
  };
  return {
    commit,
    async accept(messages) {
      waiting.push(...messages);
      while (waiting.length > 0 && workers.size < stage.concurrency) {
        const worker: Promise<unknown> = work().then(() => workers.delete(worker));
        workers.add(worker);
      }
    },
    async release() {
      const unprocessed = waiting.splice(0);
      await Promise.all(workers);
      await commit();
      return unprocessed;
    },
  };
}
