package main

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

const (
	markerFormat   = "p%d-commit-%d-%d-%d-%d"
	indexEntrySize = 8
	maxBuffered    = 500
)

// copyingLog has one data file, a dense index and a journal of every producer receipt. The name of an empty marker
// file holds their durable sizes, so one rename commits all three. When the log reaches twice its retention, the
// newest records are copied to new files.
type copyingLog struct {
	id, start, end, dataSize, journalSize int
	history                               producers
	buffered                              []string
	bufferedReceipts                      []byte
}

func (l *copyingLog) marker() string {
	return fmt.Sprintf(markerFormat, l.id, l.start, l.end, l.dataSize, l.journalSize)
}
func (l *copyingLog) data() string    { return fmt.Sprintf("p%d-data-%d", l.id, l.start) }
func (l *copyingLog) index() string   { return fmt.Sprintf("p%d-index-%d", l.id, l.start) }
func (l *copyingLog) journal() string { return fmt.Sprintf("p%d-receipts", l.id) }

func openCopyingLog(id int) *copyingLog {
	l := &copyingLog{id: id, history: producers{}}
	files, prefix := list(), fmt.Sprintf("p%d-", id)
	for name := range files {
		if strings.HasPrefix(name, prefix+"commit-") {
			_, err := fmt.Sscanf(name, markerFormat, &l.id, &l.start, &l.end, &l.dataSize, &l.journalSize)
			must(err)
		}
	}
	committed := map[string]int{
		l.marker():  0,
		l.data():    l.dataSize,
		l.index():   (l.end - l.start) * indexEntrySize,
		l.journal(): l.journalSize,
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !strings.HasPrefix(name, prefix) {
			continue
		}
		if size, ok := committed[name]; !ok {
			remove(name)
		} else if files[name] > size {
			truncate(name, size)
			fsync(name)
		}
	}
	appendFile(l.marker(), []byte{})
	scan(read(l.journal(), 0, l.journalSize), func(_ int, payload []byte) {
		var name string
		var r receipt
		_, err := fmt.Sscanf(string(payload), "%q %d %d %d", &name, &r.Sequence, &r.Count, &r.Offset)
		must(err)
		l.history[name] = append(l.history[name], r)
	})
	return l
}

func (l *copyingLog) append(e event) fields {
	if r := l.history.check(e); r != nil {
		return r
	}
	offset := l.end + len(l.buffered)
	l.buffered = append(l.buffered, e.Records...)
	if e.Producer != nil {
		l.history[*e.Producer] = append(l.history[*e.Producer], receipt{e.Sequence, len(e.Records), offset})
		payload := fmt.Appendf(nil, "%q %d %d %d", *e.Producer, e.Sequence, len(e.Records), offset)
		l.bufferedReceipts = append(l.bufferedReceipts, frame(payload)...)
	}
	return fields{"offset": offset}
}

func (l *copyingLog) read(offset, limit int) []string {
	records := []string{}
	if offset < l.start || offset >= l.end {
		return records
	}
	count := min(limit, l.end-offset)
	index := read(l.index(), (offset-l.start)*indexEntrySize, count*indexEntrySize)
	bound := func(i int) int { return int(binary.BigEndian.Uint32(index[4*i:])) }
	first := bound(0)
	data := read(l.data(), first, bound(2*count-1)-first)
	for i := range count {
		records = append(records, string(data[bound(2*i)-first:bound(2*i+1)-first]))
	}
	return records
}

func (l *copyingLog) flush(retention int) {
	if len(l.buffered) == 0 {
		return
	}
	old, records := *l, l.buffered
	l.end += len(records)
	if l.end-l.start >= 2*retention {
		l.start, l.dataSize = l.end-retention, 0
		records = append(old.read(l.start, retention), records...)
		records = records[len(records)-retention:]
	}
	var index []byte
	for _, r := range records {
		index = binary.BigEndian.AppendUint32(index, uint32(l.dataSize))
		l.dataSize += len(r)
		index = binary.BigEndian.AppendUint32(index, uint32(l.dataSize))
	}
	appendDurably(l.data(), []byte(strings.Join(records, "")))
	appendDurably(l.index(), index)
	appendDurably(l.journal(), l.bufferedReceipts)
	l.journalSize += len(l.bufferedReceipts)
	rename(old.marker(), l.marker())
	if l.start != old.start {
		remove(old.data())
		remove(old.index())
	}
	l.buffered, l.bufferedReceipts = nil, nil
}

func appendDurably(file string, data []byte) {
	if len(data) > 0 {
		appendFile(file, data)
		fsync(file)
	}
}

// copyingQueue serves one copyingLog per partition. It flushes after 25 ms, or when a buffer is full.
func copyingQueue(idempotent bool) handler {
	logs := map[int]*copyingLog{}
	var pending []func()
	var retention, flushes int
	open := func(id int) *copyingLog {
		if logs[id] == nil {
			logs[id] = openCopyingLog(id)
		}
		return logs[id]
	}
	flush := func() {
		for _, id := range slices.Sorted(maps.Keys(logs)) {
			logs[id].flush(retention)
		}
		for _, respond := range pending {
			respond()
		}
		pending = nil
		flushes++
	}
	return handlers{
		"recover": func(e event) { retention = e.Retention },
		"produce": func(e event) {
			if !idempotent {
				e.Producer = nil
			}
			l := open(e.Partition)
			r := l.append(e)
			if len(pending) == 0 {
				setTimer(strconv.Itoa(flushes), 25)
			}
			pending = append(pending, func() { reply(e.ID, r) })
			if len(l.buffered) >= maxBuffered {
				flush()
			}
		},
		"timer": func(e event) {
			if e.Name == strconv.Itoa(flushes) {
				flush()
			}
		},
		"fetch": func(e event) {
			l := open(e.Partition)
			replyFetch(e, l.read(e.Offset, e.Max), l.start, l.end)
		},
	}.handle
}
