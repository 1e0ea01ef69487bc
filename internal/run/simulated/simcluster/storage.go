package simcluster

import (
	"sync/atomic"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// archiveStore keeps a checker's old data in an archive. Any goroutine may ask it for an error.
type archiveStore struct {
	archive *disk.Archive
	failure atomic.Pointer[error]
}

// checkerResidentBytes is how much of the log checker's archive stays in memory, besides the checker's own pages.
const checkerResidentBytes = 2 << 20

// newCheckerStore returns a store that shares nothing with the disks, so that the checker of logs can run on another core.
func newCheckerStore(spill disk.Spill, isEager bool) *archiveStore {
	archive := disk.NewArchive()
	archive.Configure(disk.Storage{Spill: spill, ResidentBytes: checkerResidentBytes, Eager: isEager})
	return &archiveStore{archive: archive}
}

// Keep implements lin.Store.
func (s *archiveStore) Keep(b []byte) lin.Stored {
	kept := s.archive.Keep(b)
	if err := s.archive.SpillError(); err != nil {
		s.failure.Store(new(err))
	}
	return kept
}

// SpillError returns an error in writing to a Spill of the cluster's world, or nil. The run should end soon after one.
func (c *Cluster) SpillError() error {
	clusters := []*Cluster{c}
	if c.Joint != nil {
		clusters = c.Joint.Clusters
	}
	for _, each := range clusters {
		if failure := each.checkerStore.failure.Load(); failure != nil {
			return *failure
		}
	}
	return c.World.Archive().SpillError()
}
