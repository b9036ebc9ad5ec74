// Command attempts runs correct and deliberately wrong solutions to stages 1 to 7 of the mqlab course.
// Without arguments, it lists their names.
package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
)

type handler func(event)

var attempts = map[string]func() handler{
	"1-wrong-end-of-page":               endOfPage,
	"2-wrong-trailing-carriage-return":  trailingCarriageReturn,
	"3-wrong-no-fsync-in-recovery":      noFsyncInRecovery,
	"4-wrong-fetch-crosses-durable-end": fetchCrossesDurableEnd,
	"5-wrong-retention-counts-unsynced": retentionCountsUnsynced,
	"6-wrong-snapshot-keeps-last-batch": snapshotKeepsLastBatch,
	"7-wrong-stale-temporary-file":      staleTemporaryFile,
	"1-correct-deferred-single-record":  deferredSingleRecord,
	"2-correct-file-per-record":         filePerRecord,
	"3-correct-length-in-file-name":     lengthInFileName,
	"4-correct-periodic-snapshot":       periodicSnapshot,
	"5-correct-copying-compaction":      func() handler { return copyingQueue(false) },
	"6-correct-receipt-journal":         func() handler { return copyingQueue(true) },
	"7-correct-routing-table":           routingTable,
	"7-correct-first":                   func() handler { return newQueue().handle },
}

func main() {
	if len(os.Args) == 1 {
		for _, name := range slices.Sorted(maps.Keys(attempts)) {
			fmt.Println(name)
		}
		return
	}
	create := attempts[os.Args[1]]
	if create == nil {
		fmt.Fprintf(os.Stderr, "unknown attempt %q\n", os.Args[1])
		os.Exit(2)
	}
	serve(create())
}

// handlers maps event types to their handlers.
type handlers map[string]handler

func (h handlers) handle(e event) {
	if f := h[e.Type]; f != nil {
		f(e)
	} else if e.Type != "recover" {
		reject(e.ID, "UNSUPPORTED")
	}
}

// memoryLog is the in-memory copy of the log in stages 1 to 4.
type memoryLog struct{ records []string }

func (m *memoryLog) acknowledge(e event) {
	reply(e.ID, fields{"offset": len(m.records)})
	m.records = append(m.records, e.Records...)
}

func (m *memoryLog) load(_ int, payload []byte) {
	m.records = append(m.records, decode[[]string](payload)...)
}

func (m *memoryLog) fetch(e event) {
	replyFetch(e, window(m.records, e.Offset, e.Max), 0, len(m.records))
}

func replyFetch(e event, records []string, start, end int) {
	reply(e.ID, fields{"records": records, "start": start, "end": end})
}
