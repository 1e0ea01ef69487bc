package cli

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/advisor"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// loadFlags state a load without any file.
type loadFlags struct {
	advisor.Load
	// todaysBrokers is 0 without --today.
	todaysBrokers int
	todaysMachine string
	set           *pflag.FlagSet
}

func (f *loadFlags) addTo(all *pflag.FlagSet) {
	f.set = pflag.NewFlagSet("load", pflag.ContinueOnError)
	f.set.SortFlags = false
	f.set.Func("write", "what producers write at the peak, as a `rate` of bytes or records: 50MB/s, 30TB/month, 20000/s or 1bn/day",
		func(text string) error { return parseLoad(text, &f.Bytes, &f.Records) })
	f.set.Func("average", "the mean load, as a `rate` or as a share of the peak, such as 40% (default: the peak)", f.setAverage)
	f.set.Func("record-size", "the mean `size` of a record, after any compression (default: 1kB)", func(text string) error {
		bytes, problem := quantity.Size(text)
		if f.RecordBytes = bytes; problem == nil && bytes <= 0 {
			return errors.New("must be a size such as 500B")
		}
		return problem.Err()
	})
	f.set.Func("groups", "the `number` of consumer groups that read everything (default: 1)", func(text string) error {
		f.Groups = new(int)
		return countFrom(0, f.Groups)(text)
	})
	f.set.Var((*quantity.DurationFlag)(&f.Retention), "retention", "how long records are kept (default: 7d)")
	f.set.Func("partitions", "the `number` of partitions of all topics together (default: one for each 5MB/s, at least 36)",
		countFrom(1, &f.Partitions))
	f.set.Func("replication-factor", "the `number` of replicas (default: 3)", countFrom(1, &f.ReplicationFactor))
	f.set.Func("zones", "the `number` of zones (default: 3)", countFrom(1, &f.Zones))
	f.set.Func("today", "today's brokers, as `NxMACHINE`, such as 6xkafka.m5.large or any machine of the prices", f.setToday)
	all.AddFlagSet(f.set)
}

func (f *loadFlags) validate(cmd *cobra.Command) (err error) {
	f.set.VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && !cmd.Flags().Changed("write") {
			err = fmt.Errorf("--%s describes the load of --write; add --write, or change a scenario's load with --set", flag.Name)
		}
	})
	if cmd.Flags().Changed("retention") && f.Retention == 0 {
		return errors.New("--retention must be above zero, such as 3d")
	}
	return err
}

func countFrom(least int64, to *int) func(string) error {
	return func(text string) error {
		count, problem := quantity.Count(text)
		if problem == nil && count < least {
			return fmt.Errorf("must be at least %d", least)
		}
		*to = int(min(count, 1<<30))
		return problem.Err()
	}
}

// parseLoad sets one of two rates a second, and keeps the other, which an earlier flag may have set.
func parseLoad(text string, bytes, records *float64) error {
	load, problem := quantity.ParseLoad(text)
	*bytes, *records = cmp.Or(load.Bytes, *bytes), cmp.Or(load.Records, *records)
	return problem.Err()
}

func (f *loadFlags) setAverage(text string) error {
	if !strings.Contains(text, "%") {
		return parseLoad(text, &f.AverageBytes, &f.AverageRecords)
	}
	var share shareFlag
	if err := share.Set(text); err != nil || *share.value == 0 {
		return errors.New("must be a share above zero, such as 40%")
	}
	f.AverageShare = *share.value
	return nil
}

var countOfMachine = regexp.MustCompile(`^\s*([1-9]\d{0,2})\s*[xX×*]\s*(\S.*?)\s*$`)

func (f *loadFlags) setToday(text string) error {
	parts := countOfMachine.FindStringSubmatch(text)
	if parts == nil {
		return errors.New("must be a number of brokers and their machine, such as 6xkafka.m5.large or 3xec2.i4i.xlarge")
	}
	f.todaysBrokers, _ = strconv.Atoi(parts[1]) // the pattern has checked it
	f.todaysMachine = parts[2]
	return nil
}

// shareFlag is a percentage, which may be above 100. Its value is nil unless the flag was given.
type shareFlag struct{ value *float64 }

func (*shareFlag) Type() string   { return "percent" }
func (*shareFlag) String() string { return "" }

var percentage = regexp.MustCompile(`^(\d{1,6}(?:\.\d+)?)\s*%$`)

func (s *shareFlag) Set(text string) error {
	if text == "0" {
		text = "0%"
	}
	parts := percentage.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return errors.New("must be a percentage with its sign, such as 30%")
	}
	percent, err := strconv.ParseFloat(parts[1], 64)
	s.value = new(percent / 100)
	return err
}
