package objectstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/internal/system/wait"
)

// Guard keeps a broker from changing a wrong store. Brokers delete their copies of what a leader has uploaded, so an upload to a store
// that keeps nothing, or that only the leader sees, would lose records. The guard allows an upload or a deletion only if the store:
//
//   - reports a missing key as missing, and returns the broker's newest receipt unchanged (receipt.go);
//   - has the id that the cluster's metadata records, and current markers of most brokers (cluster.go).
type Guard struct {
	store   host.ObjectStore
	cluster Cluster
	cfg     GuardConfig

	// receipts is held while a call reads or replaces the receipt. It is a channel, so that a waiting call can give up.
	receipts chan struct{}
	isProbed bool

	// What the store is known to have. The guard forgets it when the store lacks the receipt.
	seenMarkers sync.Map // the metadata offset in each broker's marker, by the broker's id
	seenIDs     sync.Map

	// markedOffset is what the broker's marker says. A broker that adopts another store writes it there too.
	markedOffset atomic.Int64

	// Only Maintain uses these.
	markedEpoch int64
	hasProposed bool
}

// GuardConfig describes the broker of a Guard.
type GuardConfig struct {
	NodeID  int32
	DataDir string
	// MarkerWait is how long an operation waits for the other brokers to renew their markers.
	MarkerWait time.Duration
}

// MaintenanceInterval is how often a broker should call Maintain.
const MaintenanceInterval = 500 * time.Millisecond

// NewGuard returns the guard of a broker's store. It sends no request.
func NewGuard(store host.ObjectStore, cluster Cluster, cfg GuardConfig) *Guard {
	g := &Guard{store: store, cluster: cluster, cfg: cfg, receipts: make(chan struct{}, 1), markedEpoch: noOffset}
	g.markedOffset.Store(noOffset)
	return g
}

// Put implements host.ObjectStore.
func (g *Guard) Put(ctx context.Context, key string, content *io.SectionReader) error {
	if err := g.check(ctx); err != nil {
		return err
	}
	if err := g.store.Put(ctx, key, content); err != nil {
		return err
	}
	return g.withReceipt(ctx, func(old string) error { return g.replaceReceipt(ctx, old) })
}

// Get implements host.ObjectStore. If the object is missing, the error says whether the whole store is wrong.
func (g *Guard) Get(ctx context.Context, key string, part host.ByteRange, into io.Writer) error {
	err := g.store.Get(ctx, key, part, into)
	if !isMissing(err) {
		return err
	}
	if wrongStore := g.check(ctx); wrongStore != nil {
		return wrongStore
	}
	return fmt.Errorf("%w; restore the object, or skip its records with DeleteRecords", err)
}

// Delete implements host.ObjectStore. In a wrong store a deletion would succeed, and leave the real object behind.
func (g *Guard) Delete(ctx context.Context, key string) error {
	if err := g.check(ctx); err != nil {
		return err
	}
	return g.store.Delete(ctx, key)
}

// check applies all rules. After a broker has registered, the others need a moment to renew their markers.
func (g *Guard) check(ctx context.Context) error {
	if err := g.Join(ctx); err != nil {
		return err
	}
	for waited := time.Duration(0); ; waited += MaintenanceInterval {
		metadata, err := g.cluster.Metadata(ctx)
		if err == nil {
			err = g.checkCluster(ctx, &metadata)
		}
		if !errors.Is(err, errOldMarkers) || waited >= g.cfg.MarkerWait || !wait.Sleep(ctx, MaintenanceInterval) {
			return err
		}
	}
}

// notice begins each of the guard's own objects.
const notice = "A broker keeps segments in this store. Do not delete this object.\n"

// ownObjectBytesMax is more than any of those objects has.
const ownObjectBytesMax = 1024

// ownKey returns the key of one of the guard's objects.
func (g *Guard) ownKey(kind, name string) string {
	return ownPrefix + kind + "/" + url.PathEscape(g.cluster.ClusterID()) + "/" + name
}

// write stores one of the guard's objects, and requires that the store returns the same bytes.
func (g *Guard) write(ctx context.Context, key, text string) error {
	if err := g.store.Put(ctx, key, io.NewSectionReader(strings.NewReader(text), 0, int64(len(text)))); err != nil {
		return err
	}
	stored, err := g.read(ctx, key)
	if isMissing(err) || err == nil && stored != text {
		return notAStore("it did not return " + key + " as the broker had just written it")
	}
	return err
}

// read returns one of the guard's objects.
func (g *Guard) read(ctx context.Context, key string) (string, error) {
	var text shortText
	err := g.store.Get(ctx, key, host.ByteRange{Length: ownObjectBytesMax}, &text)
	if errors.Is(err, errTooLong) {
		err = nil // the text differs from any that the guard has written
	}
	return string(text), err
}

var errTooLong = errors.New("the store has sent more than the requested range")

// shortText collects a response, and ends one that exceeds its range.
type shortText []byte

func (t *shortText) Write(b []byte) (int, error) {
	*t = append(*t, b...)
	if len(*t) > ownObjectBytesMax {
		return len(b), errTooLong
	}
	return len(b), nil
}

func isMissing(err error) bool { return host.StoreErrorOf(err) == edge.StoreNotFound }

func notAStore(evidence string) error {
	return host.StoreFailuref(edge.StoreRefused, "the server does not work as an object store, because %s: correct %s and %[2]s.endpoint",
		evidence, config.ObjectStoreProperty)
}
