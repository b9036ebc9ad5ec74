// After each role the leader offers its log again from offset 0, so no search for the divergence is needed. A node
// tells an outdated sender of the newer epoch, and an old leader then steps down without having had a role.
const { Broker, run } = require('./base-push.cjs');

run(
  class extends Broker {
    newPeer(name) {
      return { ...super.newPeer(name), next: 0 };
    }
    message(event) {
      const { from, body } = event;
      if (body.batches && body.epoch < this.epoch) return this.post(from, { fenced: true, leader: this.leader });
      if (!body.fenced) return super.message(event);
      if (body.epoch <= this.epoch || body.leader === this.node) return;
      this.abandon();
      this.leads = false;
      this.peers = new Map();
    }
  },
);
