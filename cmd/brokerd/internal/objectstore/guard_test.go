package objectstore

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
)

// cluster is metadata that all its brokers see at once.
type cluster struct {
	t        *testing.T
	metadata Metadata
	guards   []*Guard
}

func (*cluster) ClusterID() string                            { return "cluster" }
func (c *cluster) Metadata(context.Context) (Metadata, error) { return c.metadata, nil }

func (c *cluster) ProposeStoreID(_ context.Context, id string) error {
	c.metadata.StoreID = cmp.Or(c.metadata.StoreID, id)
	return nil
}

// newCluster starts a broker for each store.
func newCluster(t *testing.T, stores ...host.ObjectStore) *cluster {
	c := &cluster{t: t, metadata: Metadata{IsCurrent: true}}
	for id, store := range stores {
		c.start(id, store)
	}
	return c
}

// start starts or restarts a broker, and lets all running brokers see its registration.
func (c *cluster) start(id int, store host.ObjectStore) {
	if id == len(c.guards) {
		c.guards = append(c.guards, &Guard{cfg: GuardConfig{NodeID: int32(id), DataDir: c.t.TempDir()}})
		c.metadata.Brokers = append(c.metadata.Brokers, Broker{})
	}
	c.guards[id] = NewGuard(store, c, c.guards[id].cfg)
	c.metadata.Offset += 10
	c.metadata.Brokers[id] = Broker{ID: int32(id), Epoch: c.metadata.Offset, RenewsMarker: true}
	_ = c.guards[id].Join(c.t.Context()) // the tests examine the errors of uploads
	c.maintain()
}

func (c *cluster) maintain() {
	for id, g := range c.guards {
		if !c.metadata.Brokers[id].IsFenced {
			_ = g.Maintain(c.t.Context())
		}
	}
}

func (c *cluster) upload(id int) error { return c.guards[id].Put(c.t.Context(), "a", content("abc")) }

func copyOf(t *testing.T, store Directory) Directory {
	dir := t.TempDir()
	succeeds(t, os.CopyFS(dir, os.DirFS(string(store))))
	return Directory(dir)
}

// Goal: only a store that more than half of the brokers share is changed. Each letter is the store of one broker.
func TestBrokersWithDifferentStores(t *testing.T) {
	for layout, usable := range map[string]rune{"a": 'a', "aa": 'a', "ab": 0, "abb": 'b', "abc": 0, "aabb": 0, "aaabb": 'a'} {
		stores, c := map[rune]string{'a': t.TempDir(), 'b': t.TempDir(), 'c': t.TempDir()}, newCluster(t)
		for i, name := range layout {
			c.start(i, Directory(stores[name]))
		}
		for i, name := range layout {
			kind, text := edge.StoreRefused, "one shared directory"
			if name == usable {
				kind, text = edge.StoreOK, ""
			}
			expect(t, c.upload(i), kind, text)
			expect(t, c.guards[i].Delete(t.Context(), "a"), kind, text)
		}
	}
}

// Goal: a broker uses neither a missing directory nor the empty mount point, until the operator allows it.
func TestMissingMount(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	g := newCluster(t, Directory(dir)).guards[0]
	succeeds(t, g.Put(ctx, "a", content("abc")))
	succeeds(t, g.Get(ctx, "a", host.ByteRange{}, io.Discard))
	expect(t, g.Get(ctx, "b", host.ByteRange{}, io.Discard), edge.StoreNotFound, "restore the object")
	succeeds(t, os.RemoveAll(dir))
	expect(t, g.Put(ctx, "a", content("abc")), edge.StoreRefused, "mount or create it")
	succeeds(t, os.Mkdir(dir, 0o755))
	expect(t, g.Put(ctx, "a", content("abc")), edge.StoreRefused, "mount the store")
	expect(t, g.Get(ctx, "a", host.ByteRange{}, io.Discard), edge.StoreRefused, "mount the store")
	expect(t, g.Delete(ctx, "a"), edge.StoreRefused, g.joinedPath())
	succeeds(t, os.Remove(g.joinedPath()))
	succeeds(t, g.Put(ctx, "a", content("abc")))
}

// impostor is a directory whose reads or writes can go wrong without an error.
type impostor struct {
	Directory
	page        string // the response to every read, unless it is empty
	dropsWrites bool
	appends     string // to every object
}

func (s *impostor) Put(ctx context.Context, key string, content *io.SectionReader) error {
	if s.dropsWrites {
		return nil
	}
	return s.Directory.Put(ctx, key, content)
}

func (s *impostor) Get(ctx context.Context, key string, part host.ByteRange, into io.Writer) error {
	if s.page == "" {
		if err := s.Directory.Get(ctx, key, part, into); err != nil {
			return err
		}
	}
	_, err := io.WriteString(into, s.page+s.appends)
	return err
}

// Goal: no upload counts on a server that does not keep it, whether the server is like that from the start or becomes so.
func TestStoreThatKeepsNothing(t *testing.T) {
	for _, fault := range []impostor{{page: "Please log in"}, {page: strings.Repeat("x", 5000)}, {dropsWrites: true}, {appends: " "}} {
		fault.Directory = Directory(t.TempDir())
		c := newCluster(t, &fault)
		expect(t, c.upload(0), edge.StoreRefused, "does not work as an object store")
		if c.guards[0].HasJoined() {
			t.Errorf("the broker has joined %+v", fault)
		}
		store := &impostor{Directory: fault.Directory}
		c.start(0, store)
		succeeds(t, c.upload(0))
		*store = fault
		expect(t, c.upload(0), edge.StoreRefused, "does not work as an object store")
	}
}

