// Within one epoch: n1's push of A to n2 is delayed, and its resend arrives. B is copied and acknowledged. Then the
// first push arrives, and n2 cuts off everything after A. n2 is elected before the next heartbeat (100 ms, or n1 is
// cut off) repairs that. B is lost.
const { Broker, endOf, run } = require('./base-push.cjs');

run(
  class extends Broker {
    copy(log, batches) {
      super.copy(log, batches);
      if (batches.length && endOf(batches.at(-1)) < log.end) log.truncate(endOf(batches.at(-1)));
    }
  },
);
