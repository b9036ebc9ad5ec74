// n1 leads. n2 confirms batch B, but n3 is cut off, so B is not committed. n2 returns with an empty disk, and all
// get a role. Now messages to n2 are lost or delayed, and n3 copies B. n1 still counts n2's old confirmation, so it
// serves B and acknowledges its retry, although B is not on n2 and was never on all three disks at once.
const { Broker, run } = require('./base-push.cjs');

run(
  class extends Broker {
    newPeer(name) {
      return { ...super.newPeer(name), match: this.peers.get(name)?.match ?? 0 };
    }
  },
);
