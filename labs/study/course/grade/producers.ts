/**
 * The producers of a run.
 *
 * Invariant: a producer with unconfirmed batches sends no new ones, so it retries only its last five. Another producer
 * takes its place meanwhile.
 */
import type { Reply, RequestOf } from '../host/protocol.ts';
import { IN_FLIGHT_MAX, type StepOf } from '../plans/plan.ts';
import type { Node } from '../sim/node.ts';
import { type Context, call, msLeft, RETRY_MS } from './client.ts';
import type { SentRecord } from './ledger.ts';
import { requireError } from './violation.ts';

interface Batch {
  readonly request: RequestOf<'produce'>;
  readonly records: readonly SentRecord[];
  /** Of its first attempt. */
  readonly epoch: number;
  attempts: number;
  isAcknowledged: boolean;
}

interface Attempt {
  readonly lose?: 'request' | 'response';
  readonly followsGap?: boolean;
}

type Load = Omit<StepOf<'produce'>, 'do'>;

export class Producers {
  readonly #context: Context;
  readonly #hasSequences: boolean;
  /** Their producers have received no acknowledgement. */
  readonly #unconfirmed = new Set<Batch>();
  /** The last five batches of each producer and partition. */
  readonly #recent = new Map<string, Batch[]>();

  constructor(context: Context, hasSequences: boolean) {
    this.#context = context;
    this.#hasSequences = hasSequences;
  }

  /** The requests are queued at the node before this returns its promise. */
  async produce(load: Load): Promise<void> {
    const { batches: count = 1, partitions = [0], trouble } = load;
    const { cluster } = this.#context;
    const node = cluster.node(load.to);
    const producer = load.anonymous ? 'anonymous' : this.#freeProducer(load.producer ?? 1);
    const batches = Array.from({ length: count }, () =>
      partitions.map((each) => this.#create(producer, each, load)),
    ).flat();
    if (trouble === undefined && node === cluster.leader) return this.#deliver(batches);
    const attempts = (trouble === 'sent-again' ? [...batches, ...batches] : batches).flatMap((batch, at) => {
      if (trouble === 'sent-twice') return [this.#send(node, batch), this.#send(node, batch)];
      if (trouble === 'lost-request')
        return this.#send(node, batch, at < partitions.length ? { lose: 'request' } : { followsGap: true });
      return this.#send(node, batch, trouble === 'lost-response' ? { lose: 'response' } : {});
    });
    await Promise.all(attempts);
  }

  retry(includesConfirmed = false): Promise<void> {
    const recent = [...this.#recent.values()].flat();
    if (includesConfirmed) for (const batch of recent) this.#unconfirmed.add(batch);
    return this.#deliver(recent.filter((batch) => this.#unconfirmed.has(batch)));
  }

  /** A new leader may reject requests for a while. */
  async #deliver(batches: readonly Batch[]): Promise<void> {
    const { simulation, cluster } = this.#context;
    const [epoch, sentMs] = [cluster.epoch, simulation.world.timeMs];
    for (let left = batches; cluster.epoch === epoch; await simulation.sleep(RETRY_MS)) {
      const replies = await Promise.all(left.map((batch) => this.#send(cluster.leader, batch)));
      const rejection = replies.find((reply) => reply?.error !== undefined);
      if (!rejection || !cluster.isAvailable) return;
      if (msLeft(this.#context, sentMs) < 0) requireError('produce', rejection);
      left = left.filter((batch) => this.#unconfirmed.has(batch));
    }
  }

  #freeProducer(first: number): string {
    const busy = new Set([...this.#unconfirmed].map(({ request }) => request.producer));
    let number = first;
    while (busy.has(`p${number}`)) number++;
    return `p${number}`;
  }

  #create(producer: string, partition: number, { records: count = 1, text, variant = 0, anonymous }: Load): Batch {
    const { ledger, cluster } = this.#context;
    const records = Array.from({ length: count }, (_, at) => ledger.create(producer, partition, text, variant + at));
    const recent = this.#recent.get(`${producer} ${partition}`) ?? [];
    const last = recent.at(-1)?.request;
    const sequence = last === undefined ? 0 : last.sequence! + last.records.length;
    const hasSequence = this.#hasSequences && !anonymous;
    const identity = hasSequence ? { producer, sequence } : {};
    const request = { type: 'produce', partition, records: records.map((each) => each.text), ...identity } as const;
    const batch = { request, records, epoch: cluster.epoch, attempts: 0, isAcknowledged: false };
    if (hasSequence) {
      this.#unconfirmed.add(batch);
      this.#recent.set(`${producer} ${partition}`, [...recent, batch].slice(-IN_FLIGHT_MAX));
    }
    cluster.unacknowledged++;
    return batch;
  }

  async #send(node: Node, batch: Batch, { lose, followsGap }: Attempt = {}): Promise<Reply<'produce'> | null> {
    const { simulation, cluster, ledger } = this.#context;
    const { request } = batch;
    const about = { node: node.name, records: batch.records.map(({ name }) => name) };
    simulation.record({
      kind: 'produce',
      ...about,
      request,
      isRetry: batch.attempts++ > 0,
      isLost: lose === 'request',
    });
    if (lose === 'request') return null;
    ledger.delivered(batch.records, node);
    const { epoch } = cluster;
    return call(this.#context, node, request, (reply) => {
      simulation.record({ kind: 'acknowledge', ...about, reply, isLost: lose === 'response' });
      if (!cluster.isReplicated) requireError('produce', reply, followsGap ? 'OUT_OF_ORDER_SEQUENCE' : undefined);
      else if (cluster.mustRedirect(node) && cluster.epoch === epoch) requireError('produce', reply, 'NOT_LEADER');
      if (reply.error !== undefined) return;
      ledger.acknowledged(batch.records, reply.offset);
      if (!batch.isAcknowledged) cluster.acknowledged(node, batch.epoch);
      batch.isAcknowledged = true;
      if (lose !== 'response') this.#unconfirmed.delete(batch);
    });
  }
}
