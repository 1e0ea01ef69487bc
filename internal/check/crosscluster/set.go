package crosscluster

import (
	"cmp"
	"slices"
	"sort"
)

// A record's id names the place where a producer wrote it: the number of the log, how often that log had been truncated, and
// the offset. A copy has the id of its original.
const (
	offsetBits     = 36
	truncationBits = 8
	offsetMax      = 1<<offsetBits - 1
	truncationsMax = 1<<truncationBits - 1
)

// span is the ids, or the offsets, from one up to but without another.
type span struct{ from, to int64 }

func (s span) length() int64 { return max(0, s.to-s.from) }

func (s span) within(o span) span { return span{max(s.from, o.from), min(s.to, o.to)} }

// set holds ids as sorted spans that do not touch, by the bits above the offset. Its size follows the gaps, not the records.
type set map[int64][]span

// add returns how many of the ids were there before.
func (s set) add(ids span) (known int64) {
	if ids.length() == 0 {
		return 0
	}
	key := ids.from >> offsetBits
	list := s[key]
	first := sort.Search(len(list), func(i int) bool { return list[i].to >= ids.from })
	last, joined := first, ids
	for ; last < len(list) && list[last].from <= ids.to; last++ {
		known += list[last].within(ids).length()
		joined = span{min(joined.from, list[last].from), max(joined.to, list[last].to)}
	}
	s[key] = slices.Replace(list, first, last, joined)
	return known
}

func (s set) addAll(other set) {
	for key, list := range other {
		both := slices.Concat(s[key], list)
		slices.SortFunc(both, func(a, b span) int { return cmp.Compare(a.from, b.from) })
		delete(s, key)
		for _, ids := range both {
			s.add(ids)
		}
	}
}

// without returns the ids that none of the other sets has.
func (s set) without(others ...set) set {
	out := set{}
	for key, list := range s {
		for _, other := range others {
			list = subtract(list, other[key])
		}
		if len(list) > 0 {
			out[key] = list
		}
	}
	return out
}

func subtract(list, holes []span) (rest []span) {
	for _, ids := range list {
		for ids.length() > 0 && len(holes) > 0 && holes[0].from < ids.to {
			if holes[0].from > ids.from {
				rest = append(rest, span{ids.from, holes[0].from})
			}
			if ids.from = max(ids.from, holes[0].to); holes[0].to <= ids.to {
				holes = holes[1:]
			}
		}
		if ids.length() > 0 {
			rest = append(rest, ids)
		}
	}
	return rest
}

func (s set) and(other set) set { return s.without(s.without(other)) }

func (s set) count() (n int64) {
	for _, list := range s {
		for _, ids := range list {
			n += ids.length()
		}
	}
	return n
}

func (s set) pieces() (n int) {
	for _, list := range s {
		n += len(list)
	}
	return n
}

// lowestOffset is that of an original, in a set that is not empty.
func (s set) lowestOffset() int64 {
	lowest := int64(offsetMax)
	for _, list := range s {
		lowest = min(lowest, list[0].from&offsetMax)
	}
	return lowest
}