// Goal: a new majority with another store changes nothing, until the operator adopts that store.
func TestNewMajorityWithAWrongStore(t *testing.T) {
	right, wrong := Directory(t.TempDir()), Directory(t.TempDir())
	c := newCluster(t, right)
	if c.metadata.StoreID != "" {
		t.Error("the store has an id before any topic is tiered")
	}
	c.metadata.HasTieredTopic = true
	c.maintain()
	c.start(1, wrong)
	c.start(2, wrong)
	expect(t, c.upload(1), edge.StoreRefused, "this is not the cluster's store")
	expect(t, c.guards[2].Maintain(t.Context()), edge.StoreRefused, "create an empty object")
	succeeds(t, wrong.Put(t.Context(), c.guards[1].idKey(c.metadata.StoreID), content("")))
	c.maintain()
	succeeds(t, c.upload(1))
}

// Goal: a minority cannot make its store the cluster's.
func TestMinorityProposesNoID(t *testing.T) {
	shared := Directory(t.TempDir())
	c := newCluster(t, Directory(t.TempDir()), shared, shared)
	c.metadata.HasTieredTopic = true
	c.maintain()
	expect(t, c.upload(0), edge.StoreRefused, "this is not the cluster's store")
	succeeds(t, c.upload(1))
}

// Goal: brokers that go over to a copy of the store one by one never write to both stores. The copy takes over with the majority.
func TestRollingMoveToACopy(t *testing.T) {
	original := Directory(t.TempDir())
	c := newCluster(t, original, original, original)
	succeeds(t, c.upload(2))
	copied := copyOf(t, original)
	c.start(0, copied)
	expect(t, c.upload(0), edge.StoreRefused, "brokers [1 2] are running, and have not renewed their markers")
	c.start(1, copied)
	expect(t, c.upload(2), edge.StoreRefused, "brokers [0 1] are running")
	succeeds(t, c.upload(0))
}

// Goal: a copy that lacks a broker's last upload is refused, a complete copy is used, and receipts do not pile up.
func TestOlderCopy(t *testing.T) {
	original := Directory(t.TempDir())
	c := newCluster(t, original)
	succeeds(t, c.upload(0))
	older := copyOf(t, original)
	succeeds(t, c.upload(0))
	c.start(0, older)
	expect(t, c.upload(0), edge.StoreRefused, "is an older copy")
	c.start(0, copyOf(t, original))
	succeeds(t, c.upload(0))
	if receipts, _ := os.ReadDir(filepath.Join(string(original), c.guards[0].ownKey("receipts", ""))); len(receipts) != 1 {
		t.Errorf("the store has the receipts %v", receipts)
	}
}

// Goal: brokers that are down stop no upload. Nor do brokers that never renew their markers, as in release 483e1fa6, whose data
// directory records the marker in place of a receipt.
func TestBrokersThatRenewNoMarker(t *testing.T) {
	store := Directory(t.TempDir())
	c := newCluster(t, store, store, store)
	c.metadata.Brokers[1].IsFenced, c.metadata.Brokers[2].IsFenced = true, true
	c.start(0, store)
	succeeds(t, c.upload(0))
	for id, g := range c.guards {
		succeeds(t, store.Put(t.Context(), g.markerKey(int32(id)), content(notice)))
		succeeds(t, os.WriteFile(g.joinedPath(), []byte(g.markerKey(int32(id))+"\n"), 0o600))
		c.metadata.Brokers[id] = Broker{ID: int32(id)}
	}
	upgraded := NewGuard(store, c, c.guards[0].cfg)
	c.metadata.Brokers[0] = Broker{Epoch: c.metadata.Offset, RenewsMarker: true}
	succeeds(t, upgraded.Maintain(t.Context()))
	succeeds(t, upgraded.Put(t.Context(), "a", content("abc")))
	succeeds(t, store.Get(t.Context(), upgraded.markerKey(0), host.ByteRange{Length: 1}, io.Discard))
}

// Goal: after the loss of the store, running brokers adopt an empty one by the steps that their errors name.
func TestAdoptionOfAnEmptyStore(t *testing.T) {
	store := Directory(t.TempDir())
	c := newCluster(t, store, store, store)
	c.metadata.HasTieredTopic = true
	c.maintain()
	succeeds(t, os.RemoveAll(filepath.Join(string(store), ownPrefix)))
	for id, g := range c.guards {
		expect(t, c.upload(id), edge.StoreRefused, "delete "+g.joinedPath())
		succeeds(t, os.Remove(g.joinedPath()))
	}
	idKey := c.guards[0].idKey(c.metadata.StoreID)
	expect(t, c.upload(0), edge.StoreRefused, idKey)
	succeeds(t, store.Put(t.Context(), idKey, content("")))
	c.maintain()
	for id := range c.guards {
		succeeds(t, c.upload(id))
	}
}
