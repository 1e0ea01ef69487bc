package server

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/logdirs"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/lossguard"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// siblingsFile is in each log directory of a broker that has had several, and lists the ids of all of them at the last start.
const siblingsFile = "log-directory-ids"

// logDir is a log directory after the first, which holds only partitions.
type logDir struct {
	path     string
	identity *metaProperties // nil while the directory is new
}

// furtherDirectories returns the entries of log.dirs after the first, and creates those that are missing.
func furtherDirectories(n *config.Node, first string, isBroker bool) (dirs []string, err error) {
	names := lists.Split(n.LogDirs)
	if !isBroker || len(names) < 2 {
		return nil, nil
	}
	for _, name := range names[1:] {
		dir, err := filepath.Abs(name)
		if err != nil {
			return nil, fmt.Errorf("find the log directory %s: %w", name, err)
		}
		overlaps := func(other string) bool { return isInside(dir, other) || isInside(other, dir) }
		if overlaps(first) || slices.ContainsFunc(dirs, overlaps) {
			return nil, wrong("log.dirs", n.LogDirs, "must not name a directory twice, or one inside another")
		}
		dirs = append(dirs, dir)
	}
	for _, dir := range dirs {
		_ = os.MkdirAll(dir, host.DirMode) // the host finds out that the directory cannot be used
	}
	return dirs, nil
}

func isInside(dir, parent string) bool {
	rest, err := filepath.Rel(parent, dir)
	return err == nil && filepath.IsLocal(rest)
}

// readFurtherDirs refuses a directory that does not belong with the first one, whose identity is nil if it is new. A new first
// directory gets the cluster id of the others. A directory that cannot be read is a failed disk, which does not stop the start.
func (s *Server) readFurtherDirs(paths []string, first *metaProperties) error {
	for i, path := range paths {
		d := logDir{path: path}
		if s.host.DirFailure(i+1) == nil {
			var err error
			d.identity, err = readIdentity(path, int32(s.options.Settings.Node.NodeID), s.options.ClusterID)
			if _, isUnreadable := errors.AsType[*fs.PathError](err); isUnreadable {
				s.host.FailDir(i+1, err)
			} else if err != nil {
				return err
			}
		}
		if s.host.DirFailure(i+1) != nil {
			d.identity = nil
		}
		if err := s.checkFurtherDir(d, first); err != nil {
			return err
		}
		s.moreDirs = append(s.moreDirs, d)
	}
	return nil
}

func (s *Server) checkFurtherDir(d logDir, first *metaProperties) error {
	if d.identity == nil {
		return nil
	}
	hasSameID := func(o logDir) bool { return o.identity != nil && o.identity.DirectoryID == d.identity.DirectoryID }
	switch {
	case exists(filepath.Join(d.path, controller.Dir)) || exists(filepath.Join(d.path, lossguard.MemoryFile)):
		return fmt.Errorf("%s holds the node's metadata: make it the first entry of log.dirs", d.path)
	case first != nil && first.ClusterID != d.identity.ClusterID:
		return fmt.Errorf("%s belongs to cluster %s and %s to cluster %s: take the wrong one out of log.dirs",
			s.dataDir, first.ClusterID, d.path, d.identity.ClusterID)
	case hasSameID(logDir{identity: first}) || slices.ContainsFunc(s.moreDirs, hasSameID):
		return fmt.Errorf("%s has the directory.id of another log directory, so one is a copy: take the copy out of log.dirs", d.path)
	case first == nil:
		s.options.ClusterID = d.identity.ClusterID
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// readableDirs returns the further log directories that have not failed.
func (s *Server) readableDirs() (paths []string) {
	for i, d := range s.moreDirs {
		if s.host.DirFailure(i+1) == nil {
			paths = append(paths, d.path)
		}
	}
	return paths
}

// claimFurtherDirs gives each new directory the identity of the first and an id of its own (KIP-858). It returns all log directories.
func (s *Server) claimFurtherDirs(first metaProperties) (paths []string, err error) {
	paths = []string{s.dataDir}
	ids := []string{meta.DirectoryID(first.DirectoryID).String()}
	for i, d := range s.moreDirs {
		paths = append(paths, d.path)
		if s.host.DirFailure(i+1) == nil && (d.identity == nil || d.identity.DirectoryID == [16]byte{}) {
			d.identity = &metaProperties{NodeID: first.NodeID, ClusterID: first.ClusterID}
			_, _ = rand.Read(d.identity.DirectoryID[:]) // it never fails
			s.host.FailDir(i+1, write(filepath.Join(d.path, propertiesFile), d.identity.encode()))
		}
		if why := s.host.DirFailure(i + 1); why != nil {
			s.options.Logger.Error("a log directory cannot be used, so its replicas stay offline", "directory", d.path, "cause", why)
			continue
		}
		ids = append(ids, meta.DirectoryID(d.identity.DirectoryID).String())
	}
	if len(ids) < len(paths) { // the start is an unclean one anyway
		return paths, nil
	}
	return paths, noteSiblings(paths, ids)
}

// noteSiblings makes the start an unclean one if a directory has left log.dirs. The controller would otherwise count on the records
// that the broker had there (KIP-966). A directory that cannot keep the list only makes the next start compare with an older one.
func noteSiblings(paths, ids []string) error {
	for _, dir := range paths {
		file := filepath.Join(dir, siblingsFile)
		text, _ := os.ReadFile(file) // a broker that has always had one directory has no such file
		before := strings.Fields(string(text))
		if slices.Equal(before, ids) || len(before) == 0 && len(ids) == 1 {
			continue
		}
		if len(lists.Without(before, ids)) > 0 {
			if err := os.Remove(filepath.Join(dir, log.CleanShutdownFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("note that a log directory is gone: %w", err)
			}
		}
		_ = logdirs.WriteFile(file, []byte(strings.Join(ids, "\n")+"\n")) // it also makes the removal stable
	}
	return nil
}
