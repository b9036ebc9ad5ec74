package main

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
)

// deferredSingleRecord keeps all records in one buffer, and returns one per fetch. It acknowledges from a timer, in
// reverse order of arrival.
func deferredSingleRecord() handler {
	var buffer []byte
	var pending []event
	bounds := []int{0}
	return handlers{
		"produce": func(e event) {
			e.Offset = len(bounds) - 1
			for _, r := range e.Records {
				buffer = append(buffer, r...)
				bounds = append(bounds, len(buffer))
			}
			pending = append(pending, e)
			setTimer("acknowledge", 2)
		},
		"timer": func(event) {
			for _, e := range slices.Backward(pending) {
				reply(e.ID, fields{"offset": e.Offset})
			}
			pending = nil
		},
		"fetch": func(e event) {
			records, end := []string{}, len(bounds)-1
			if e.Offset < end {
				records = append(records, string(buffer[bounds[e.Offset]:bounds[e.Offset+1]]))
			}
			replyFetch(e, records, 0, end)
		},
	}.handle
}

// filePerRecord stores each record in a file named after its offset. A kill can leave a prefix of a batch.
func filePerRecord() handler {
	var sizes map[string]int
	return handlers{
		"recover": func(event) { sizes = list() },
		"produce": func(e event) {
			first := len(sizes)
			for _, r := range e.Records {
				name := strconv.Itoa(len(sizes))
				appendFile(name, []byte(r))
				sizes[name] = len(r)
			}
			reply(e.ID, fields{"offset": first})
		},
		"fetch": func(e event) {
			records := []string{}
			for i := e.Offset; i < len(sizes) && len(records) < e.Max; i++ {
				name := strconv.Itoa(i)
				records = append(records, string(read(name, 0, sizes[name])))
			}
			replyFetch(e, records, 0, len(sizes))
		},
	}.handle
}

// lengthInFileName needs no checksums. After each fsync, it renames the log to its durable length.
func lengthInFileName() handler {
	var m memoryLog
	size := 0
	return handlers{
		"recover": func(event) {
			for name := range list() {
				size = decode[int]([]byte(name))
				truncate(name, size)
				fsync(name)
				for _, line := range bytes.Split(read(name, 0, size), []byte("\n")) {
					if len(line) > 0 {
						m.load(0, line)
					}
				}
			}
		},
		"produce": func(e event) {
			name, line := strconv.Itoa(size), append(encode(e.Records), '\n')
			appendFile(name, line)
			fsync(name)
			size += len(line)
			rename(name, strconv.Itoa(size))
			m.acknowledge(e)
		},
		"fetch": m.fetch,
	}.handle
}

// periodicSnapshot has a 60 ms timer that never stops. If requests are waiting, it replaces a snapshot of all records.
func periodicSnapshot() handler {
	var m memoryLog
	var pending []event
	return handlers{
		"recover": func(event) {
			if data := readAll("snapshot"); len(data) > 0 {
				m.load(0, data)
			}
			setTimer("tick", 60)
		},
		"produce": func(e event) { pending = append(pending, e) },
		"timer": func(event) {
			setTimer("tick", 60)
			if len(pending) == 0 {
				return
			}
			all := slices.Clone(m.records)
			for _, e := range pending {
				all = append(all, e.Records...)
			}
			replaceFile("snapshot", encode(all))
			for _, e := range pending {
				m.acknowledge(e)
			}
			pending = nil
		},
		"fetch": m.fetch,
	}.handle
}

// routingTable assigns new keys round-robin instead of hashing them. Assignments, joins and commits share one
// journal. A generation is the position of its join in that journal, so it can be 0 and has gaps.
func routingTable() handler {
	logs := copyingQueue(true)
	type entry struct {
		Key   string
		Value int
	}
	table, entries := map[string]int{}, 0
	load := func(_ int, payload []byte) {
		for _, x := range decode[[]entry](payload) {
			table[x.Key] = x.Value
			entries++
		}
	}
	store := func(changes ...entry) {
		payload := encode(changes)
		appendFile("metadata", frame(payload))
		fsync("metadata")
		load(0, payload)
	}
	return func(e event) {
		generationKey, offsetKey := "generation/"+e.Group, fmt.Sprintf("offset/%d/%s", e.Partition, e.Group)
		switch e.Type {
		case "recover":
			recoverFile("metadata", list()["metadata"], load)
			logs(e)
		case "route":
			key, counter := fmt.Sprintf("route/%d/%s", e.Partitions, e.Key), fmt.Sprintf("keys/%d", e.Partitions)
			if _, ok := table[key]; !ok {
				store(entry{key, table[counter] % e.Partitions}, entry{counter, table[counter] + 1})
			}
			reply(e.ID, fields{"partition": table[key]})
		case "join":
			store(entry{generationKey, entries})
			reply(e.ID, fields{"generation": table[generationKey]})
		case "commit":
			if g, ok := table[generationKey]; !ok || g != e.Generation {
				reject(e.ID, "ILLEGAL_GENERATION")
				return
			}
			store(entry{offsetKey, e.Offset})
			reply(e.ID, fields{})
		case "committed":
			offset, ok := table[offsetKey]
			if !ok {
				offset = -1
			}
			reply(e.ID, fields{"offset": offset})
		default:
			logs(e)
		}
	}
}
