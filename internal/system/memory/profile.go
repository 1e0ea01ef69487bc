package memory

import (
	"bytes"
	"io"
	"runtime"
	"runtime/pprof"
	"time"
)

// peakStepPercent is by how much the live heap must grow for another snapshot.
const peakStepPercent = 5

// PeakProfile keeps the heap profile of the moment at which the live heap was largest.
type PeakProfile struct {
	stop, stopped chan struct{}
	live          int64 // of the snapshot
	snapshot      bytes.Buffer
	err           error
}

// StartPeakProfile starts to watch the heap. Finish ends that.
func StartPeakProfile() *PeakProfile {
	p := &PeakProfile{stop: make(chan struct{}), stopped: make(chan struct{})}
	runtime.GC()
	p.observe()
	go p.watch()
	return p
}

func (p *PeakProfile) watch() {
	defer close(p.stopped)
	ticker := time.NewTicker(5 * watchEvery)
	defer ticker.Stop()
	for {
		select {
		case <-p.stop:
			return
		case <-ticker.C:
			// A profile shows the last collection, and a small heap may never have one.
			if objects := runtimeBytes("/memory/classes/heap/objects:bytes"); objects < garbageBytes && objects > 2*p.live {
				runtime.GC()
			}
			p.observe()
		}
	}
}

func (p *PeakProfile) observe() {
	if runtimeBytes("/gc/heap/live:bytes") <= p.live+p.live/100*peakStepPercent {
		return
	}
	runtime.GC() // completes the profile, which otherwise lags by a collection
	if live := runtimeBytes("/gc/heap/live:bytes"); live > p.live {
		p.live = live
		p.snapshot.Reset()
		p.err = pprof.WriteHeapProfile(&p.snapshot)
	}
}

// Finish stops watching and writes the profile.
func (p *PeakProfile) Finish(w io.Writer) error {
	close(p.stop)
	<-p.stopped
	if p.observe(); p.err != nil {
		return p.err
	}
	_, err := p.snapshot.WriteTo(w)
	return err
}
