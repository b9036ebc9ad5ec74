package main

import (
	"hash/crc32"
	"maps"
	"slices"
)

// queue implements stage 7 with one segmented log per partition and a snapshot file for consumer groups.
type queue struct {
	retention  int
	partitions map[int]*partition
	groups     groups
	pending    []func()
}

func newQueue() *queue { return &queue{partitions: map[int]*partition{}, groups: groups{}} }

func (q *queue) partition(id int) *partition {
	if q.partitions[id] == nil {
		q.partitions[id] = openPartition(id, q.retention)
	}
	return q.partitions[id]
}

func (q *queue) handle(e event) {
	switch e.Type {
	case "recover":
		q.retention = e.Retention
		if data := readAll("groups"); len(data) > 0 {
			q.groups = decode[groups](data)
		}
	case "produce":
		r := q.partition(e.Partition).append(e)
		if len(q.pending) == 0 {
			setTimer("flush", 5)
		}
		q.pending = append(q.pending, func() { reply(e.ID, r) })
	case "timer":
		for _, id := range slices.Sorted(maps.Keys(q.partitions)) {
			q.partitions[id].flush()
		}
		for _, respond := range q.pending {
			respond()
		}
		q.pending = nil
	case "fetch":
		reply(e.ID, q.partition(e.Partition).fetch(e))
	case "route":
		reply(e.ID, fields{"partition": int(crc32.ChecksumIEEE([]byte(e.Key))) % e.Partitions})
	case "join", "commit", "committed":
		r, changed := q.groups.apply(e)
		if changed {
			replaceFile("groups", encode(q.groups))
		}
		reply(e.ID, r)
	default:
		reject(e.ID, "UNSUPPORTED")
	}
}
