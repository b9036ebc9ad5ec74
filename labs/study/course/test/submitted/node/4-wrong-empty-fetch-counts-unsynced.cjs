// Produce A, acknowledged. Produce B, and before its fsync fetch offset 1 (a consumer that is caught up).
// The fast path for "nothing to read" replies end = 2. A power failure then removes B.
const { Broker, reply, run } = require('./base-push.cjs');

run(
  class extends Broker {
    fetch(request) {
      const log = this.log(request.partition);
      if (request.offset < log.durable) return super.fetch(request);
      reply(request, { records: [], start: log.start, end: log.end });
    }
  },
);
