package main

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// subject is a workload of the part broker that is ready to run.
type subject struct {
	measurable
	workload workload
	// settle is the time from its start until it is steady.
	settle time.Duration
}

const (
	shapeSettle       = 400 * time.Millisecond
	applicationSettle = 4 * time.Second // its groups have to form
)

func (b *bench) subjects() (subjects []subject) {
	for _, s := range fitted() {
		subjects = append(subjects, subject{s, b.topics[s.name], shapeSettle})
	}
	for _, a := range heldOut {
		subjects = append(subjects, subject{a, a, applicationSettle})
	}
	return subjects
}

// measureBroker measures the broker's threads and allocations under the fitted shapes and the held-out applications.
func (b *bench) measureBroker(ctx context.Context) error {
	for _, s := range slices.Repeat(b.subjects(), b.rounds) {
		o, err := b.observe(startLoad(ctx, b.broker, s.workload, 1), timing{s.settle, b.window})
		if err != nil {
			return fmt.Errorf("%s: %w", s.title(), err)
		}
		if err := b.store(s.measurable, o.run); err != nil {
			return err
		}
	}
	return nil
}
