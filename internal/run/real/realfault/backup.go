package realfault

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// BackUp implements timeline.Cluster. It copies the disks of a target as they are an event's age before it.
// A process is paused while its disk is copied, so that the copy is of one moment.
func (f *Injector) BackUp(ctx context.Context, e *plan.Event, index int) error {
	if !wait.Sleep(f.Loading, e.At-spec.As[spec.RestoreBackup](e.Action).Age-f.Journal.Now()) {
		return nil
	}
	nodes, err := f.processesOf(ctx, &e.Target)
	for _, n := range nodes {
		n.Pause()
		err = errors.Join(err, os.CopyFS(backupOf(n, index), os.DirFS(n.Disk)))
		n.Resume()
	}
	return err
}

// restoreBackup puts the copies in the place of the disks of nodes that are down.
func (f *Injector) restoreBackup(nodes []*process.Node, index int) error {
	for _, n := range nodes {
		if err := n.RestoreDisk(backupOf(n, index)); err != nil {
			return fmt.Errorf("restore the disk of %s: %w", n.Name, err)
		}
	}
	return nil
}

// backupOf is where the copy for an event is.
func backupOf(one *process.Node, index int) string {
	return filepath.Join(filepath.Dir(one.Disk), fmt.Sprintf("backup-%d", index), one.Name)
}
