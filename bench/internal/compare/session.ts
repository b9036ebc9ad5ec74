/** A running peer with a temporary data directory. */
import { randomFillSync } from 'node:crypto';
import { removeScratch, scratchDirectory } from '@mqlab/core/ports/real/scratch-directory.ts';
import type { LoadTarget } from '../load/peer-load.ts';
import { type ClusterShape, startCluster } from '../peers/cluster.ts';
import type { Peer, PeerDriver, PeerTopic, RunningPeer } from '../peers/peer.ts';

/** A peer that is installed on this machine. */
export interface System {
  readonly peer: Peer;
  readonly version: string;
  /** The server accepts any topic name and cannot be read from. */
  readonly isSink?: boolean;
  /** For another revision of mqlab, the path of its `core/cli/mqlab.js`. It is measured wherever mqlab is. */
  readonly otherLauncher?: string;
}

export interface Skipped {
  readonly name: string;
  readonly why: string;
}

/** Splits the peers into installed and skipped ones. */
export async function findSystems(peers: readonly Peer[]): Promise<{ systems: System[]; skipped: Skipped[] }> {
  const systems: System[] = [];
  const skipped: Skipped[] = [];
  for (const peer of peers) {
    const found = await peer.find();
    if (found.isThere) systems.push({ peer, version: found.version });
    else skipped.push({ name: peer.name, why: found.why });
  }
  return { systems, skipped };
}

let topicsMade = 0;
/** Larger than Kafka's index.interval.bytes, so that three appends write an index entry. */
const TOUCH_RECORD = randomFillSync(Buffer.alloc(5_000));
const TOUCHES = 3;
/** A server handles one connection's requests sequentially, so several connections are faster. */
const TOUCHING_PRODUCERS = 4;

export class Session {
  readonly system: System;
  readonly running: RunningPeer;
  readonly driver: PeerDriver;
  readonly dataDir: string;
  private isStopped = false;

  private constructor(system: System, running: RunningPeer, driver: PeerDriver, dataDir: string) {
    this.system = system;
    this.running = running;
    this.driver = driver;
    this.dataDir = dataDir;
  }

  /** @param givenDir A data directory that the caller reuses across sessions. */
  static open(system: System, flushBeforeAck: boolean, givenDir?: string): Promise<Session> {
    return Session.start(system, (dataDir) => system.peer.start({ dataDir, flushBeforeAck }), givenDir);
  }

  /** Starts a cluster of a Kafka-compatible peer. The driver does not support TLS. */
  static openCluster(system: System, shape: ClusterShape): Promise<Session> {
    return Session.start(system, (dataDir) => startCluster(system.peer, dataDir, shape));
  }

  private static async start(
    system: System,
    start: (dataDir: string) => Promise<RunningPeer>,
    givenDir?: string,
  ): Promise<Session> {
    const dataDir = givenDir ?? scratchDirectory(`bench-${system.peer.name}`);
    const { default: driver } = (await import(system.peer.driver.href)) as { default: PeerDriver };
    try {
      return new Session(system, await start(dataDir), driver, dataDir);
    } catch (error) {
      removeScratch(dataDir);
      throw error;
    }
  }

  get target(): LoadTarget {
    return { driver: this.system.peer.driver, address: this.running.address, pids: this.running.pids };
  }

  async newTopics(count: number, partitions: number): Promise<PeerTopic[]> {
    const run = topicsMade++;
    const topics = Array.from({ length: count }, (_, index) => ({
      name: `bench-${process.pid}-${run}-${index}`,
      partitions,
    }));
    if (!this.system.isSink) await this.driver.createTopics(this.running.address, topics);
    return topics;
  }

  async dropTopics(topics: readonly PeerTopic[]): Promise<void> {
    if (!this.system.isSink) await this.driver.deleteTopics?.(this.running.address, topics);
  }

  /** Sends one record to the topic's first partition and waits for the acknowledgement. */
  produceOne(topic: PeerTopic): Promise<void> {
    return this.sendOneEach([{ ...topic, partitions: 1 }], Buffer.from('the first record'));
  }

  /**
   * Writes a few records to every partition, so that one-time costs are not measured. Kafka's first append flushes the
   * leader epoch checkpoint (2 ms), and its first index entry allocates disk space (6 ms). With thousands of
   * partitions, these would dominate a short run.
   */
  async touch(topics: readonly PeerTopic[]): Promise<void> {
    const perProducer = Math.ceil(topics.length / TOUCHING_PRODUCERS);
    const shares = Array.from({ length: TOUCHING_PRODUCERS }, (_, index) =>
      topics.slice(index * perProducer, (index + 1) * perProducer),
    ).filter((share) => share.length > 0);
    for (let round = 0; round < TOUCHES; round++)
      await Promise.all(shares.map((share) => this.sendOneEach(share, TOUCH_RECORD)));
  }

  private async sendOneEach(topics: readonly PeerTopic[], value: Buffer): Promise<void> {
    const { address } = this.running;
    const producer = await this.driver.openProducer({ address, topics, acks: '1', batchBytes: 16_384, lingerMs: 0 });
    const sendTo = (topic: string, partition: number): Promise<void> =>
      new Promise((resolve, reject) => {
        producer.send(topic, partition, value, (error) => (error === null ? resolve() : reject(error)));
      });
    try {
      await Promise.all(
        topics.flatMap(({ name, partitions }) =>
          Array.from({ length: partitions }, (_, partition) => sendTo(name, partition)),
        ),
      );
    } finally {
      await producer.close();
    }
  }

  /** Stops the server, and deletes its data directory unless `keepData` is set. */
  async close(keepData = false): Promise<void> {
    if (this.isStopped) return;
    this.isStopped = true;
    try {
      // A clean shutdown matters only for data that is kept, and for the statistics that mqlab prints then.
      const { running } = this;
      if (keepData || running.transfer !== undefined || running.kill === undefined) await running.stop();
      else await running.kill();
    } finally {
      if (!keepData) removeScratch(this.dataDir);
    }
  }
}
