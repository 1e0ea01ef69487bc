package main

import (
	"context"
	"fmt"
	"slices"
)

// faster is a workload at a multiple of its rate. A process that seldom sleeps takes less time for the same request: its caches are
// warm, and it wakes fewer threads.
type faster[W measurable] struct {
	workload W
	pace     int
}

func (f faster[W]) title() string { return fmt.Sprintf("%s × %d", f.workload.title(), f.pace) }

// The paces of the busy workloads. Two cores do not reach flatOut, so they are saturated.
const (
	halfway = 4
	flatOut = 40
)

// atPace returns those workloads at a pace that have one of the titles. The other workloads would fill the disk.
func atPace[W measurable](pace int, workloads []W, titles ...string) (chosen []faster[W]) {
	for _, w := range workloads {
		if slices.Contains(titles, w.title()) {
			chosen = append(chosen, faster[W]{w, pace})
		}
	}
	return chosen
}

func busyShapes(pace int) []faster[shape] {
	return atPace(pace, fitted(), "requests", "partitions", "fetches", "idle-partitions", "busy-partitions")
}

func busyReplicated(pace int) []faster[shape] {
	return atPace(pace, replicated(), "copied-requests", "copied-partitions", "copied-idle-partitions")
}

func busyClients(pace int, library, role string) []faster[clientShape] {
	prefix := library + " " + role + " "
	if library == librdkafka && role == produce { // it sends a request for each partition, and its queue would overflow
		return atPace(pace, clientShapes(library, role), prefix+"client-requests")
	}
	return atPace(pace, clientShapes(library, role), prefix+"client-requests", prefix+"client-partitions")
}

func allBusyClients(pace int) []faster[clientShape] {
	return slices.Concat(busyClients(pace, java, produce), busyClients(pace, java, consume),
		busyClients(pace, librdkafka, produce), busyClients(pace, librdkafka, consume))
}

func (b *bench) measureBusy(ctx context.Context) error {
	for _, f := range busyShapes(flatOut) {
		if err := b.warm(ctx, f.title(), b.warmUp, b.topics[f.workload.name], f.pace); err != nil {
			return err
		}
	}
	err := inRounds(b, slices.Concat(busyShapes(halfway), busyShapes(flatOut)), func(f faster[shape]) (*observation, error) {
		return b.observe(startLoad(ctx, b.broker, b.topics[f.workload.name], f.pace), timing{shapeSettle, b.window})
	})
	if err != nil {
		return err
	}
	clients := slices.Concat(allBusyClients(halfway), allBusyClients(flatOut))
	return inRounds(b, clients, func(f faster[clientShape]) (*observation, error) { return b.observeClient(ctx, f.workload, f.pace) })
}

func (b *bench) measureBusyReplication(ctx context.Context) error {
	if err := b.warmFollower(ctx); err != nil {
		return err
	}
	return inRounds(b, slices.Concat(busyReplicated(halfway), busyReplicated(flatOut)), func(f faster[shape]) (*observation, error) {
		return b.observeFollower(ctx, f.workload, f.pace)
	})
}
