package log

import (
	"path"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
)

// Forgotten returns those of the files on the manager's disk, which has nothing to do just now, that hold nothing
// of its logs any more, and that it will not remove either. There are none, or the disk fills. Controllers have
// files of their own, and directories that were set aside are the operator's.
func (m *Manager) Forgotten(files []string) []string {
	known := make(map[string]bool)
	busy := make(map[string]bool) // directories whose files come and go just now
	for _, l := range m.all[1:] {
		if l == nil {
			continue
		}
		busy[l.dir] = l.state != usable || m.clean.log == l
		known[l.dir+"/"+partitionFile], known[l.dir+"/"+epochFile] = true, true
		for _, s := range l.snapshots {
			known[l.path(s, snapshotSuffix)] = true
		}
		if l.remote != nil {
			for _, offset := range l.remote.localStarts.offsets {
				known[l.path(offset, remotelog.LocalStartSuffix)] = true
			}
		}
		for _, suffix := range segmentSuffixes {
			for _, s := range l.segments {
				known[l.path(s.base, suffix)] = true
			}
			for _, s := range l.dead {
				known[l.path(s.base, suffix+deletedSuffix)] = true
			}
		}
	}
	for _, x := range m.mover.interrupted {
		busy[x.target.path(x.name)] = true
	}
	return slices.DeleteFunc(slices.Clone(files), func(f string) bool {
		dir := path.Dir(f)
		volume, name := edge.SplitVolume(f)
		if m.dirs[volume].isOffline || !strings.Contains(name, "/") {
			return true
		}
		return known[f] || busy[dir] || dir == metadataDir || strings.HasSuffix(dir, strayDirSuffix)
	})
}
