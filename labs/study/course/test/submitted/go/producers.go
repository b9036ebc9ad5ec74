package main

type receipt struct{ Sequence, Count, Offset int }

// producers holds the last five batches of each producer.
type producers map[string][]receipt

// check returns the reply to a retry or a sequence gap, or nil if the batch must be stored.
func (p producers) check(e event) fields {
	if e.Producer == nil {
		return nil
	}
	next := 0
	for _, r := range p[*e.Producer] {
		if r.Sequence == e.Sequence {
			return fields{"offset": r.Offset}
		}
		next = r.Sequence + r.Count
	}
	if e.Sequence != next {
		return fields{"error": "OUT_OF_ORDER_SEQUENCE"}
	}
	return nil
}

func (p producers) add(b batch) {
	if b.Producer == nil {
		return
	}
	recent := append(p[*b.Producer], receipt{b.Sequence, len(b.Records), b.Offset})
	p[*b.Producer] = recent[max(0, len(recent)-5):]
}

// encodeSnapshot serializes the producer state when a segment rolls. One wrong solution replaces it.
var encodeSnapshot = func(p producers) []byte { return encode(p) }
