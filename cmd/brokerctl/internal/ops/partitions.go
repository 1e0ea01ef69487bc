package ops

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// partitionsMax bounds a list of partitions, as Kafka clusters are.
const partitionsMax = 1_000_000

// PartitionNumbers reads numbers and ranges such as 0,3,5-7; no text is no list.
func PartitionNumbers(text string) ([]int32, error) {
	if text == "" {
		return nil, nil
	}
	var out []int32
	for word := range strings.SplitSeq(text, ",") {
		low, high, ranged := strings.Cut(strings.TrimSpace(word), "-")
		if !ranged {
			high = low
		}
		from, err := strconv.ParseInt(low, 10, 32)
		to, toErr := strconv.ParseInt(high, 10, 32)
		if err != nil || toErr != nil || from < 0 || to < from || to-from >= partitionsMax || len(out) > partitionsMax {
			return nil, problem.Input("%q is not a list of partitions; write it like 0,3,5-7", text)
		}
		for p := from; p <= to; p++ {
			out = append(out, int32(p))
		}
	}
	return out, nil
}

// Runs writes sorted numbers as 0-2,7.
func Runs(numbers []int32) string {
	var words []string
	for len(numbers) > 0 {
		n := 1
		for n < len(numbers) && numbers[n] == numbers[0]+int32(n) {
			n++
		}
		word := fmt.Sprint(numbers[0])
		if n > 1 {
			word = fmt.Sprintf("%d-%d", numbers[0], numbers[n-1])
		}
		words, numbers = append(words, word), numbers[n:]
	}
	return strings.Join(words, ",")
}
