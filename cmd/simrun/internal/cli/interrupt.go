package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
)

// interrupt is Ctrl-C, and SIGTERM, which is a patient way to say the same. The
// first ends the runs in an orderly way, the second ends the program at once;
// children notice that and end too.
type interrupt struct {
	number  atomic.Int32 // of the signal; 0 is none so far
	first   chan struct{}
	signals chan os.Signal
}

func watchInterrupt(stderr io.Writer) *interrupt {
	return watchSignals(stderr, "stopping; press Ctrl-C again to quit immediately", true, os.Interrupt, syscall.SIGTERM)
}

// watchInterruptOfHealer is for a command that must heal a cluster before it ends. Further signals do not end the program, and the loss
// of its terminal or of its pipe only stops the run.
func watchInterruptOfHealer(stderr io.Writer) *interrupt {
	const notice = "stopping, and healing the cluster; if you kill simrun, simrun heal does the rest"
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // a write to a closed pipe now fails, and does not end the program
	return watchSignals(stderr, notice, false, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
}

func watchSignals(stderr io.Writer, notice string, quitsAtSecond bool, signals ...os.Signal) *interrupt {
	i := &interrupt{first: make(chan struct{}), signals: make(chan os.Signal, 2)}
	for _, s := range signals {
		if !signal.Ignored(s) { // a shell's background job stays deaf to Ctrl-C
			signal.Notify(i.signals, s)
		}
	}
	go func() {
		for s := range i.signals {
			number, _ := s.(syscall.Signal)
			if i.stopped() && quitsAtSecond {
				os.Exit(exitSignal + int(number))
			}
			// The notice comes first, because the program may exit as soon as a run sees the signal.
			_, _ = fmt.Fprintln(stderr, "\nsimrun: "+notice)
			if i.number.CompareAndSwap(0, int32(number)) {
				close(i.first)
			}
		}
	}()
	return i
}

func (i *interrupt) stopped() bool { return i.number.Load() != 0 }

// context ends with the first signal.
func (i *interrupt) context() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		select {
		case <-i.first:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

func (i *interrupt) close() {
	signal.Stop(i.signals)
	close(i.signals)
}

// status is what shells expect of a program that a signal has ended.
func (i *interrupt) status() int { return exitSignal + int(i.number.Load()) }
