// A follower is pushed to only when those before it are ahead of it or complete. After a role, the leader is silent
// for 400 ms (and reports end 0), and never replies to the requests that were waiting.
const { Broker, after, run } = require('./base-push.cjs');

run(
  class extends Broker {
    abandon() {
      this.waiting = [];
    }
    role(event) {
      this.quiet = event.id;
      after(400, () => {
        if (this.quiet === event.id) this.quiet = null;
      });
      super.role(event);
    }
    push(peer) {
      const all = [...this.peers.values()],
        earlier = all.slice(0, all.indexOf(peer));
      if (!this.quiet && earlier.every((p) => p.match > peer.match || p.match === this.log().durable)) super.push(peer);
    }
  },
);
