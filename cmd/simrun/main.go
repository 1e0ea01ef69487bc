// Command simrun runs scenarios against a deterministic Kafka cluster and judges
// what it sees. It only joins the command line to the simulator.
package main

import (
	"context"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"unsafe"

	"github.com/windtunnel/windtunnel/cmd/simrun/internal/cli"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/real"
	"github.com/windtunnel/windtunnel/scenarios/runner"
)

// Unless GOGC is set, garbage is collected whenever a tenth of what is alive has been
// allocated, and 50 MB: a ballast, which is never touched and takes no memory, counts as
// alive. A simulation makes little garbage, so this keeps the memory near what is
// alive; without the ballast a small one would collect all the time.
const (
	gcPercent    = 10
	ballastBytes = 512 << 20
)

func main() {
	var ballast []byte
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
		ballast = untouched(ballastBytes)
		if limit := debug.SetMemoryLimit(-1); limit < math.MaxInt64 {
			debug.SetMemoryLimit(limit + ballastBytes) // of GOMEMLIMIT it takes nothing either
		}
	}
	useHugePages()
	app := cli.App{Engine: engine, World: world{}, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr}
	status := app.Main(os.Args[1:])
	runtime.KeepAlive(ballast)
	os.Exit(status)
}

// untouched takes addresses of the heap and no memory. make would clear all of them if a single
// page among them has been used before, which depends on what the runtime has just given back.
func untouched(bytes int) []byte {
	var b strings.Builder
	b.Grow(bytes)
	b.WriteByte(0)
	return unsafe.Slice(unsafe.StringData(b.String()), bytes)
}

// world joins the command line to real processes.
type world struct{}

func (world) Shorten(s *scenarios.Scenario) (*scenarios.Scenario, string) {
	return real.Shorten(s, real.DefaultLimits())
}

func (world) Check(ctx context.Context, s *scenarios.Scenario, o cli.WorldOptions) error {
	if !o.Kafka {
		return nil
	}
	if err := real.CheckForKafka(s); err != nil {
		return err
	}
	_, err := real.FindKafka(ctx, o.KafkaHome, o.Progress)
	return err
}

func (world) Run(ctx context.Context, s *scenarios.Scenario, o cli.WorldOptions) (*reports.Result, error) {
	if o.Kafka {
		kafka, err := real.FindKafka(ctx, o.KafkaHome, o.Progress)
		if err != nil {
			return nil, err
		}
		return real.Run(ctx, s, real.Options{Kafka: kafka, Dir: o.Dir, Seed: o.Seed, Progress: o.Progress})
	}
	brokerd, err := real.FindBrokerd(o.Brokerd)
	if err != nil {
		return nil, err
	}
	var guest *real.Guest
	if o.Guest != nil {
		guest = &real.Guest{Zone: o.Guest.Zone, Run: func(ctx context.Context, v *real.Visit) error { return o.Guest.Run(ctx, v) }}
	}
	return real.Run(ctx, s, real.Options{Brokerd: brokerd, Dir: o.Dir, Seed: o.Seed, Progress: o.Progress, Guest: guest})
}

func engine(s *scenarios.Scenario, o cli.Options) (*cli.Outcome, error) {
	out, err := runner.Run(s, runner.Options{
		Seed:        o.Seed,
		TraceTo:     o.TraceTo,
		Progress:    func(p runner.Progress) bool { return o.Progress(cli.Progress(p)) },
		StopAtEvent: o.StopAtEvent,
	})
	if err != nil {
		return nil, err
	}
	return &cli.Outcome{Result: out.Result, Files: out.Files, Checkpoints: out.Checkpoints}, nil
}
