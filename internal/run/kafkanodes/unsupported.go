//go:build !linux || !amd64

package kafkanodes

import (
	"context"
	"fmt"
	"runtime"

	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
)

// Check returns why this system cannot run Kafka in virtual time.
func Check() error {
	return fmt.Errorf("virtual time needs Linux on amd64, and this is %s on %s", runtime.GOOS, runtime.GOARCH)
}

// Run is impossible on this system.
func Run(*simcluster.Cluster, *Releases, uint64, func(Nodes) error) error {
	return Check()
}

func prepareRelease(context.Context, *kafkajvm.Installation, func(string)) (*release, error) {
	return nil, Check()
}
