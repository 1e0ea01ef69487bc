package deployment

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/windtunnel/windtunnel/internal/system/fileio"
)

const journalVersion = 1

// journal is all that is needed to heal a cluster. Each change is in the file before it happens to the cluster.
type journal struct {
	Version  int       `json:"version"`
	Cluster  *Cluster  `json:"cluster"`
	Commands *Commands `json:"commands"`
	Topics   []string  `json:"topics"`
	Groups   []string  `json:"groups"`
	Faults   []*fault  `json:"faults"`
}

// journalFile is the locked place of one cluster's journal.
type journalFile struct {
	path string
	lock *os.File
}

// errBusy means that a process which still runs has the journal.
var errBusy = errors.New("another simrun on this machine is using this cluster; wait until it has ended")

const journalSuffix = ".json"

// journalPath does not have the cluster's id in it, because a broker can report any text.
func journalPath(dir, clusterID string) string {
	sum := sha256.Sum256([]byte(clusterID))
	return filepath.Join(dir, fmt.Sprintf("%x%s", sum[:8], journalSuffix))
}

func lockJournal(path string) (*journalFile, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, fmt.Errorf("create the directory of the journal: %w; choose another with --journal-dir", err)
	}
	lock, err := os.OpenFile(path+".lock", os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("lock the journal: %w; choose another directory with --journal-dir", err)
	}
	if !fileio.TryLock(lock) {
		return nil, errors.Join(errBusy, lock.Close())
	}
	return &journalFile{path, lock}, nil
}

func (f *journalFile) unlock() { _ = f.lock.Close() } // nothing was written to it

// save lets only the owner read the file, because a command may have a password.
func (f *journalFile) save(j *journal) error {
	text, err := json.MarshalIndent(j, "", "  ")
	if err == nil {
		err = fileio.WriteWhole(f.path, text, 0o600)
	}
	if err != nil {
		return fmt.Errorf("write the journal: %w", err)
	}
	return nil
}

func readJournal(path string) (*journal, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var j journal
	err = json.Unmarshal(text, &j)
	if err != nil || j.Version != journalVersion || j.Cluster == nil || j.Commands == nil {
		return nil, fmt.Errorf("%s is no journal that this simrun can read; heal its cluster by hand, and delete the file", path)
	}
	return &j, nil
}
