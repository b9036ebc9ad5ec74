// Produce A; the power fails before its fsync and leaves zeros in its place. Recovery takes an all-zero tail for
// harmless padding and keeps it. Produce B, acknowledged. Restart: the scan stops at the zeros, and B is lost.
const { Broker, Log, run } = require('./base-push.cjs');

run(
  class extends Broker {
    Log = class extends Log {
      repair(bytes) {
        if (bytes.subarray(this.size).some((byte) => byte)) super.repair();
        else this.size = bytes.length;
      }
    };
  },
);
