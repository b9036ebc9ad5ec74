// Replicates a log. Followers pull from the leader, and each pull tells the leader how much they have made durable.
const { after, send } = require('./machine.cjs');

const POLL_MS = 20;
const PULL_RECORDS = 500;

class Replica {
  /** A node without a role is a leader without followers. */
  isLeader = true;
  followerEnds = new Map();

  constructor(log) {
    this.log = log;
  }

  get highWatermark() {
    return Math.min(this.log.flushed, ...this.followerEnds.values());
  }

  role(node, { leader, followers }) {
    if (this.leader === undefined) after(0, () => this.poll());
    this.leader = leader;
    this.isLeader = leader === node;
    // A follower may have lost its disk, so its earlier progress no longer counts.
    this.followerEnds = new Map(followers.map((follower) => [follower, 0]));
  }

  /** Any message can be lost, so a follower keeps pulling. */
  poll() {
    if (!this.isLeader) this.pull();
    after(POLL_MS, () => this.poll());
  }

  pull() {
    this.log.flush();
    send(this.leader, { type: 'pull', offset: this.log.end });
  }

  message(from, body) {
    if (body.type === 'pull') this.onPull(from, body);
    else this.onResponse(body);
  }

  onPull(follower, { offset }) {
    if (!this.isLeader || !this.followerEnds.has(follower)) return;
    this.followerEnds.set(follower, Math.max(offset, this.followerEnds.get(follower)));
    const batches = this.log.batches(offset, offset + PULL_RECORDS);
    if (batches.length > 0) send(follower, { type: 'batches', offset, batches });
  }

  onResponse({ offset, batches }) {
    // A repeated pull gets a second response, which no longer fits the log.
    if (offset !== this.log.end) return;
    for (const batch of batches) this.log.append(batch);
    this.pull();
  }
}

module.exports = { Replica };
