// Command bench loads a Kafka cluster and measures what its clients see.
package main

import (
	"os"

	"github.com/windtunnel/windtunnel/bench/load"
	"github.com/windtunnel/windtunnel/internal/system/build"
)

func main() {
	cmd := load.Command(nil)
	cmd.Version = build.Version()
	os.Exit(load.Execute(cmd))
}
