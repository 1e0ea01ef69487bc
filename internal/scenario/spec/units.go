package spec

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// Size is a number of bytes.
type Size int64

// Bandwidth is a number of bits a second; 0 is no limit.
type Bandwidth int64

// BytesPerSecond is the same in the unit of the network, rounded up, so that
// little is not no limit.
func (b Bandwidth) BytesPerSecond() int64 { return (int64(b) + 7) / 8 }

// PPM is a share in parts per million: 1 % is 10,000.
type PPM int64

// Hundredths is a decimal number with two places: 0.99 is 99.
type Hundredths int64

// Seed is the seed of a run.
type Seed uint64

// ParseSeed reads a seed, in a file as on the command line: 010 is ten.
func ParseSeed(text string) (Seed, error) {
	digits, base := text, 10
	if hex, ok := strings.CutPrefix(strings.ToLower(text), "0x"); ok {
		digits, base = hex, 16
	}
	value, err := strconv.ParseUint(digits, base, 64)
	if err != nil {
		return 0, errors.New("a seed is a whole number of at most 64 bits, decimal or 0x")
	}
	return Seed(value), nil
}

// Rate is Count events every Per, so that no rate is rounded.
type Rate struct {
	Count int64
	Per   time.Duration
}

// PerSecond is the rate rounded down to whole events a second.
func (r Rate) PerSecond() int64 {
	if r.Per == 0 {
		return 0
	}
	return r.Count * int64(time.Second) / int64(r.Per)
}

// FlushMode says when a node's logs are synced.
type FlushMode uint8

// The modes of Flush.
const (
	FlushOS FlushMode = iota
	FlushEvery
	FlushBeforeAck
)

// Flush is the flush policy of the brokers' disks.
type Flush struct {
	Mode  FlushMode
	Every int64 // records; FlushEvery only
}

var (
	bandwidthUnits = []quantity.Unit{{Suffix: "bit", Factor: 1},
		{Suffix: "kbit", Factor: 1e3}, {Suffix: "Mbit", Factor: 1e6}, {Suffix: "Gbit", Factor: 1e9}, {Suffix: "Tbit", Factor: 1e12}}
	rateUnits = []quantity.Unit{{Suffix: "s", Factor: 1e9}, {Suffix: "m", Factor: 60e9}, {Suffix: "h", Factor: 3600e9}}
)

// parseFlush reads "os", "every 100" and "before_ack".
func parseFlush(text string) (Flush, *quantity.Problem) {
	const like = "must be os, 'every N' (records) or before_ack"
	switch text = yamltree.Spelled(text, []string{"os", "before_ack"}); {
	case text == "os":
		return Flush{Mode: FlushOS}, nil
	case text == "before_ack":
		return Flush{Mode: FlushBeforeAck}, nil
	case strings.HasPrefix(text, "every "):
		n, err := strconv.ParseInt(strings.TrimSpace(text[len("every "):]), 10, 64)
		if err != nil || n < 1 {
			return Flush{}, &quantity.Problem{Message: like}
		}
		return Flush{Mode: FlushEvery, Every: n}, nil
	}
	return Flush{}, &quantity.Problem{Message: like, Suggestion: nearest(text, []string{"os", "before_ack", "every 1"})}
}

// String is the policy as written in a file.
func (f Flush) String() string {
	switch f.Mode {
	case FlushEvery:
		return fmt.Sprintf("every %d", f.Every)
	case FlushBeforeAck:
		return "before_ack"
	}
	return "os"
}

func perText(per time.Duration) string {
	for _, u := range rateUnits {
		if u.Factor == int64(per) {
			return u.Suffix
		}
	}
	return "s"
}

// decimal writes value / 10^places without trailing zeros.
func decimal(value int64, places int) string {
	text := fmt.Sprintf("%0*d", places+1, value)
	whole, fraction := text[:len(text)-places], strings.TrimRight(text[len(text)-places:], "0")
	if fraction == "" {
		return whole
	}
	return whole + "." + fraction
}
