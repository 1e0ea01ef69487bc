package tuning

import (
	"slices"
)

// valuesMax bounds the values that are tried in one direction.
const valuesMax = 8

var roundTimes = []int64{
	5, 10, 20, 50, 100, 200, 500, second, 2 * second, 3 * second, 5 * second, 10 * second, 15 * second, 20 * second, 30 * second,
	45 * second, minute, 2 * minute, 3 * minute, 5 * minute, 10 * minute, 15 * minute, 30 * minute, hour, 6 * hour, day, 3 * day,
	7 * day, 14 * day, 30 * day,
}

// Values returns the round values of the range that lie in the direction of a move, the mildest first.
// If the load decides the value, the move's own value is the strongest.
func (r *Row) Values(m Move) []int64 {
	values := []int64{r.Clamp(m.To)}
	switch {
	case r.OnlyLeast && m.Lowers():
		values = []int64{r.Least}
	case r.Most > 0:
		values = r.roundValues()
	case r.isSize():
		values = r.sizesUpTo(m)
	}
	values = slices.DeleteFunc(values, func(value int64) bool {
		tooClose := 10*min(value, m.From) >= 9*max(value, m.From)
		return tooClose || (Move{From: m.From, To: value}).Lowers() != m.Lowers()
	})
	if m.Lowers() {
		slices.Reverse(values)
	}
	if len(values) > valuesMax {
		values = slices.Delete(values, valuesMax-1, len(values)-1)
	}
	return values
}

// sizesUpTo returns the powers of two from the start of a move to its end, in ascending order.
func (r *Row) sizesUpTo(m Move) (sizes []int64) {
	const milderMax = 16
	to := r.Clamp(m.To)
	for size := int64(1); size/milderMax <= to && size > 0; size *= 2 {
		isLower := m.Lowers() && 2*size > to && (m.From >= 0 || size <= to) // without any limit so far, only the end is known to fit
		if size >= r.Least && (isLower || !m.Lowers() && size < 2*to) {
			sizes = append(sizes, size)
		}
	}
	return sizes
}

func (r *Row) roundValues() []int64 {
	values := []int64{r.Least, r.Most}
	switch {
	case r.millis() > 0:
		for _, length := range roundTimes {
			values = append(values, r.Clamp(length/r.millis()))
		}
	case r.isSize():
		for size := int64(1 << 10); size < r.Most; size *= 2 {
			values = append(values, r.Clamp(size))
		}
	default:
		for power := int64(1); power < r.Most; power *= 10 {
			values = append(values, r.Clamp(power), r.Clamp(2*power), r.Clamp(5*power))
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}
