// Your message queue. machine.cjs calls one method per event, and also has your disk, timers and network.
const { reply, run } = require('./machine.cjs');

class Broker {
  /** Called once when the process starts. You need it from stage 2. */
  recover() {}

  /** Store `request.records`, and reply with `{ offset }`. */
  produce(request) {
    reply(request, { error: 'UNSUPPORTED' });
  }

  /** Reply with `{ records, start, end }`, where `records` has up to `request.max` records from `request.offset`. */
  fetch(request) {
    reply(request, { error: 'UNSUPPORTED' });
  }
}

run(Broker);
