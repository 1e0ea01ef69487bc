package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/cmd/brokerd/internal/objectstore"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// S3Opener returns the store of a location that begins with s3://.
type S3Opener func(config.ObjectStore) (host.ObjectStore, error)

// DevStoreDir is the name of the store's directory under --dev and for dev-cluster.
const DevStoreDir = "object-store"

const (
	// storeStartWait is how long a store may delay the start of a broker.
	storeStartWait = 3 * time.Second
	// joinTime bounds an attempt to join the store or to maintain the guard's objects, and joinPause follows a failure.
	joinTime  = time.Minute
	joinPause = 5 * time.Second
	// markerWait lets the other brokers renew their markers even after one failure.
	markerWait = 2 * joinPause
)

// openStore sets s.store, unless the node needs no store. It sends no request.
func (s *Server) openStore(dataDir string, isBroker bool) (err error) {
	if !isBroker || !s.options.Settings.Broker.Tiering.Enabled {
		return nil
	}
	var store host.ObjectStore
	c := s.options.Settings.Node.ObjectStore
	isS3 := strings.HasPrefix(c.Location, "s3://")
	switch {
	case isS3 && s.options.OpenS3 == nil:
		return wrong(config.ObjectStoreProperty, c.Location, "needs the program brokerd; the nodes of simrun can only use a directory")
	case isS3:
		store, err = s.options.OpenS3(c)
	case strings.Contains(c.Location, "://"):
		return wrong(config.ObjectStoreProperty, c.Location, "must be a directory or s3://BUCKET/PREFIX; "+
			"the URL of an S3 service belongs in "+config.ObjectStoreProperty+".endpoint")
	case c != config.ObjectStore{Location: c.Location}:
		return wrong(config.ObjectStoreProperty, c.Location, "must be s3://BUCKET/PREFIX, because an endpoint, a region or a key is set")
	case c.Location != "":
		store = objectstore.Directory(c.Location)
	case s.options.Dev:
		store = objectstore.Directory(filepath.Join(dataDir, DevStoreDir))
	default:
		return wrong("remote.log.storage.system.enable", "true", "needs a store: set "+config.ObjectStoreProperty+
			" to s3://BUCKET/PREFIX, or to a directory that all brokers share. brokerd loads no storage plugin")
	}
	if err != nil {
		return err
	}
	guard := objectstore.GuardConfig{NodeID: int32(s.options.Settings.Node.NodeID), DataDir: dataDir, MarkerWait: markerWait}
	s.store = objectstore.NewGuard(store, s, guard)
	return nil
}

// joinStore checks the store, and goes on trying in the background until ctx ends. It fails only if the store refuses a broker that has
// never reached it, which is a mistake in the settings. Any other broker starts, because it can serve its local segments.
func (s *Server) joinStore(ctx context.Context) error {
	location, isNew := s.options.Settings.Node.ObjectStore.Location, !s.store.HasJoined()
	if isDevStore := location == ""; isDevStore && isNew {
		if err := os.MkdirAll(filepath.Join(s.dataDir, DevStoreDir), host.DirMode); err != nil {
			return fmt.Errorf("create the object store: %w", err)
		}
	}
	first := make(chan error, 1)
	go s.maintainStore(ctx, first)
	var err error
	select {
	case err = <-first:
	case <-time.After(storeStartWait):
		err = fmt.Errorf("no response within %v", storeStartWait)
	}
	if isNew && host.StoreErrorOf(err) == edge.StoreRefused {
		return wrong(config.ObjectStoreProperty, location, "cannot be used: "+err.Error())
	}
	if err != nil {
		s.options.Logger.Error("starting without the object store; segments stay on the disk until the store works", "cause", err)
	}
	return nil
}

// maintainStore runs even if this broker has nothing to upload, because the other brokers look for its marker.
func (s *Server) maintainStore(ctx context.Context, first chan<- error) {
	hasJoined := false
	attempt := func() error {
		ctx, cancel := context.WithTimeout(ctx, joinTime)
		defer cancel()
		if hasJoined {
			return s.store.Maintain(ctx)
		}
		err := s.store.Join(ctx)
		hasJoined = err == nil
		return err
	}
	pauseAfter := func(err error) time.Duration {
		if err != nil {
			return joinPause
		}
		return objectstore.MaintenanceInterval
	}
	err := attempt()
	first <- err
	for reported := edge.StoreOK; wait.Sleep(ctx, pauseAfter(err)); {
		wasFailing := err != nil
		err = attempt()
		kind := host.StoreErrorOf(err)
		switch {
		case ctx.Err() != nil || errors.Is(err, host.ErrStopped):
			return
		case err == nil && wasFailing:
			s.options.Logger.Info("the object store works")
		case err == nil || kind == reported:
		case kind == edge.StoreRefused:
			s.options.Logger.Error("the object store refuses this broker", "cause", err)
		default:
			s.options.Logger.Error("the object store is unavailable", "cause", err)
		}
		reported = kind
	}
}

// ClusterID implements objectstore.Cluster.
func (s *Server) ClusterID() string { return s.clusterID }

// Metadata implements objectstore.Cluster.
func (s *Server) Metadata(ctx context.Context) (objectstore.Metadata, error) {
	var image *meta.Image
	var isReady bool
	if err := s.host.View(ctx, func() { image, isReady = s.node.Image(), s.node.Ready() }); err != nil {
		return objectstore.Metadata{}, err
	}
	m := objectstore.Metadata{Offset: image.Offset, IsCurrent: isReady, StoreID: image.StoreID(), HasTieredTopic: image.TieredTopic() != ""}
	renewal := config.FeatureLevel{Name: config.TieringFeature, Level: config.MarkerRenewalLevel}
	for _, b := range image.Brokers {
		renews := config.Supports(b.Features, renewal) == ""
		m.Brokers = append(m.Brokers, objectstore.Broker{ID: b.ID, Epoch: b.Epoch, IsFenced: b.Fenced, RenewsMarker: renews})
	}
	return m, nil
}

// ProposeStoreID implements objectstore.Cluster.
func (s *Server) ProposeStoreID(ctx context.Context, id string) error {
	return s.host.View(ctx, func() { s.node.ProposeStoreID(id) })
}
