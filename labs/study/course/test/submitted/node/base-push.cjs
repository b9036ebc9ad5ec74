// Stage 9. The leader pushes durable batches, one exchange at a time; followers match logs as in Raft.
const { disk, reply, after, send, crc32, run } = require('../../../stages/0/node/machine.cjs');
const { Log, frame, scan, endOf } = require('./base-log.cjs');

class Broker {
  Log = Log;
  logs = new Map();
  generations = new Map();
  offsets = new Map();
  peers = new Map();
  waiting = [];
  leads = true;
  epoch = 0;
  watermark = 0;
  tickets = 0;

  recover({ node, retention }) {
    Object.assign(this, { node, retention });
    const bytes = disk.read('groups');
    if (bytes.length)
      this.settleGroups(
        scan(bytes, (e) => this.apply(e)),
        bytes.length,
      );
  }
  log(partition = 0) {
    if (!this.logs.has(partition)) this.logs.set(partition, new this.Log(partition, this.retention));
    return this.logs.get(partition);
  }
  visible(log) {
    return this.peers.size ? this.watermark : log.durable;
  }
  produce(request) {
    if (!this.leads) return reply(request, { error: 'NOT_LEADER' });
    const { producer, sequence, records } = request,
      log = this.log(request.partition);
    if (producer != null) {
      const recent = log.recent(producer),
        last = recent.at(-1),
        original = recent.find((b) => b.sequence === sequence);
      if (original) return this.wait(request, log, original.offset);
      if (sequence !== (last ? last.sequence + last.count : 0))
        return reply(request, { error: 'OUT_OF_ORDER_SEQUENCE' });
    }
    const offset = log.end;
    log.append({ offset, epoch: this.epoch, producer, sequence, records });
    this.wait(request, log, offset);
    if (!this.flushing) after(8, () => this.flush());
    this.flushing = true;
  }
  wait(request, log, offset) {
    this.waiting.push({ request, log, offset });
    this.release();
  }
  release() {
    this.waiting = this.waiting.filter(({ request, log, offset }) => {
      if (offset + request.records.length > this.visible(log)) return true;
      reply(request, { offset });
      return false;
    });
  }
  flush() {
    this.flushing = false;
    for (const log of this.logs.values()) log.sync();
    if (this.leads) this.release();
    this.pump();
  }
  fetch(request) {
    if (!this.leads) return reply(request, { error: 'NOT_LEADER' });
    const { offset, max } = request,
      log = this.log(request.partition),
      end = this.visible(log);
    const to = Math.min(end, offset + max);
    const records = log.read(offset, to).flatMap((b) => b.records.slice(Math.max(0, offset - b.offset), to - b.offset));
    reply(request, { records, start: log.start, end });
  }

  route(request) {
    reply(request, { partition: crc32(request.key) % request.partitions });
  }
  settleGroups(intact, size) {
    if (intact < size) disk.truncate('groups', intact);
    disk.fsync('groups');
  }
  apply(e) {
    if ('generation' in e) this.generations.set(e.group, e.generation);
    else this.offsets.set(`${e.partition}:${e.group}`, e.offset);
  }
  store(entry) {
    disk.append('groups', frame(entry));
    disk.fsync('groups');
    this.apply(entry);
  }
  stored({ group, partition }) {
    return this.offsets.get(`${partition}:${group}`) ?? -1;
  }
  nextGeneration(group) {
    return (this.generations.get(group) ?? 0) + 1;
  }
  join(request) {
    const generation = this.nextGeneration(request.group);
    this.store({ group: request.group, generation });
    reply(request, { generation });
  }
  commit(request) {
    const { group, generation, partition, offset } = request;
    if (generation !== this.generations.get(group)) return reply(request, { error: 'ILLEGAL_GENERATION' });
    this.store({ group, partition, offset });
    reply(request);
  }
  committed(request) {
    reply(request, { offset: this.stored(request) });
  }

  role({ leader, followers, epoch, now }) {
    this.abandon();
    Object.assign(this, { leader, epoch, since: now, leads: leader === this.node, watermark: 0 });
    this.log().sync();
    const peers = (this.peers = new Map(this.leads ? followers.map((name) => [name, this.newPeer(name)]) : []));
    const tick = () => {
      if (peers !== this.peers || !peers.size) return;
      for (const peer of peers.values()) this.push(peer);
      after(100, tick);
    };
    tick();
  }
  abandon() {
    for (const { request } of this.waiting.splice(0)) reply(request, { error: 'NOT_LEADER' });
  }
  newPeer(name) {
    return { name, next: this.log().durable, match: 0, ticket: null };
  }
  post(to, body) {
    send(to, { ...body, epoch: this.epoch });
  }
  pump() {
    for (const peer of this.peers.values()) if (!peer.ticket && peer.match < this.log().durable) this.push(peer);
  }
  push(peer) {
    const log = this.log(),
      batches = log.read(peer.next, log.durable),
      at = batches[0]?.offset ?? peer.next;
    peer.ticket ??= `${this.since}.${++this.tickets}`;
    this.post(peer.name, { ticket: peer.ticket, at, previous: log.epochAt(at - 1).epoch, batches });
  }
  message({ from, body }) {
    if (body.epoch !== this.epoch) return;
    if (body.batches) {
      if (from === this.leader) this.post(from, { ...this.onPush(body), ticket: body.ticket });
    } else if (this.peers.get(from)?.ticket === body.ticket) this.onAnswer(this.peers.get(from), body);
  }
  matches(at, previous) {
    return this.log().epochAt(at - 1).epoch === previous;
  }
  onPush({ at, previous, batches }) {
    const log = this.log();
    if (at > log.end) return { ok: false, next: log.end };
    if (!this.matches(at, previous)) return { ok: false, next: log.epochAt(at - 1).offset };
    this.copy(log, batches);
    log.sync();
    return { ok: true, next: batches.length ? endOf(batches.at(-1)) : at };
  }
  copy(log, batches) {
    for (const batch of batches) {
      if (batch.offset < log.end && log.epochAt(batch.offset).epoch !== batch.epoch) log.truncate(batch.offset);
      if (batch.offset === log.end) log.append(batch);
    }
  }
  confirmed(_peer, { ok, next }) {
    return ok ? next : 0;
  }
  onAnswer(peer, answer) {
    Object.assign(peer, { ticket: null, next: answer.next, match: this.confirmed(peer, answer) });
    this.watermark = Math.max(this.watermark, Math.min(...[...this.peers.values()].map((p) => p.match)));
    this.release();
    this.pump();
  }
}
module.exports = { Broker, Log, endOf, disk, reply, after, run };
if (require.main === module) run(Broker);
