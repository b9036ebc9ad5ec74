package main

import (
	"bufio"
	"bytes"
	"strings"
)

// endOfPage reports the end of the returned records instead of the log end offset.
func endOfPage() handler {
	var m memoryLog
	return handlers{
		"produce": m.acknowledge,
		"fetch": func(e event) {
			replyFetch(e, window(m.records, e.Offset, e.Max), 0, min(e.Offset+e.Max, len(m.records)))
		},
	}.handle
}

// trailingCarriageReturn stores one escaped record per line. It does not escape carriage returns, so bufio.Scanner
// removes one from the end of a record during recovery.
func trailingCarriageReturn() handler {
	var m memoryLog
	escape := strings.NewReplacer(`\`, `\\`, "\n", `\n`)
	unescape := strings.NewReplacer(`\\`, `\`, `\n`, "\n")
	return handlers{
		"recover": func(event) {
			lines := bufio.NewScanner(bytes.NewReader(readAll("log")))
			lines.Buffer(nil, 64<<20)
			for lines.Scan() {
				m.records = append(m.records, unescape.Replace(lines.Text()))
			}
		},
		"produce": func(e event) {
			for _, r := range e.Records {
				appendFile("log", []byte(escape.Replace(r)+"\n"))
			}
			m.acknowledge(e)
		},
		"fetch": m.fetch,
	}.handle
}

// noFsyncInRecovery fsyncs in recovery only after a truncation. After a kill, it serves records that are not durable.
func noFsyncInRecovery() handler {
	var m memoryLog
	return handlers{
		"recover": func(event) {
			data := readAll("log")
			if valid := scan(data, m.load); valid < len(data) {
				truncate("log", valid)
				fsync("log")
			}
		},
		"produce": func(e event) {
			appendFile("log", frame(encode(e.Records)))
			fsync("log")
			m.acknowledge(e)
		},
		"fetch": m.fetch,
	}.handle
}

// fetchCrossesDurableEnd checks that the first record of a fetch is durable, but not the later ones.
func fetchCrossesDurableEnd() handler {
	var m memoryLog
	var pending []event
	durable := 0
	return handlers{
		"recover": func(event) {
			recoverFile("log", list()["log"], m.load)
			durable = len(m.records)
		},
		"produce": func(e event) {
			appendFile("log", frame(encode(e.Records)))
			m.records = append(m.records, e.Records...)
			if len(pending) == 0 {
				setTimer("flush", 5)
			}
			pending = append(pending, e)
		},
		"timer": func(event) {
			fsync("log")
			for _, e := range pending {
				reply(e.ID, fields{"offset": durable})
				durable += len(e.Records)
			}
			pending = nil
		},
		"fetch": func(e event) {
			records := []string{}
			if e.Offset < durable {
				records = window(m.records, e.Offset, e.Max)
			}
			replyFetch(e, records, 0, durable)
		},
	}.handle
}

// retentionCountsUnsynced applies retention on append, so it can keep too few durable records.
func retentionCountsUnsynced() handler {
	q := newQueue()
	return func(e event) {
		q.handle(e)
		if e.Type == "produce" {
			p := q.partition(e.Partition)
			p.expire(p.next)
		}
	}
}

// snapshotKeepsLastBatch saves one batch per producer instead of five. After a segment roll and a restart, it rejects
// a retry of the other four.
func snapshotKeepsLastBatch() handler {
	encodeSnapshot = func(p producers) []byte {
		last := producers{}
		for name, recent := range p {
			last[name] = recent[len(recent)-1:]
		}
		return encode(last)
	}
	return newQueue().handle
}

// staleTemporaryFile does not delete the temporary file that a crash left behind. The next group update appends to
// it, and the recovery after that cannot parse the result.
func staleTemporaryFile() handler {
	q := newQueue()
	return func(e event) {
		if e.Type != "join" && e.Type != "commit" {
			q.handle(e)
			return
		}
		r, changed := q.groups.apply(e)
		if changed {
			appendFile("groups.tmp", encode(q.groups))
			fsync("groups.tmp")
			rename("groups.tmp", "groups")
		}
		reply(e.ID, r)
	}
}
