package metric

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/scenarios/internal/history"
)

// stall is the longest stall in the period. If nothing was waited for, the absence of a stall proves nothing.
func (q *query) stall(s *history.Stall, where string, waitedFor bool) Value {
	d := s.Outside
	if q.period == history.During {
		d = s.InFault
	}
	return Value{Amount: int64(d), Where: where, Known: waitedFor || d > 0}
}

func (q *query) produceUnavailability() Value {
	var all []Value
	for t := range q.Topics {
		for i := range q.Topics[t].Partitions {
			p := &q.Topics[t].Partitions[i]
			all = append(all, q.stall(&p.Produce, history.PartitionName(q.Topics[t].Name, int32(i)), p.OfferedIn(q.period)))
		}
	}
	return q.statisticOf(all)
}

func (q *query) fetchUnavailability() Value {
	var all []Value
	groups := q.groups()
	for t := range q.Topics {
		for p := range q.Topics[t].Partitions {
			for _, g := range groups {
				if g.Subscribed[t] {
					where := history.PartitionName(q.Topics[t].Name, int32(p)) + " of " + g.Name
					all = append(all, q.stall(&g.Partitions[t][p].Fetch, where, q.Topics[t].Partitions[p].OfferedIn(q.period) && q.ran(g)))
				}
			}
		}
	}
	return q.statisticOf(all)
}

func (q *query) groupUnavailability() Value {
	var all []Value
	for _, g := range q.groups() {
		all = append(all, q.stall(&g.Unstable, g.Name, q.ran(g)))
	}
	return q.statisticOf(all)
}

func (q *query) pausedPartitionTime() Value {
	var all []Value
	for _, g := range q.groups() {
		all = append(all, Value{Amount: int64(g.Paused), Where: g.Name, Known: true})
	}
	return q.statisticOf(all)
}

// groups is the group that the threshold names, or all.
func (q *query) groups() []*history.Group {
	return slices.DeleteFunc(slices.Clone(q.Groups), func(g *history.Group) bool {
		return q.Series != "" && !strings.HasPrefix(q.Series, "per_") && q.Series != g.Name
	})
}

// ran reports whether the scenario had a group run in the period.
func (q *query) ran(g *history.Group) bool {
	return slices.ContainsFunc(g.Presence, func(s history.Span) bool {
		s = history.Span{From: max(s.From, history.Origin), To: min(s.To, q.Now())}
		return s.From < s.To && q.touches(s)
	})
}

// statisticOf is the threshold's statistic over the known values of partitions or groups.
func (q *query) statisticOf(all []Value) Value {
	if all = slices.DeleteFunc(all, func(v Value) bool { return !v.Known }); len(all) == 0 {
		return Value{}
	}
	slices.SortStableFunc(all, func(x, y Value) int { return cmp.Compare(x.Amount, y.Amount) })
	switch q.Stat {
	case "max":
		return all[len(all)-1]
	case "min":
		return all[0]
	case "mean":
		sum := int64(0)
		for _, v := range all {
			sum += v.Amount
		}
		return known(sum / int64(len(all)))
	}
	return all[int(math.Ceil(percentiles[q.Stat]/100*float64(len(all))))-1]
}
