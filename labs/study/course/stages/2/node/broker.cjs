const { disk, reply, run } = require('./machine.cjs');

class Broker {
  recover() {
    const lines = disk.read('log').toString().split('\n').slice(0, -1);
    this.records = lines.flatMap((line) => JSON.parse(line));
  }

  produce(request) {
    const offset = this.records.length;
    // JSON escapes line breaks, so one line is one batch.
    disk.append('log', `${JSON.stringify(request.records)}\n`);
    for (const record of request.records) this.records.push(record);
    reply(request, { offset });
  }

  fetch(request) {
    const records = this.records.slice(request.offset, request.offset + request.max);
    reply(request, { records, start: 0, end: this.records.length });
  }
}

run(Broker);
