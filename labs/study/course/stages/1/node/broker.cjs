const { reply, run } = require('./machine.cjs');

class Broker {
  recover() {
    this.records = [];
  }

  produce(request) {
    const offset = this.records.length;
    for (const record of request.records) this.records.push(record);
    reply(request, { offset });
  }

  fetch(request) {
    const records = this.records.slice(request.offset, request.offset + request.max);
    reply(request, { records, start: 0, end: this.records.length });
  }
}

run(Broker);
