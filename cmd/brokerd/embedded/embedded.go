// Package embedded lets another program act as a brokerd node, so that simrun needs no second executable. It exists
// because Go keeps brokerd's internal packages from simrun.
package embedded

import (
	"os"

	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/cli"
)

// Node runs one node with brokerd's arguments, and returns the exit status.
func Node(args []string) int {
	app := cli.App{Stdout: os.Stdout, Stderr: os.Stderr, Environ: os.Environ()}
	return app.Main(args)
}
