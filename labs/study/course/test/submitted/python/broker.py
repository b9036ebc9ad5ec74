"""A queue for all nine stages. The leader pushes durable batches to each follower."""

import zlib

from machine import after, reply, run, send
from storage import Batch, Groups, Log


def check_sequence(recent, sequence):
    """Returns the original offset of a retry or None, and whether the sequence number is valid."""
    for first, _, offset in recent:
        if first == sequence:
            return offset, True
    return None, sequence == (recent[-1][0] + recent[-1][1] if recent else 0)


class Broker:
    log_class, groups_class = Log, Groups

    def recover(self, event):
        self.node = self.leader = event["node"]
        self.retention = event["retention"]
        self.logs, self.groups = {}, self.groups_class()
        self.waiting, self.followers, self.matched = [], [], {}
        self.epoch = 0
        self.scheduled = self.ticking = False

    def log(self, partition=0):
        if partition not in self.logs:
            self.logs[partition] = self.log_class(partition, self.retention)
        return self.logs[partition]

    def watermark(self, log):
        return min([log.durable] + [self.matched.get(node, 0) for node in self.followers])

    def produce(self, request):
        if self.leader != self.node:
            return reply(request, error="NOT_LEADER")
        log, producer, sequence = self.log(request["partition"]), request.get("producer"), request.get("sequence")
        if producer is not None:
            offset, valid = check_sequence(log.producers.get(producer, []), sequence)
            if not valid:
                return reply(request, error="OUT_OF_ORDER_SEQUENCE")
            if offset is not None:
                return self.retry(request, log, offset)
        self.waiting.append((request, log, log.end))
        log.append(Batch(log.end, request["records"], producer, sequence, self.epoch))
        if not self.scheduled:
            self.scheduled = True
            after(0, self.flush)

    def retry(self, request, log, offset):
        self.waiting.append((request, log, offset))
        self.acknowledge()

    def flush(self):
        self.scheduled = False
        for log in self.logs.values():
            log.sync()
        self.acknowledge()
        if self.leader == self.node and self.followers:
            self.replicate()

    def acknowledge(self):
        waiting, self.waiting = self.waiting, []
        for request, log, offset in waiting:
            if offset + len(request["records"]) <= self.watermark(log):
                reply(request, offset=offset)
            else:
                self.waiting.append((request, log, offset))

    def fetch(self, request):
        if self.leader != self.node:
            return reply(request, error="NOT_LEADER")
        log = self.log(request["partition"])
        end = self.watermark(log)
        reply(request, start=log.bases[0], end=end, records=self.read(log, request["offset"], request["max"], end))

    def read(self, log, offset, count, end):
        return log.records(offset, min(offset + count, end))

    def route(self, request):
        reply(request, partition=zlib.crc32(request["key"].encode(errors="surrogatepass")) % request["partitions"])

    def join(self, request):
        key = (request["group"],)
        self.groups.put(key, self.groups.values.get(key, 0) + 1)
        reply(request, generation=self.groups.values[key])

    def commit(self, request):
        if request["generation"] != self.groups.values.get((request["group"],)):
            return reply(request, error="ILLEGAL_GENERATION")
        self.groups.put((request["group"], request["partition"]), request["offset"])
        reply(request)

    def committed(self, request):
        reply(request, offset=self.groups.values.get((request["group"], request["partition"]), -1))

    def role(self, event):
        self.leader, self.followers, self.epoch = event["leader"], event["followers"], event["epoch"]
        self.matched, self.sent, self.reconciled = {}, {}, False
        self.log().sync()
        if self.leader != self.node:
            for request, _, _ in self.waiting:
                reply(request, error="NOT_LEADER")
            self.waiting = []
        self.acknowledge()
        self.probe()
        if not self.ticking:
            self.ticking = True
            after(100, self.tick)

    def tick(self):
        self.probe()
        after(100, self.tick)

    def tell(self, node, kind, **fields):
        send(node, {"kind": kind, "epoch": self.epoch, **fields})

    def message(self, event):
        if self.accepts(event["body"]):
            getattr(self, "on_" + event["body"]["kind"])(event["from"], event["body"])

    def accepts(self, body):
        return body["epoch"] == self.epoch

    def probe(self):
        """Requests the position of each lagging follower. The response triggers a retransmission."""
        if self.leader == self.node:
            for node in self.followers:
                if self.matched.get(node, -1) < self.log().durable:
                    self.sent.pop(node, None)
                    self.tell(node, "append", epochs=self.log().epochs, batches=[])

    def replicate(self):
        """Sends batches to each follower that has confirmed the previous ones."""
        log = self.log()
        for node, sent in self.sent.items():
            if sent <= self.matched[node] < log.durable:
                batches = log.batches(self.matched[node], log.durable)
                self.sent[node] = batches[-1].offset + len(batches[-1].records)
                self.tell(node, "append", epochs=log.epochs, batches=batches)

    def store(self, batches):
        log = self.log()
        for batch in map(Batch._make, batches):
            if batch.offset == log.end:
                log.append(batch)
        log.sync()

    def on_append(self, node, body):
        log = self.log()
        if not self.reconciled:
            # Two logs agree up to the lower end offset of their newest common epoch.
            ends = dict(body["epochs"])
            log.truncate(max((min(end, ends[epoch]) for epoch, end in log.epochs if epoch in ends), default=0))
            self.reconciled = True
        self.store(body["batches"])
        self.tell(node, "ack", end=log.durable)

    def on_ack(self, node, body):
        if self.leader == self.node and node in self.followers:
            self.matched[node] = max(self.matched.get(node, 0), body["end"])
            self.sent.setdefault(node, 0)
            self.acknowledge()
            self.replicate()


if __name__ == "__main__":
    run(Broker)
