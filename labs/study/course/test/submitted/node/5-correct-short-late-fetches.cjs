// A fetch is answered during a later event, with at most seven records, and never across a multiple of seven.
const { Broker, after, run } = require('./base-push.cjs');

run(
  class extends Broker {
    fetch(request) {
      after(3, () => super.fetch({ ...request, max: Math.min(request.max, 7 - (request.offset % 7)) }));
    }
  },
);
