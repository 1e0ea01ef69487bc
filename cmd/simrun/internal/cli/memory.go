package cli

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios/pool"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// memoryMin is about what the smallest simulation needs.
const memoryMin = 64e6

// memoryFlag is --max-memory in bytes; 0 is not given.
type memoryFlag int64

func (m *memoryFlag) addTo(set *pflag.FlagSet) {
	set.Var(m, "max-memory", "the memory limit of a run, such as 2GB (default: parallel runs share 80% of the available memory)")
}

func (m *memoryFlag) Type() string { return "size" }

func (m *memoryFlag) String() string {
	if *m == 0 {
		return ""
	}
	return quantity.Format(int64(*m), quantity.Sizes)
}

func (m *memoryFlag) Set(text string) error {
	bytes, err := quantity.ParseSize(text)
	if err != nil {
		return err
	}
	if bytes < memoryMin {
		return errors.New("a run needs at least 64MB; write a size such as 512MB or 4GiB")
	}
	*m = memoryFlag(bytes)
	return nil
}

// warnOfMemory says before a run that it will probably be stopped at its limit.
func (a *App) warnOfMemory(one loaded, flag memoryFlag) {
	limit := (&pool.Pool{MaxMemory: int64(flag)}).MemoryEach(1)
	cost := runner.Estimate(one.scenario)
	if limit == 0 || cost.Memory <= limit {
		return
	}
	cure := "use fewer partitions or clients"
	if 2*cost.InFlight > cost.Memory {
		cure = "most of that memory holds records in flight, so lower the producers' count, vus, message_size or buffer.memory"
	}
	a.warn("%s: warning: a run needs about %s of memory and will stop at %s (--max-memory); %s\n",
		one.name, roughBytes(cost.Memory), reports.BytesText(limit), cure)
}

const (
	fastHint = "--fast gives the answer several times sooner"
	// fastWorthNaming is the CPU time from which validate says so.
	fastWorthNaming = 2 * time.Second
)

// gainsByFast reports whether a run takes longer than some time, and would send in bursts if it were allowed to.
func gainsByFast(one loaded, longerThan time.Duration) bool {
	return !one.scenario.Fast && runner.Estimate(one.scenario).CPU > longerThan && runner.MayBurst(one.scenario)
}

// costText is the line that validate prints about a scenario.
func costText(c runner.Cost) string {
	text := fmt.Sprintf("one run needs about %s of CPU time and %s of memory", roughTime(c.CPU), roughBytes(c.Memory))
	if c.TempBytes >= 50e6 {
		text += fmt.Sprintf(", and %s in a temporary file", roughBytes(c.TempBytes))
	}
	return text
}

// roughly keeps one digit of a positive number, or two if the first is a 1.
func roughly(x float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(x/2)))
	return math.Round(x/unit) * unit
}

func roughBytes(bytes int64) string {
	value, unit := float64(bytes)/1e6, "MB"
	if bytes >= 950e9 {
		value, unit = value/1e6, "TB"
	} else if bytes >= 950e6 {
		value, unit = value/1e3, "GB"
	}
	return fmt.Sprintf("%.4g %s", roughly(value), unit)
}

func roughTime(d time.Duration) string {
	value, unit := max(d.Seconds(), 1), "s"
	if d >= 2*time.Hour {
		value, unit = d.Hours(), "h"
	} else if d >= 2*time.Minute {
		value, unit = d.Minutes(), "min"
	}
	return fmt.Sprintf("%.0f %s", roughly(value), unit)
}
