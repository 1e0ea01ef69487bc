package process

import (
	"context"
	"os"
	"time"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// stressPeriod is how often a process stands still that has only a share of the
// processor.
const stressPeriod = 20 * time.Millisecond

// Stress lets nodes run for what others leave of each period, until it heals.
func Stress(nodes []*Node, taken spec.PPM) (heal func() error) {
	stands := stressPeriod * time.Duration(taken) / 1_000_000
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for ctx.Err() == nil {
			for _, n := range nodes {
				n.stand(1)
			}
			wait.Sleep(ctx, stands)
			for _, n := range nodes {
				n.stand(-1)
			}
			wait.Sleep(ctx, stressPeriod-stands)
		}
	}()
	return func() error {
		stop()
		<-ended
		return nil
	}
}

// Pause stops a process that is no node, and returns what lets it go on.
func Pause(p *os.Process) (resume func()) {
	_ = p.Signal(pauseSignal) // if it has ended there is nothing to stop
	return func() { _ = p.Signal(resumeSignal) }
}
