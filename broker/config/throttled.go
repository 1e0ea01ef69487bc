package config

import (
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// ThrottledReplicas are replicas of a topic: "*" for all, or "partition:broker" separated by
// commas.
type ThrottledReplicas string

const allReplicas ThrottledReplicas = "*"

// Parse implements Parser.
func (r *ThrottledReplicas) Parse(text string) error {
	if ThrottledReplicas(text) != allReplicas {
		for _, replica := range lists.Split(text) {
			partition, broker, _ := strings.Cut(replica, ":")
			for _, number := range [...]string{partition, broker} {
				if _, err := strconv.ParseUint(number, 10, 31); err != nil {
					return errors.New("must be *, or a list of partition:broker")
				}
			}
		}
	}
	*r = ThrottledReplicas(text)
	return nil
}

// Has tells whether a partition's replica on a broker is one of them.
func (r ThrottledReplicas) Has(partition, broker int32) bool {
	if r == "" || r == allReplicas {
		return r != ""
	}
	for _, replica := range lists.Split(string(r)) {
		p, b, _ := strings.Cut(replica, ":")
		if number(p) == partition && number(b) == broker {
			return true
		}
	}
	return false
}

func number(text string) int32 {
	n, _ := strconv.ParseInt(text, 10, 32) // Parse has tried it
	return int32(n)
}

// Rate is a number of bytes a second, of which Kafka has a double. math.MaxInt64 is no bound.
type Rate int64

// Parse implements Parser.
func (r *Rate) Parse(text string) error {
	v, err := strconv.ParseFloat(text, 64)
	switch {
	case err != nil || !(v >= 1): //lint:float a comparison is exact
		return errors.New("must be a number of bytes from 1 up")
	case v >= math.MaxInt64: //lint:float a comparison is exact
		*r = math.MaxInt64
	default:
		*r = Rate(v)
	}
	return nil
}
