"""Queues that meet the requirements with different designs."""

import json

from broker import Broker, check_sequence
from machine import after, disk, reply

# These bytes never occur in UTF-8.
TERMINATOR, SEPARATOR = b"\xff", b"\xfe"


class SingleFile:
    """One file named log-START-END-SIZE, without checksums, segments or an index.

    A rename commits appends. A fetch does a binary search in the file. Retention copies the tail to a new file.
    """

    def recover(self, event):
        self.retention, self.waiting = event["retention"], []
        versions = [tuple(map(int, name.split("-")[1:])) for name in disk.list() if name.startswith("log-")]
        self.start, self.end, self.size = max(versions, default=(0, 0, 0))
        if versions:
            disk.truncate(self.file(), self.size)
            disk.fsync(self.file())
        self.clean()

    def file(self):
        return f"log-{self.start}-{self.end}-{self.size}"

    def live_files(self):
        return [self.file()]

    def clean(self):
        for name in disk.list():
            if name not in self.live_files():
                disk.delete(name)

    def produce(self, request):
        if not self.waiting:
            after(20, self.flush)
        self.waiting.append(request)

    def admit(self, request, records):
        """Adds the batch to the records of the next commit, and returns the fields of its response."""
        offset = self.end + len(records)
        records += request["records"]
        return {"offset": offset}

    def flush(self):
        records = []
        responses = [(request, self.admit(request, records)) for request in self.waiting]
        self.waiting = []
        if records:
            self.write(records)
        for request, fields in responses:
            reply(request, **fields)
        if self.end - self.start >= 2 * self.retention:
            self.compact()
        self.clean()

    def write(self, records):
        data = b"".join(b"%d" % offset + SEPARATOR + record.encode(errors="surrogatepass") + TERMINATOR
                        for offset, record in enumerate(records, self.end))
        self.publish(self.file(), data, self.start, self.end + len(records), self.size + len(data))

    def compact(self):
        data = TERMINATOR.join(disk.read(self.file()).split(TERMINATOR)[-self.retention - 1:])
        self.publish("tmp", data, self.end - self.retention, self.end, len(data))

    def publish(self, file, data, start, end, size):
        disk.append(file, data)
        disk.fsync(file)
        self.start, self.end, self.size = start, end, size
        disk.rename(file, self.file())

    def scan(self, position):
        """Yields (offset, bytes) for the records after a byte position. Position 0 includes the first record."""
        rest, partial = b"", position > 0
        while position < self.size:
            chunk = disk.read(self.file(), position, max(512, len(rest)))
            position += len(chunk)
            *entries, rest = (rest + chunk).split(TERMINATOR)
            for entry in entries:
                if not partial:
                    offset, record = entry.split(SEPARATOR)
                    yield int(offset), record
                partial = False

    def fetch(self, request):
        wanted, records = request["offset"], []
        if self.start <= wanted < self.end:
            low, high = 0, self.size
            while high - low > 2048:
                middle = (low + high) // 2
                offset, _ = next(self.scan(middle), (self.end, None))
                low, high = (middle, high) if offset <= wanted else (low, middle)
            for offset, record in self.scan(low):
                if offset >= wanted:
                    records.append(record.decode(errors="surrogatepass"))
                if len(records) == min(request["max"], 500):
                    break
        reply(request, start=self.start, end=self.end, records=records)


class VersionedProducerTable(SingleFile):
    """The log has no producer ids. Each commit writes a new producer table, which the log's rename selects."""

    def recover(self, event):
        super().recover(event)
        self.producers = json.loads(disk.read(f"producers-{self.end}") or "{}")

    def live_files(self):
        return [self.file(), f"producers-{self.end}"]

    def admit(self, request, records):
        if "producer" in request:
            recent = self.producers.setdefault(request["producer"], [])
            offset, valid = check_sequence(recent, request["sequence"])
            if not valid:
                return {"error": "OUT_OF_ORDER_SEQUENCE"}
            if offset is not None:
                return {"offset": offset}
            recent[:] = recent[-4:] + [[request["sequence"], len(request["records"]), self.end + len(records)]]
        return super().admit(request, records)

    def write(self, records):
        table = f"producers-{self.end + len(records)}"
        disk.append(table, json.dumps(self.producers))
        disk.fsync(table)
        super().write(records)


class Chain(Broker):
    """Each node copies its log to its successor. The lowest durable offset travels back along the chain."""

    successor = None

    def role(self, event):
        chain = [event["leader"], *event["followers"]]
        self.successor = dict(zip(chain, chain[1:])).get(self.node)
        self.predecessor = dict(zip(chain[1:], chain)).get(self.node)
        self.confirmed, self.position, self.forwarded = 0, None, 0
        super().role(event)

    def watermark(self, log):
        return min(log.durable, self.confirmed) if self.successor else log.durable

    def probe(self):
        self.position, self.forwarded = None, 0
        if self.successor:
            self.tell(self.successor, "append", batches=[])

    def replicate(self):
        log = self.log()
        if self.position is not None and self.forwarded <= self.position < log.durable:
            batches = log.batches(self.position, log.durable)
            self.forwarded = batches[-1].offset + len(batches[-1].records)
            self.tell(self.successor, "append", batches=batches)

    def advance(self):
        self.replicate()
        self.acknowledge()
        if self.predecessor:
            self.tell(self.predecessor, "ack", end=self.log().durable, confirmed=self.watermark(self.log()))

    def on_append(self, node, body):
        self.store(body["batches"])
        self.advance()

    def on_ack(self, node, body):
        self.position = max(self.position or 0, body["end"])
        self.confirmed = max(self.confirmed, body["confirmed"])
        self.advance()


class Pull(Broker):
    """Followers long-poll with their last epoch and end offset, as in KRaft. The leader detects divergence."""

    def role(self, event):
        self.polls = {}
        super().role(event)

    def tip(self):
        return (self.log().epochs or [[0, 0]])[-1]

    def probe(self):
        if self.node in self.followers:
            self.tell(self.leader, "poll", tip=self.tip())

    def on_poll(self, node, body):
        epoch, end = body["tip"]
        common = max((entry for entry in self.log().epochs if entry[0] <= epoch), default=[0, 0])
        if common[0] != epoch or common[1] < end:
            return self.tell(node, "diverged", tip=body["tip"], common=common)
        if end >= self.matched.get(node, 0):
            self.matched[node], self.polls[node] = end, body["tip"]
            self.acknowledge()
            self.replicate()

    def replicate(self):
        log = self.log()
        for node, (_, end) in list(self.polls.items()):
            if end < log.durable:
                self.tell(node, "batches", tip=self.polls.pop(node), batches=log.batches(end, log.durable))

    def on_diverged(self, node, body):
        if body["tip"] == self.tip():
            own = max((end for epoch, end in self.log().epochs if epoch <= body["common"][0]), default=0)
            self.log().truncate(min(own, body["common"][1]))
            self.probe()

    def on_batches(self, node, body):
        if body["tip"] == self.tip():
            self.store(body["batches"])
            self.probe()
