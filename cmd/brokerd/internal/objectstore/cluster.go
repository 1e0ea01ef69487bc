package objectstore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
)

// Two kinds of objects show that a store is the whole cluster's.
//
// The id is an object whose name the cluster's metadata records. Another store lacks the id, however many brokers share that store.
//
// A copy of the store has the id too. So each broker also has a marker, which it renews whenever any broker registers. A broker must
// restart to change its store, and the markers in a copy then stay older than its registration.

// Cluster is what a guard knows about its broker's cluster.
type Cluster interface {
	ClusterID() string
	Metadata(ctx context.Context) (Metadata, error)
	// ProposeStoreID offers an id to the controller, which records the first one that any broker offers.
	ProposeStoreID(ctx context.Context, id string) error
}

// Metadata is the cluster's metadata at an offset.
type Metadata struct {
	Offset int64
	// IsCurrent is false while the broker catches up or is fenced.
	IsCurrent      bool
	Brokers        []Broker // also the fenced ones
	StoreID        string   // empty if none is recorded
	HasTieredTopic bool
}

// Broker is a broker's registration.
type Broker struct {
	ID           int32
	Epoch        int64 // the offset of the registration
	IsFenced     bool
	RenewsMarker bool
}

// noOffset is in the marker of a broker that has seen no metadata.
const noOffset int64 = -1

var errOldMarkers = errors.New("if the store is a copy, " + config.ObjectStoreProperty + " must name the same store on all brokers")

// Maintain renews the broker's marker if a broker has registered, and proposes an id for the store if the cluster needs one.
// It sends no request if there is nothing to do. One goroutine must call it periodically.
func (g *Guard) Maintain(ctx context.Context) error {
	m, err := g.cluster.Metadata(ctx)
	if err != nil || !m.IsCurrent {
		return err
	}
	if err := g.checkStoreID(ctx, m.StoreID); err != nil {
		return err
	}
	if err := g.renewMarker(ctx, &m); err != nil {
		return err
	}
	if m.StoreID != "" || !m.HasTieredTopic || g.hasProposed {
		return nil
	}
	return g.proposeStoreID(ctx, &m)
}

func (g *Guard) renewMarker(ctx context.Context, m *Metadata) error {
	newest := noOffset
	for _, b := range m.Brokers {
		newest = max(newest, b.Epoch)
	}
	if newest == g.markedEpoch && g.HasJoined() { // an operator deletes the file to adopt another store
		return nil
	}
	if err := g.Join(ctx); err != nil {
		return err
	}
	g.markedOffset.Store(m.Offset)
	if err := g.writeMarker(ctx); err != nil {
		return err
	}
	g.markedEpoch = newest
	return nil
}

// proposeStoreID proposes only a store that most brokers share. The id is in the store before the metadata can name it.
func (g *Guard) proposeStoreID(ctx context.Context, m *Metadata) error {
	err := g.Join(ctx)
	if err == nil {
		err = g.checkCluster(ctx, m)
	}
	if errors.Is(err, errOldMarkers) {
		return nil // the other brokers may be about to renew them
	}
	if err != nil {
		return err
	}
	id := rand.Text()
	if err := g.write(ctx, g.idKey(id), notice); err != nil {
		return err
	}
	err = g.cluster.ProposeStoreID(ctx, id)
	g.hasProposed = err == nil
	return err
}

// checkCluster requires the store's id, the markers of most registered brokers, and current markers of most running brokers.
// A minority with a wrong store therefore changes nothing, and does not stop the others.
func (g *Guard) checkCluster(ctx context.Context, m *Metadata) error {
	if err := g.checkStoreID(ctx, m.StoreID); err != nil {
		return err
	}
	ownEpoch, running := noOffset, 1
	for _, b := range m.Brokers {
		if b.ID == g.cfg.NodeID {
			ownEpoch = b.Epoch
		}
	}
	var missing, outdated []int32
	for _, b := range m.Brokers {
		if b.ID == g.cfg.NodeID {
			continue
		}
		needed := noOffset
		if b.RenewsMarker && !b.IsFenced {
			needed = max(ownEpoch, b.Epoch)
		}
		offset, err := g.markerOffset(ctx, b.ID, needed)
		if isMissing(err) {
			missing = append(missing, b.ID)
		} else if err != nil {
			return err
		}
		if b.IsFenced {
			continue
		}
		running++
		if isMissing(err) || offset < needed {
			outdated = append(outdated, b.ID)
		}
	}
	switch {
	case len(missing) > 0 && 2*len(missing) >= len(m.Brokers):
		return host.StoreFailuref(edge.StoreRefused, "brokers %v have never reached this broker's store: "+
			"%s must name one bucket or one shared directory on all brokers", missing, config.ObjectStoreProperty)
	case 2*len(outdated) >= running:
		return fmt.Errorf("%w; %w", host.StoreFailuref(edge.StoreRefused,
			"brokers %v are running, and have not renewed their markers in this broker's store", outdated), errOldMarkers)
	}
	return nil
}

// checkStoreID needs only that the object exists, so that an operator can adopt another store with an empty object.
func (g *Guard) checkStoreID(ctx context.Context, id string) error {
	if _, isSeen := g.seenIDs.Load(id); isSeen || id == "" {
		return nil
	}
	_, err := g.read(ctx, g.idKey(id))
	if isMissing(err) {
		return host.StoreFailuref(edge.StoreRefused, "this is not the cluster's store, because it lacks %s: mount the store, or correct %s. "+
			"If the cluster's store is lost for good, create an empty object with that key", g.idKey(id), config.ObjectStoreProperty)
	}
	if err == nil {
		g.seenIDs.Store(id, true)
	}
	return err
}

func (g *Guard) writeMarker(ctx context.Context) error {
	return g.write(ctx, g.markerKey(g.cfg.NodeID), fmt.Sprint(notice, g.markedOffset.Load(), "\n"))
}

// markerOffset returns the metadata offset in a broker's marker. It reads the marker unless an earlier read had the needed offset.
func (g *Guard) markerOffset(ctx context.Context, broker int32, needed int64) (int64, error) {
	if seen, isSeen := g.seenMarkers.Load(broker); isSeen && seen.(int64) >= needed {
		return seen.(int64), nil
	}
	text, err := g.read(ctx, g.markerKey(broker))
	if err != nil {
		return noOffset, err
	}
	rest, isMarker := strings.CutPrefix(text, notice)
	if !isMarker {
		return noOffset, host.StoreFailuref(edge.StoreNotFound, "%s is no marker", g.markerKey(broker))
	}
	offset, err := strconv.ParseInt(strings.TrimSpace(rest), 10, 64)
	if err != nil { // of a broker that does not renew its marker
		offset = noOffset
	}
	g.seenMarkers.Store(broker, offset)
	return offset, nil
}

func (g *Guard) markerKey(broker int32) string { return g.ownKey("brokers", fmt.Sprint(broker)) }

func (g *Guard) idKey(id string) string { return g.ownKey("ids", url.PathEscape(id)) }
