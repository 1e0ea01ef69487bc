package host

import (
	"errors"
	"path/filepath"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// volumes are the data directories of a machine, which sees them as one tree; see edge.VolumeRoot.
type volumes []*dataDir

// dataDir is one data directory.
type dataDir struct {
	path    string
	quota   quota
	failure error // why the directory cannot be used; set only before Run
}

func newVolumes(dirs []string) (all volumes) {
	for _, dir := range dirs {
		all = append(all, &dataDir{path: dir, quota: quota{dir: dir}})
	}
	return all
}

// of returns the data directory in which a path of the machine lies.
func (v volumes) of(name string) *dataDir {
	volume, _ := edge.SplitVolume(name)
	return v[volume]
}

// path returns the system's path for one of the machine.
func (v volumes) path(name string) string {
	volume, inside := edge.SplitVolume(name)
	return filepath.Join(v[volume].path, filepath.FromSlash(inside))
}

// lock takes all directories for this process. A further directory that is missing or unreadable counts as a failed disk.
func (v volumes) lock() (unlock func() error, err error) {
	var unlocks []func() error
	unlock = func() (err error) {
		for _, one := range unlocks {
			err = errors.Join(err, one())
		}
		return err
	}
	for i, d := range v {
		one, err := LockDirectory(d.path)
		switch {
		case err == nil:
			unlocks = append(unlocks, one)
		case i == 0 || errors.Is(err, errLocked):
			return nil, errors.Join(err, unlock())
		default:
			d.failure = err
		}
	}
	return unlock, nil
}

// DirFailure returns why a data directory, counted from 0, cannot be used; nil if it can.
func (h *Host) DirFailure(volume int) error { return h.disk.files.volumes[volume].failure }

// FailDir makes every operation in a data directory fail. It must be called before Run.
func (h *Host) FailDir(volume int, why error) { h.disk.files.volumes[volume].failure = why }
