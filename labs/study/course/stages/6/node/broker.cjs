const { Log } = require('./log.cjs');
const { after, reply, run } = require('./machine.cjs');

class Broker {
  /** The requests that the next fsync will acknowledge. */
  waiting = [];

  recover({ retention }) {
    this.log = new Log(0, retention);
  }

  produce(request) {
    const { producer, sequence, records } = request;
    const recent = this.log.recentOf(producer);
    const original = recent.find((batch) => batch.sequence === sequence);
    if (producer !== undefined && original === undefined && sequence !== (recent.at(-1)?.next ?? 0))
      return reply(request, { error: 'OUT_OF_ORDER_SEQUENCE' });
    // A retry waits too, because its original may not be durable yet.
    const offset = original?.offset ?? this.log.append({ producer, sequence, records });
    // The timer fires after the requests that are already queued, so they share its fsync.
    if (this.waiting.length === 0) after(0, () => this.flush());
    this.waiting.push({ request, offset });
  }

  flush() {
    this.log.flush();
    for (const { request, offset } of this.waiting.splice(0)) reply(request, { offset });
  }

  fetch(request) {
    const end = this.log.flushed;
    const records = this.log.records(request.offset, Math.min(request.offset + request.max, end));
    reply(request, { records, start: this.log.start, end });
  }
}

run(Broker);
