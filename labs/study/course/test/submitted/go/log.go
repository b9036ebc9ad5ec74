package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"sort"
)

const segmentBytes = 64000

func encode(v any) []byte { b, err := json.Marshal(v); must(err); return b }

func decode[T any](b []byte) (v T) { must(json.Unmarshal(b, &v)); return v }

type batch struct {
	Offset   int
	Records  []string
	Producer *string `json:",omitempty"`
	Sequence int     `json:",omitempty"`
}

// indexEntry locates a batch. End is the offset after its last record.
type indexEntry struct{ End, Position, Size int }

type segment struct {
	base, size int
	index      []indexEntry
}

// partition is a segmented log. Each closed segment has an index file, which is loaded on demand.
type partition struct {
	id, retention int
	next, durable int
	segments      []*segment
	producers     producers
}

func (p *partition) file(s *segment, extension string) string {
	return fmt.Sprintf("p%d-%d.%s", p.id, s.base, extension)
}
func (p *partition) active() *segment { return p.segments[len(p.segments)-1] }

func openPartition(id, retention int) *partition {
	p := &partition{id: id, retention: retention, producers: producers{}}
	for name, size := range list() {
		var owner, base int
		if _, err := fmt.Sscanf(name, "p%d-%d.log", &owner, &base); err == nil && owner == id {
			p.segments = append(p.segments, &segment{base: base, size: size})
		}
	}
	slices.SortFunc(p.segments, func(a, b *segment) int { return a.base - b.base })
	if len(p.segments) == 0 {
		p.segments = []*segment{{}}
	}
	s := p.active()
	p.next = s.base
	if s.base > 0 {
		p.producers = decode[producers](readAll(p.file(s, "snapshot")))
	}
	s.size = recoverFile(p.file(s, "log"), s.size, func(position int, payload []byte) {
		p.track(decode[batch](payload), position, headerSize+len(payload))
	})
	p.durable = p.next
	return p
}

func (p *partition) track(b batch, position, size int) {
	p.producers.add(b)
	p.next += len(b.Records)
	s := p.active()
	s.index = append(s.index, indexEntry{p.next, position, size})
}

// replaceFile replaces the contents of a file atomically and durably.
func replaceFile(file string, data []byte) {
	remove("tmp")
	appendFile("tmp", data)
	fsync("tmp")
	rename("tmp", file)
}

func readAll(file string) []byte { return read(file, 0, list()[file]) }

func (p *partition) append(e event) fields {
	if r := p.producers.check(e); r != nil {
		return r
	}
	b := batch{Offset: p.next, Records: e.Records, Producer: e.Producer, Sequence: e.Sequence}
	s, data := p.active(), frame(encode(b))
	appendFile(p.file(s, "log"), data)
	p.track(b, s.size, len(data))
	s.size += len(data)
	return fields{"offset": b.Offset}
}

// flush makes the log durable, rolls a full segment, and applies retention.
func (p *partition) flush() {
	if p.durable == p.next {
		return
	}
	s := p.active()
	fsync(p.file(s, "log"))
	p.durable = p.next
	if s.size >= segmentBytes {
		replaceFile(p.file(s, "index"), encode(s.index))
		p.segments = append(p.segments, &segment{base: p.next})
		replaceFile(p.file(p.active(), "snapshot"), encodeSnapshot(p.producers))
		appendFile(p.file(p.active(), "log"), []byte{})
		remove(p.file(s, "snapshot"))
	}
	p.expire(p.durable)
}

// expire deletes the segments that hold none of the retained records before end.
func (p *partition) expire(end int) {
	for len(p.segments) > 1 && p.segments[1].base <= end-p.retention {
		remove(p.file(p.segments[0], "log"))
		remove(p.file(p.segments[0], "index"))
		p.segments = p.segments[1:]
	}
}

// fetch returns records from at most one batch.
func (p *partition) fetch(e event) fields {
	records, start := []string{}, p.segments[0].base
	if e.Offset >= start && e.Offset < p.durable {
		s := p.segments[sort.Search(len(p.segments), func(i int) bool { return p.segments[i].base > e.Offset })-1]
		if s.index == nil {
			s.index = decode[[]indexEntry](readAll(p.file(s, "index")))
		}
		entry := s.index[sort.Search(len(s.index), func(i int) bool { return s.index[i].End > e.Offset })]
		b := decode[batch](read(p.file(s, "log"), entry.Position, entry.Size)[headerSize:])
		records = window(b.Records, e.Offset-b.Offset, e.Max)
	}
	return fields{"records": records, "start": start, "end": p.durable}
}

// window returns at most limit records from an offset. The result is never nil.
func window(records []string, offset, limit int) []string {
	rest := records[min(offset, len(records)):]
	return append([]string{}, rest[:min(limit, len(rest))]...)
}
