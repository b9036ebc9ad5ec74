// Join (generation 1), commit offset 5, join (generation 2). The paused consumer commits offset 5 again with
// generation 1, and gets success instead of ILLEGAL_GENERATION.
const { Broker, reply, run } = require('./base-push.cjs');

run(
  class extends Broker {
    commit(request) {
      if (this.stored(request) === request.offset) return reply(request);
      super.commit(request);
    }
  },
);
