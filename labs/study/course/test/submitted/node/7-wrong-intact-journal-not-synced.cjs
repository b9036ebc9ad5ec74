// Join, commit 3. Commit 7, killed between the append and the fsync. After the restart, `committed` returns 7.
// The power fails before another join or commit. Now `committed` returns 3.
const { Broker, run } = require('./base-push.cjs');

run(
  class extends Broker {
    settleGroups(intact, size) {
      if (intact < size) super.settleGroups(intact, size);
    }
  },
);
