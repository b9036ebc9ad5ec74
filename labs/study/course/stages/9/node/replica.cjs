// Replicates a log. Followers pull from the leader, and each pull tells the leader how much they have made durable.
const { after, send } = require('./machine.cjs');

const POLL_MS = 20;
const PULL_RECORDS = 500;

class Replica {
  /** A node without a role is a leader without followers. */
  isLeader = true;
  epoch = 0;
  followerEnds = new Map();

  constructor(log) {
    this.log = log;
  }

  get highWatermark() {
    return Math.min(this.log.flushed, ...this.followerEnds.values());
  }

  role(node, { leader, followers, epoch }) {
    if (this.leader === undefined) after(0, () => this.poll());
    this.epoch = epoch;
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
    send(this.leader, { type: 'pull', epoch: this.epoch, offset: this.log.end, lastEpoch: this.log.lastEpoch });
  }

  message(from, body) {
    if (body.epoch !== this.epoch) return;
    if (body.type === 'pull') this.onPull(from, body);
    else this.onResponse(body);
  }

  onPull(follower, pull) {
    if (!this.isLeader || !this.followerEnds.has(follower)) return;
    const { offset, lastEpoch } = pull;
    // The logs match if the leader has the follower's last record, from the same epoch.
    const shared = this.log.endOf(lastEpoch);
    if (shared.epoch !== lastEpoch || shared.end < offset) return send(follower, { ...pull, type: 'diverged', shared });
    this.followerEnds.set(follower, Math.max(offset, this.followerEnds.get(follower)));
    const batches = this.log.batches(offset, offset + PULL_RECORDS);
    if (batches.length > 0) send(follower, { ...pull, type: 'batches', batches });
  }

  onResponse({ type, offset, lastEpoch, shared, batches }) {
    // A repeated pull gets a second response, which no longer fits the log.
    if (offset !== this.log.end || lastEpoch !== this.log.lastEpoch) return;
    if (type === 'diverged') this.log.truncate(Math.min(shared.end, this.log.endOf(shared.epoch).end));
    else for (const batch of batches) this.log.append(batch);
    this.pull();
  }
}

module.exports = { Replica };
