// Package plural writes a number with its noun, as all messages and reports do.
package plural

import "strconv"

// Integer is the types in which the code counts things.
type Integer interface{ ~int | ~int32 | ~int64 }

// Of takes a regular noun: "1 node", "1,200 nodes".
func Of[N Integer](n N, noun string) string { return Irregular(n, noun, noun+"s") }

// Irregular takes both forms of a noun or a phrase: "1 batch", "2 batches".
func Irregular[N Integer](n N, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return Number(int64(n)) + " " + many
}

// Number separates the thousands: 1,234,567.
func Number(n int64) string {
	text := strconv.FormatInt(n, 10)
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}
