package simfault

import (
	"slices"

	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/reports"
)

func init() {
	verbs.Define(&spec.ResizeDisk{}, verb{operate: resizeDisks, details: func(e *plan.Event) []string {
		return []string{"to " + quantity.Format(int64(e.Action.(*spec.ResizeDisk).Capacity), quantity.Sizes)}
	}})
}

func resizeDisks(in *Injector, f *Fault) {
	enlarged := false
	for _, h := range f.Hosts {
		enlarged = in.World.Disk(h).Enlarge(int64(f.Event.Action.(*spec.ResizeDisk).Capacity)) || enlarged
	}
	if !enlarged {
		in.skip(f, reports.NoEffect, "the disk of "+in.listed(f.Hosts)+" already had at least that capacity, and no disk can shrink")
		return
	}
	in.World.Note(f.Event.Verb() + " " + in.names(f.Hosts))
	in.track(f)
	brokers := in.brokersAmong(slices.Clone(f.Hosts))
	in.operations.requests = append(in.operations.requests, &request{
		fault: f, complete: func() bool { return in.allServe(brokers) },
		unfinished: "resize_disk: " + in.listed(brokers) + " had not all come back by the end of the run",
	})
}
