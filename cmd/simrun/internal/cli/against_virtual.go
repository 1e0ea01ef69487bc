package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/pflag"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// The values of --time.
const (
	timeVirtual = "virtual"
	timeReal    = "real"
)

// realTimeNote begins the first line of a command that cannot use virtual time.
const realTimeNote = "simrun: running in real time, where no seed repeats a run, because "

func (f *againstFlags) addTime(set *pflag.FlagSet) {
	set.StringVar(&f.time, "time", "", "with --against kafka, the `kind` of time: virtual or real (default: virtual wherever that works)")
}

func (f *againstFlags) checkTimeValue() error {
	if f.time != "" && f.time != timeVirtual && f.time != timeReal {
		return fmt.Errorf("--time takes virtual or real; got %q", f.time)
	}
	return nil
}

// checkKafkaTime is for the commands in which only Apache Kafka has two kinds of time.
func (f *againstFlags) checkKafkaTime() error {
	if err := f.checkTimeValue(); err != nil {
		return err
	}
	if f.time != "" && f.against != againstKafka {
		return errors.New("--time needs --against kafka")
	}
	return nil
}

// kafkaFallback returns nil if Apache Kafka can run a scenario in virtual time, and else why it must run in real time. It returns an
// error if the flags or the scenario rule out real time too.
func (a *App) kafkaFallback(f *againstFlags, s *spec.Scenario) (*runner.KafkaObstacle, error) {
	inVirtualTime, inRealTime := a.World.CheckForKafka(s)
	obstacle, isObstacle := errors.AsType[*runner.KafkaObstacle](inVirtualTime)
	switch {
	case !isObstacle:
		return nil, inVirtualTime
	case f.time == timeVirtual:
		return nil, obstacle
	case inRealTime != nil:
		return nil, fmt.Errorf("%w\nIn real time, %w", obstacle, inRealTime)
	}
	return obstacle, nil
}

// virtualKafka returns the Apache Kafka that the flags put into the simulation, ready for some scenarios. It returns nil if they put
// none there, or if Kafka must run in real time.
func (a *App) virtualKafka(f *againstFlags, quiet bool, all ...loaded) (*runner.Kafka, error) {
	if err := f.checkKafkaTime(); err != nil || f.against != againstKafka || f.time == timeReal {
		return nil, err
	}
	if err := a.checkAgainst(f); err != nil {
		return nil, err
	}
	for _, one := range all {
		obstacle, err := a.kafkaFallback(f, one.scenario)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", one.name, err)
		}
		if obstacle != nil {
			a.warn("%s%s\n", realTimeNote, obstacle.Why)
			f.time = timeReal
			return nil, nil
		}
	}
	stop := watchInterrupt(a.Stderr)
	defer stop.close()
	ctx, cancel := stop.context()
	defer cancel()
	return f.prepareKafka(ctx, func(text string) {
		if !quiet {
			a.warn("simrun: %s\n", text)
		}
	}, all...)
}

// prepareKafka fetches the releases of some scenarios.
func (f *againstFlags) prepareKafka(ctx context.Context, progress func(string), all ...loaded) (*runner.Kafka, error) {
	kafka := &runner.Kafka{Home: f.kafkaHome}
	for _, one := range all {
		if err := kafka.Prepare(ctx, one.scenario, progress); err != nil {
			return nil, fmt.Errorf("%s: %w", one.name, err)
		}
	}
	return kafka, nil
}
