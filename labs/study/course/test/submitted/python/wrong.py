"""Queues with one mistake each. labels.md gives the requirement that each one violates."""

import json

from broker import Broker
from machine import disk, reply
from storage import Groups, Log, frames


class Splitlines:
    """Reads JSON lines with str.splitlines, which also splits at U+0085, U+2028 and U+2029."""

    def recover(self, event):
        self.records = [record for line in disk.read("log").decode().splitlines() for record in json.loads(line)]

    def produce(self, request):
        disk.append("log", json.dumps(request["records"], ensure_ascii=False) + "\n")
        reply(request, offset=len(self.records))
        self.records += request["records"]

    def fetch(self, request):
        reply(request, start=0, end=len(self.records), records=self.records[request["offset"]:][:request["max"]])


class FsyncOnlyAfterRepair(Broker):
    """Recovery treats an intact log as durable, although a kill leaves its tail in the page cache."""

    class log_class(Log):
        def repair(self, file):
            data = disk.read(file)
            valid = list(frames(data))
            if valid[-1][2] < len(data):
                disk.truncate(file, valid[-1][2])
                disk.fsync(file)
            return valid


class FetchChecksFirstOffset(Broker):
    """A fetch that starts at a durable record can continue into records that await an fsync."""

    def read(self, log, offset, count, end):
        return log.records(offset, offset + count) if offset < end else []


class RetentionCountsUnsynced(Broker):
    """Retention runs on append, and counts records that are not durable yet."""

    class log_class(Log):
        def append(self, batch):
            super().append(batch)
            self.expire(self.end - self.retention)


class SnapshotKeepsLastBatch(Broker):
    """The snapshot in a segment header has one batch per producer instead of five."""

    class log_class(Log):
        def snapshot(self):
            return [{producer: recent[-1:] for producer, recent in self.producers.items()}, self.epochs]


class CompactionRenamesFirst(Broker):
    """The compacted group journal replaces the old one before it is durable."""

    class groups_class(Groups):
        def rewrite(self, data):
            disk.delete("tmp")
            disk.append("tmp", data)
            disk.rename("tmp", "groups")
            disk.fsync("groups")


class RetrySkipsFollowers(Broker):
    """A retry is acknowledged if the original is durable on the leader."""

    def retry(self, request, log, offset):
        if offset < log.durable:
            return reply(request, offset=offset)
        super().retry(request, log, offset)


class ResendsOnlyForProducers(Broker):
    """After the first probe of an epoch, the leader retransmits only while a produce request waits."""

    probed = None

    def probe(self):
        if self.waiting or self.probed != self.epoch:
            self.probed = self.epoch
            super().probe()


class RemembersFollowerPositions(Broker):
    """A reelected leader trusts a follower's old position until it responds, although its disk may be empty."""

    remembered = {}

    def role(self, event):
        known = {**self.remembered, **self.matched} if event["leader"] == self.node else {}
        self.remembered = {node: end for node, end in known.items() if node in event["followers"]}
        super().role(event)

    def watermark(self, log):
        known = {**self.remembered, **self.matched}
        return min([log.durable] + [known.get(node, 0) for node in self.followers])


class AcceptsOldAcks(Broker):
    """Appends are fenced by epoch, but acknowledgements are not."""

    def accepts(self, body):
        return body["kind"] == "ack" or super().accepts(body)


class TruncatesOnEveryAppend(Broker):
    """A delayed append of the current epoch truncates the follower to the leader's earlier end offset."""

    def on_append(self, node, body):
        self.reconciled = False
        super().on_append(node, body)


class TruncationLeavesSegments(Broker):
    """Truncation removes later segments from memory but not from disk, so a restart loads them again."""

    class log_class(Log):
        def truncate(self, offset):
            self.bases = [base for base in self.bases if base <= offset]
            super().truncate(offset)
