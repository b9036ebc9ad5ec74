const { Groups } = require('./groups.cjs');
const { Log } = require('./log.cjs');
const { crc32, reply, run } = require('./machine.cjs');
const { Partition } = require('./partition.cjs');

class Broker {
  partitions = new Map();

  recover({ retention }) {
    this.retention = retention;
    this.groups = new Groups();
  }

  /** A partition is created or recovered on its first use. */
  partition(number) {
    if (!this.partitions.has(number)) this.partitions.set(number, new Partition(new Log(number, this.retention)));
    return this.partitions.get(number);
  }

  produce(request) {
    this.partition(request.partition).produce(request);
  }

  fetch(request) {
    this.partition(request.partition).fetch(request);
  }

  route(request) {
    reply(request, { partition: crc32(request.key) % request.partitions });
  }

  join(request) {
    reply(request, this.groups.join(request));
  }

  commit(request) {
    reply(request, this.groups.commit(request));
  }

  committed(request) {
    reply(request, this.groups.committed(request));
  }
}

run(Broker);
