const { appendEntry, recoverEntries } = require('./entries.cjs');
const { after, disk, reply, run } = require('./machine.cjs');

class Broker {
  /** The requests that the next fsync will acknowledge. */
  waiting = [];

  recover() {
    this.records = recoverEntries('log').flatMap(({ entry }) => entry);
    this.flushed = this.records.length;
  }

  produce(request) {
    const offset = this.records.length;
    appendEntry('log', request.records);
    for (const record of request.records) this.records.push(record);
    // The timer fires after the requests that are already queued, so they share its fsync.
    if (this.waiting.length === 0) after(0, () => this.flush());
    this.waiting.push({ request, offset });
  }

  flush() {
    disk.fsync('log');
    this.flushed = this.records.length;
    for (const { request, offset } of this.waiting.splice(0)) reply(request, { offset });
  }

  fetch(request) {
    const end = this.flushed;
    const records = this.records.slice(request.offset, Math.min(request.offset + request.max, end));
    reply(request, { records, start: 0, end });
  }
}

run(Broker);
