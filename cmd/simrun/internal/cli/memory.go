package cli

import (
	"cmp"
	"errors"

	"github.com/windtunnel/windtunnel/internal/memory"
	"github.com/windtunnel/windtunnel/units"
	"github.com/spf13/pflag"
)

// memoryMin is about what the smallest simulation needs.
const memoryMin = 64e6

// memoryFlag is --max-memory in bytes; 0 is not given.
type memoryFlag int64

func (m *memoryFlag) addTo(set *pflag.FlagSet) {
	set.Var(m, "max-memory", "stop a run that needs more memory, such as 2GB (default: 80% of the machine or cgroup, shared by the jobs)")
}

func (m *memoryFlag) Type() string { return "size" }

func (m *memoryFlag) String() string {
	if *m == 0 {
		return ""
	}
	return units.Format(int64(*m), units.Sizes)
}

func (m *memoryFlag) Set(text string) error {
	bytes, err := units.ParseSize(text)
	if err != nil {
		return err
	}
	if bytes < memoryMin {
		return errors.New("a run needs at least 64MB; write a size such as 512MB or 4GiB")
	}
	*m = memoryFlag(bytes)
	return nil
}

// each is the limit of one run, when a number of processes simulate at a time.
func (m memoryFlag) each(processes int) int64 {
	return cmp.Or(int64(m), memory.DefaultLimit()/int64(max(1, processes)))
}

// limitMemory gives each job its limit.
func (f *runFlags) limitMemory(jobs []job) {
	processes := len(jobs)
	if f.verify {
		processes *= 2
	}
	limit := f.maxMemory.each(min(processes, int(f.jobs)))
	for i := range jobs {
		jobs[i].MaxMemory = limit
	}
}
