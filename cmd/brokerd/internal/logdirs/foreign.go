package logdirs

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/windtunnel/windtunnel/broker/log"
)

// RefuseForeignPartitions fails if a data directory has a directory that only looks like a partition's, such as photos-2024.
// The node would take it for the log of a deleted topic, and delete it.
func RefuseForeignPartitions(dataDir string) error {
	entries, err := os.ReadDir(dataDir)
	if err != nil {
		return fmt.Errorf("read the data directory: %w", err)
	}
	for _, e := range entries {
		if _, isPartition := log.ParseDir(e.Name()); !isPartition || !e.IsDir() {
			continue
		}
		dir := filepath.Join(dataDir, e.Name())
		if _, err := os.Stat(filepath.Join(dir, log.PartitionMetadataFile)); err == nil {
			continue
		}
		if err := refuseForeignFiles(dir); err != nil { // a crash can leave a log without that file
			return err
		}
	}
	return nil
}

// refuseForeignFiles fails if a directory that is about to be treated as a log holds anything else.
func refuseForeignFiles(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if !log.IsPartitionFile(e.Name()) {
			return fmt.Errorf("%s is no file of a log, and would be deleted with the partition %s: move it out of the data directory",
				filepath.Join(dir, e.Name()), filepath.Base(dir))
		}
	}
	return nil
}
