// The log has several segments (say 150 KB); one push carries at most one. n2 returns empty and is unreachable until
// a new batch B is durable on n1 and n3. n2 then confirms the first segment, which n1 takes for its whole log as of
// that push. B is acknowledged. n2 is made leader at once, and lacks B and older records.
const { Broker, run } = require('./base-push.cjs');

run(
  class extends Broker {
    push(peer) {
      if (!peer.ticket) peer.target = this.log().durable;
      super.push(peer);
    }
    confirmed(peer, { ok, next }) {
      return ok ? Math.max(next, peer.target) : 0;
    }
  },
);
