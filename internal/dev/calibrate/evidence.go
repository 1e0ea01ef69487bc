package main

import "fmt"

// A comparison is evidence only if it could have failed. Two zeros prove nothing, and neither does a range that has room for anything.

// outcome classifies a comparison.
type outcome int

const (
	nothingHappened outcome = iota
	matches
	inWideRange
	outOfRange
)

// outcome takes whether Kafka's figure is close enough to the simulated range. A range is narrow if its ends differ by at most a
// factor of two, or by at most two records or seconds.
func (c comparison) outcome(isClose bool) outcome {
	const factorMax, widthMax = 2, 2
	switch largest := max(c.Median, c.Most); {
	case largest == 0, c.seconds && largest <= toleranceSeconds:
		return nothingHappened
	case !isClose:
		return outOfRange
	case c.Median == 0, c.seconds && c.Median <= toleranceSeconds:
		return nothingHappened
	case c.Most > factorMax*c.Least && c.Most-c.Least > widthMax:
		return inWideRange
	}
	return matches
}

// evidenceTable counts the outcomes of each figure.
func evidenceTable(figures []metric, rows []row, isClose func(comparison) bool) string {
	text := "| figure | matches a narrow range | only in a wide range | misses | nothing happened |\n|---|---|---|---|---|\n"
	for _, m := range figures {
		counts := map[outcome]int{}
		for i := range rows {
			if c, stored := rows[i].compare(m); stored {
				counts[c.outcome(isClose(c))]++
			}
		}
		text += fmt.Sprintf("| %s | %d | %d | %d | %d |\n",
			m.title, counts[matches], counts[inWideRange], counts[outOfRange], counts[nothingHappened])
	}
	return text + "\nA range is narrow if its ends differ by at most a factor of two, or by at most two records or seconds.\n"
}
