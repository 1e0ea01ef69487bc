// Command calibrate compares the simulator with Apache Kafka. Run it from the root of the repository:
//
//	calibrate SUBJECT [flags] [ARGUMENT...]
//
// The subject brokers runs scenarios on both brokers in virtual time, and the subject clients compares the models of the client
// libraries with the real ones. Each other subject is a package below this directory.
package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/dev/calibrate/limits"
	"github.com/windtunnel/windtunnel/internal/dev/calibrate/mirror"
	"github.com/windtunnel/windtunnel/internal/dev/calibrate/rebuild"
	"github.com/windtunnel/windtunnel/internal/dev/calibrate/streams"
	"github.com/windtunnel/windtunnel/internal/dev/calibrate/tiering"
	"github.com/windtunnel/windtunnel/internal/dev/harness"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

var subjects = map[string]func() harness.Command{
	"brokers": brokersCommand, "clients": clientsCommand,
	"limits": limits.Command, "mirror": mirror.Command, "rebuild": rebuild.Command, "streams": streams.Command, "tiering": tiering.Command,
}

func main() {
	if len(os.Args) < 2 || subjects[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "calibrate: name a subject first:", strings.Join(slices.Sorted(maps.Keys(subjects)), ", "))
		os.Exit(2)
	}
	command := subjects[os.Args[1]]
	os.Args = slices.Delete(os.Args, 1, 2)
	harness.Main("calibrate", command())
}

func loadScenarios(paths []string) (all []*spec.Scenario, err error) {
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		s, err := spec.Load(text, path)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

func progress(format string, args ...any) { harness.Progress(fmt.Sprintf(format, args...)) }
