package cli

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// durationFlag is a duration with a unit; days are allowed.
type durationFlag struct {
	duration time.Duration
	given    bool
}

func (f *durationFlag) Type() string { return "duration" }

func (f *durationFlag) String() string {
	if !f.given {
		return ""
	}
	return quantity.Format(int64(f.duration), quantity.Durations)
}

func (f *durationFlag) Set(text string) error {
	duration, err := quantity.ParseDuration(text)
	if err != nil {
		return err
	}
	if duration < 0 {
		return fmt.Errorf("%s is negative; leave out the minus", text)
	}
	f.duration, f.given = duration, true
	return nil
}

// byteRateFlag is a number of bytes a second, above 0.
type byteRateFlag struct{ bytesPerSecond int64 }

func (f *byteRateFlag) Type() string { return "rate" }

func (f *byteRateFlag) String() string {
	if f.bytesPerSecond == 0 {
		return ""
	}
	return quantity.Format(f.bytesPerSecond, quantity.Sizes) + "/s"
}

func (f *byteRateFlag) Set(text string) (err error) {
	if f.bytesPerSecond, err = parseByteRate(text); err == nil && f.bytesPerSecond <= 0 {
		err = errors.New("nothing would move")
	}
	return err
}

// parseByteRate reads bytes a second: 10MB, 10MB/s, or a plain number as Kafka's own
// tools want it.
func parseByteRate(text string) (int64, error) {
	if number, err := strconv.ParseInt(strings.TrimSuffix(text, "/s"), 10, 64); err == nil {
		return number, nil
	}
	bits, problem := quantity.Bandwidth(text)
	return bits / 8, problem.Err()
}

// choiceFlag is one of a few words.
type choiceFlag struct {
	value   string
	choices []string
}

func (f *choiceFlag) Type() string   { return strings.Join(f.choices, "|") }
func (f *choiceFlag) String() string { return f.value }

func (f *choiceFlag) Set(text string) error {
	for _, choice := range f.choices {
		if strings.EqualFold(choice, text) {
			f.value = choice
			return nil
		}
	}
	return fmt.Errorf("expected %s", strings.Join(f.choices, ", "))
}
