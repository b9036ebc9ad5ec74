// P produces sequence 0 and goes idle. Q fills the segment (48 KB), so P is in the next one's snapshot. Restart.
// Q fills another segment: the new snapshot has only producers that this process saw write. Restart again.
// P retries sequence 0, and it is stored twice (or P's next batch gets OUT_OF_ORDER_SEQUENCE).
const { Broker, Log, run } = require('./base-push.cjs');

run(
  class extends Broker {
    Log = class extends Log {
      restore(snapshot) {
        super.restore({ ...snapshot, producers: [] });
        this.restored = new Map(snapshot.producers);
      }
      recent(producer) {
        return this.producers.get(producer) ?? this.restored.get(producer) ?? [];
      }
    };
  },
);
