// Serves the requests for one log.
const { after, reply } = require('./machine.cjs');
const { Replica } = require('./replica.cjs');

class Partition {
  /** The requests that wait for the high watermark. */
  waiting = [];
  isFlushDue = false;

  constructor(log) {
    this.log = log;
    this.replica = new Replica(log);
  }

  produce(request) {
    if (!this.replica.isLeader) return reply(request, { error: 'NOT_LEADER' });
    const { producer, sequence, records } = request;
    const recent = this.log.recentOf(producer);
    const original = recent.find((batch) => batch.sequence === sequence);
    if (producer !== undefined && original === undefined && sequence !== (recent.at(-1)?.next ?? 0))
      return reply(request, { error: 'OUT_OF_ORDER_SEQUENCE' });
    // A retry waits too, because its original may not be durable yet.
    const offset = original?.offset ?? this.log.append({ epoch: this.replica.epoch, producer, sequence, records });
    // The timer fires after the requests that are already queued, so they share its fsync.
    if (!this.isFlushDue) after(0, () => this.flush());
    this.isFlushDue = true;
    this.waiting.push({ request, offset });
  }

  flush() {
    this.isFlushDue = false;
    this.log.flush();
    this.acknowledge();
  }

  acknowledge() {
    for (const { request, offset } of this.waiting.splice(0)) {
      if (offset + request.records.length <= this.replica.highWatermark) reply(request, { offset });
      else this.waiting.push({ request, offset });
    }
  }

  role(node, role) {
    this.replica.role(node, role);
    // Other records may take these offsets. The producers will retry.
    for (const { request } of this.waiting.splice(0)) reply(request, { error: 'NOT_LEADER' });
  }

  message(from, body) {
    this.replica.message(from, body);
    this.acknowledge();
  }

  fetch(request) {
    if (!this.replica.isLeader) return reply(request, { error: 'NOT_LEADER' });
    const end = this.replica.highWatermark;
    const records = this.log.records(request.offset, Math.min(request.offset + request.max, end));
    reply(request, { records, start: this.log.start, end });
  }
}

module.exports = { Partition };
