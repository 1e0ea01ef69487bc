package server

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/broker/log"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/logdirs"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/lossguard"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/objectstore"
)

const propertiesFile = "meta.properties"

// NewClusterID generates an id like Kafka's: 16 random bytes in base64.
func NewClusterID() (string, error) {
	var id [16]byte
	if _, err := rand.Read(id[:]); err != nil {
		return "", fmt.Errorf("generate an id: %w", err)
	}
	id[0] &= 0x7f // so that it does not begin with a dash, which tools would take for that of a flag
	return base64.RawURLEncoding.EncodeToString(id[:]), nil
}

// readIdentity returns a data directory's meta.properties, or nil if the directory is new.
// It refuses the directory of another node or cluster.
func readIdentity(dir string, nodeID int32, clusterID string) (*metaProperties, error) {
	if err := refuseForeign(dir); err != nil {
		return nil, err
	}
	path := filepath.Join(dir, propertiesFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, cmp.Or(refuseOrphanedLogs(dir, nodeID), refuseTakenNames(dir))
	}
	if err != nil {
		return nil, fmt.Errorf("read the data directory's identity: %w", err)
	}
	p, err := parseMetaProperties(data)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", path, err)
	case p.NodeID != nodeID:
		return nil, fmt.Errorf("%s belongs to node %d and node.id is %d: set node.id=%d, or give this node a directory of its own",
			dir, p.NodeID, nodeID, p.NodeID)
	case clusterID != "" && clusterID != p.ClusterID:
		return nil, fmt.Errorf("%s belongs to cluster %s and --cluster-id is %s: leave the flag out, or give this node a directory of its own",
			dir, p.ClusterID, clusterID)
	}
	return &p, logdirs.RefuseForeignPartitions(dir)
}

// refuseTakenNames refuses a new data directory in which the node would replace, move or delete something.
func refuseTakenNames(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("read the data directory: %w", err)
	}
	for _, e := range entries {
		name := strings.TrimSuffix(e.Name(), ".tmp")
		isTaken := log.IsDataDirName(name, e.IsDir()) || name == controller.Dir || name == objectstore.JoinedFile ||
			name == lossguard.MemoryFile
		if isTaken {
			return fmt.Errorf("%s is no data directory yet, and the node would take %s for its own: give this node an empty directory",
				dir, filepath.Join(dir, e.Name()))
		}
	}
	return nil
}

// refuseForeign refuses a directory whose metadata Apache Kafka has written. A
// node that knew none of its topics would take their logs for those of deleted
// ones.
func refuseForeign(dir string) error {
	found, err := fs.Glob(os.DirFS(dir), controller.Dir+"/*.log") // dir itself may have brackets
	if err == nil && len(found) > 0 {
		err = fmt.Errorf("%s is a data directory of Apache Kafka: set log.dirs to a new directory, and copy the topics with brokerd import", dir)
	}
	return err
}

// refuseOrphanedLogs refuses logs without meta.properties. With a new identity the node would
// lock itself out of its own metadata, or take another cluster's logs for deleted topics.
func refuseOrphanedLogs(dir string, nodeID int32) error {
	for _, segments := range [...]string{"*-[0-9]*/[0-9]*.log", controller.Dir + "/*.raft"} {
		if found, err := fs.Glob(os.DirFS(dir), segments); err == nil && len(found) > 0 {
			return fmt.Errorf("%s has logs and no %s: restore that file (version=1, node.id=%d and the cluster.id), "+
				"or give this node an empty directory", dir, propertiesFile, nodeID)
		}
	}
	return nil
}

// claim writes meta.properties if the directory is new or its content has changed, and returns the content. Only a node that
// is alone may generate the cluster's id. A broker with tiered storage marks the directory before any topic can be tiered.
func (s *Server) claim(stored *metaProperties, q *quorum) (p metaProperties, err error) {
	o, dir, hasTiering := &s.options, s.dataDir, s.store != nil
	if stored != nil {
		p = *stored
	} else {
		p = metaProperties{NodeID: int32(o.Settings.Node.NodeID), ClusterID: cmp.Or(o.ClusterID, o.DefaultClusterID)}
		p.DirectoryID, p.StartsDynamic = q.givenDirectory(p.NodeID), q.startsDynamic
	}
	p.Voters, p.MayBeTiered = q.first, p.MayBeTiered || hasTiering
	if p.ClusterID == "" && stored == nil {
		if alone := len(q.voters) == 1 && q.voters[0].ID == p.NodeID; !alone {
			return p, fmt.Errorf("%s is new, and this node is one of several: pass the cluster's id (see brokerctl cluster info) "+
				"with --cluster-id. For a new cluster, generate one id with brokerd cluster-id and pass it to every node", dir)
		}
		if p.ClusterID, err = NewClusterID(); err != nil {
			return p, err
		}
	}
	if p.DirectoryID == [16]byte{} {
		if _, err := rand.Read(p.DirectoryID[:]); err != nil {
			return p, fmt.Errorf("generate an id: %w", err)
		}
		p.DirectoryID[0] &= 0x7f // as the cluster's id, it must not begin with a dash
	}
	if stored != nil && p == *stored {
		return p, nil
	}
	return p, write(filepath.Join(dir, propertiesFile), p.encode())
}

// settleVersion lets older releases open the directory again if the metadata has no property of tiered storage. The broker must have
// stopped cleanly, with current metadata.
func (s *Server) settleVersion() (err error) {
	if s.node.Partitions() == nil || s.node.Image().HasTieringProperty() {
		return nil
	}
	unlock, err := host.LockDirectory(s.dataDir)
	if err != nil {
		return nil //nolint:nilerr // the node's next process has the directory already
	}
	defer func() { err = errors.Join(err, unlock()) }()
	path := filepath.Join(s.dataDir, propertiesFile)
	data, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read the data directory's identity: %w", err)
	}
	p, err := parseMetaProperties(data)
	if err != nil || !p.MayBeTiered {
		return err
	}
	p.MayBeTiered = false
	return write(path, p.encode())
}

// write replaces a file atomically.
func write(path string, data []byte) error {
	if err := logdirs.WriteFile(path, data); err != nil {
		return fmt.Errorf("write %s: %w", propertiesFile, err)
	}
	return nil
}
