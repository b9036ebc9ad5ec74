package main

type group struct {
	Generation int
	Offsets    map[int]int
}

type groups map[string]group

// apply runs a join, commit or committed request, and reports whether the state changed.
func (gs groups) apply(e event) (fields, bool) {
	g, known := gs[e.Group]
	switch e.Type {
	case "join":
		if !known {
			g.Offsets = map[int]int{}
		}
		g.Generation++
		gs[e.Group] = g
		return fields{"generation": g.Generation}, true
	case "commit":
		if !known || e.Generation != g.Generation {
			return fields{"error": "ILLEGAL_GENERATION"}, false
		}
		g.Offsets[e.Partition] = e.Offset
		return fields{}, true
	}
	if offset, ok := g.Offsets[e.Partition]; ok {
		return fields{"offset": offset}, false
	}
	return fields{"offset": -1}, false
}
