package history

import (
	"strconv"

	lin "github.com/windtunnel/windtunnel/linearizability"
)

// nameFindings lets the checkers name clients and groups as the scenario does.
func (h *History) nameFindings() {
	c := &h.Checkers
	for _, checker := range []interface{ UseNames(lin.Names) }{c.Log.Current(), c.Owners, c.Offsets, c.Transactions, c.Shares} {
		checker.UseNames(h)
	}
}

// GroupName implements lin.Names.
func (h *History) GroupName(group int32) string {
	if int(group) >= len(h.Groups) {
		return strconv.Itoa(int(group))
	}
	return h.Groups[group].Name
}

// BatchName implements lin.Names: "batch 7 of shop-1".
func (h *History) BatchName(id lin.BatchID) string {
	producer, batch := int(id.Producer()), "batch "+strconv.FormatUint(id.Sequence(), 10)+" of "
	switch {
	case producer < len(h.Producers):
		return batch + h.ProducerName(int32(producer))
	case producer < len(h.Producers)+len(h.Readers): // a consumer that copies
		return batch + h.Readers[producer-len(h.Producers)].Name
	}
	return id.String()
}
