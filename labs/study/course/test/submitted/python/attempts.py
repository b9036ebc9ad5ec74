"""Runs a queue: python attempts.py NAME. Without a name, lists the names."""

import sys

import correct
import wrong
from broker import Broker
from machine import run

ATTEMPTS = {
    "2-wrong-unicode-splitlines": wrong.Splitlines,
    "3-wrong-fsync-only-after-repair": wrong.FsyncOnlyAfterRepair,
    "4-wrong-fetch-checks-first-offset": wrong.FetchChecksFirstOffset,
    "5-wrong-retention-counts-unsynced": wrong.RetentionCountsUnsynced,
    "6-wrong-snapshot-keeps-last-batch": wrong.SnapshotKeepsLastBatch,
    "7-wrong-compaction-renames-first": wrong.CompactionRenamesFirst,
    "8-wrong-retry-skips-followers": wrong.RetrySkipsFollowers,
    "8-wrong-resends-only-for-producers": wrong.ResendsOnlyForProducers,
    "8-wrong-remembers-follower-positions": wrong.RemembersFollowerPositions,
    "9-wrong-accepts-old-acks": wrong.AcceptsOldAcks,
    "9-wrong-truncates-on-every-append": wrong.TruncatesOnEveryAppend,
    "9-wrong-truncation-leaves-segments": wrong.TruncationLeavesSegments,
    "5-correct-single-file": correct.SingleFile,
    "6-correct-versioned-producer-table": correct.VersionedProducerTable,
    "8-correct-chain": correct.Chain,
    "9-correct-pull": correct.Pull,
    "9-correct-first": Broker,
}

if __name__ == "__main__":
    if len(sys.argv) > 1:
        run(ATTEMPTS[sys.argv[1]])
    else:
        print("\n".join(ATTEMPTS), file=sys.__stdout__)
