package simfault

import (
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/sim/client"
)

func init() {
	verbs.Define(&spec.SlowApplication{}, verb{
		inject: setProcessingTimes,
		heal:   setProcessingTimes,
		counter: func(in *Injector, f *Fault) (records int64) {
			for _, reader := range in.slowedBy(f) {
				records += in.History.Readers[reader].Received
			}
			return records
		},
		whyNoEffect: func(in *Injector, f *Fault) string { return in.listed(f.Hosts) + " received no record meanwhile" },
		details: func(e *plan.Event) []string {
			return []string{e.Action.(*spec.SlowApplication).ProcessingTime.String() + " for each record"}
		},
	})
}

// slowedBy lists the readers that a fault's target names, with those that a scale-up or a deploy may yet start.
func (in *Injector) slowedBy(f *Fault) (readers []int32) {
	for reader, c := range in.Plan.Consumers {
		if c.IsIn(&f.Event.Target) {
			readers = append(readers, int32(reader))
		}
	}
	return readers
}

// setProcessingTimes gives each reader of a fault the longest time that an active fault demands.
func setProcessingTimes(in *Injector, f *Fault) {
	for _, number := range in.slowedBy(f) {
		reader := &in.History.Readers[number]
		reader.Slowed = 0
		for _, other := range in.Begun {
			keys, slows := other.Event.Action.(*spec.SlowApplication)
			if slows && !other.Over(in.now()) && in.Plan.Consumers[number].IsIn(&other.Event.Target) {
				reader.Slowed = max(reader.Slowed, keys.ProcessingTime)
			}
		}
		if process := in.Consumer(number); process != nil {
			if process.ApplicationWait(in.now()).State == client.WaitProcessing {
				f.effects++
			}
			process.SetProcessingTime(max(reader.Slowed, reader.Consumer.ProcessingTime))
			in.World.Wake(in.Consumers[number])
		}
	}
}
