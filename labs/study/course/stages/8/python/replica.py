"""Replicates a log. Followers pull from the leader, and each pull tells the leader how much they have made durable."""

from __future__ import annotations

from log import Log
from machine import after, send

POLL_MS = 20
PULL_RECORDS = 500


class Replica:
    def __init__(self, log: Log) -> None:
        self.log = log
        # A node without a role is a leader without followers.
        self.is_leader = True
        self.leader = ""
        self.follower_ends: dict[str, int] = {}

    @property
    def high_watermark(self) -> int:
        return min([self.log.flushed, *self.follower_ends.values()])

    def role(self, node: str, role: dict) -> None:
        if not self.leader:
            after(0, self._poll)
        self.leader = role["leader"]
        self.is_leader = self.leader == node
        # A follower may have lost its disk, so its earlier progress no longer counts.
        self.follower_ends = dict.fromkeys(role["followers"], 0)

    def _poll(self) -> None:
        """Any message can be lost, so a follower keeps pulling."""
        if not self.is_leader:
            self._pull()
        after(POLL_MS, self._poll)

    def _pull(self) -> None:
        self.log.flush()
        send(self.leader, {"type": "pull", "offset": self.log.end})

    def message(self, sender: str, body: dict) -> None:
        if body["type"] == "pull":
            self._on_pull(sender, body)
        else:
            self._on_response(body)

    def _on_pull(self, follower: str, pull: dict) -> None:
        if not self.is_leader or follower not in self.follower_ends:
            return
        offset = pull["offset"]
        self.follower_ends[follower] = max(offset, self.follower_ends[follower])
        if batches := self.log.batches(offset, offset + PULL_RECORDS):
            send(follower, {**pull, "type": "batches", "batches": batches})

    def _on_response(self, response: dict) -> None:
        # A repeated pull gets a second response, which no longer fits the log.
        if response["offset"] != self.log.end:
            return
        for batch in response["batches"]:
            self.log.append(batch)
        self._pull()
