// P sends batches A and B, which reach n2 in one push (one group commit, or a catch-up). n2 updates P's state once
// per push, from its last batch. n2 becomes leader without a restart. P retries A, one of its last five batches,
// and gets OUT_OF_ORDER_SEQUENCE instead of the original offset.
const { Broker, run } = require('./base-push.cjs');

run(
  class extends Broker {
    copy(log, batches) {
      const latest = new Map();
      log.remember = (batch) => latest.set(batch.producer, batch);
      super.copy(log, batches);
      delete log.remember;
      for (const batch of latest.values()) log.remember(batch);
    }
  },
);
