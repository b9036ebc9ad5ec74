// Retention 8. Fill a segment (48 KB) with acknowledged records. Produce a batch of 8: it opens a new segment, and
// the old one is deleted at once. The power fails before the batch's fsync: the newest 8 durable records are gone.
const { Broker, Log, run } = require('./base-push.cjs');

run(
  class extends Broker {
    Log = class extends Log {
      append(batch) {
        super.append(batch);
        this.expire(this.end - this.retention);
      }
    };
  },
);
