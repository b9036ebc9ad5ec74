// Epoch 1: n1 is cut off, and X waits at offset 0. Epoch 2: n2 leads and commits Y at offset 0; n1 follows and
// replaces X with Y. Epoch 3: n1, which never restarted, leads again. Its high watermark passes X's old place, and
// it acknowledges the old request for X with offset 0, where Y is.
const { Broker, run } = require('./base-push.cjs');

run(
  class extends Broker {
    abandon() {}
  },
);
