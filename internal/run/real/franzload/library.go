// Package franzload runs the workload of a real run on franz-go, and does the checkers' own reading with it whatever the
// workload's library. Where franz-go lacks one of Java's settings, it does what it would by itself: that is the point
// of another client.
package franzload

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/real/load"
	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
)

// Library makes franz-go's clients. It implements load.Library.
type Library struct {
	*load.Workload
	cluster Cluster
	pills   pills

	mu      sync.Mutex
	clients []*kgo.Client
}

// Cluster is how clients reach the brokers.
type Cluster struct {
	Seeds   []string
	Network *proxy.Network     // nil: nothing stands between clients and brokers
	Brokers map[string]int32   // by their addresses
	Topics  map[[16]byte]int32 // by their ids
	// Login has the options for TLS and SASL.
	Login []kgo.Opt
	// IDPrefix begins each transactional.id, so that no producer of a shared cluster is fenced.
	IDPrefix string
}

// New returns the library of a workload. The caller must close it.
func New(w *load.Workload, c Cluster) *Library { return &Library{Workload: w, cluster: c} }

// Kill does nothing: a client is no process, and ends with its life.
func (*Library) Kill(string) {}

// Pause returns nil, for the same reason.
func (*Library) Pause(string) (resume func()) { return nil }

// Close closes every client.
func (l *Library) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, cl := range l.clients {
		cl.Close()
	}
}

// metadataAgeMin is how soon a client may ask again for what it was told.
const metadataAgeMin = 100 * time.Millisecond

// metadataAge is metadata.max.age.ms, as far down as franz-go goes.
func metadataAge(c *clientconfig.Common) time.Duration {
	return max(metadataAgeMin, time.Duration(c.MetadataMaxAgeMillis)*time.Millisecond)
}

// Options are those of a client that the proxies know by its name.
func (c *Cluster) Options(name string) []kgo.Opt {
	opts := []kgo.Opt{kgo.SeedBrokers(c.Seeds...), kgo.ClientID(name), kgo.MetadataMinAge(metadataAgeMin),
		kgo.AlwaysRetryEOF()} // as Java's: a broker that is killed may take a connection with its first request
	if c.Network != nil {
		opts = append(opts, kgo.Dialer(c.Network.Dialer(name)))
	}
	return slices.Concat(c.Login, opts)
}

func (l *Library) client(name string, opts ...kgo.Opt) (*kgo.Client, error) {
	return l.clientBy(kgo.NewClient, name, opts...)
}

func (l *Library) clientBy(create func(...kgo.Opt) (*kgo.Client, error), name string, opts ...kgo.Opt) (*kgo.Client, error) {
	reach := l.cluster
	reach.Seeds = l.SeedsOf(name, reach.Seeds)
	cl, err := create(append(reach.Options(name), opts...)...)
	if err != nil {
		return nil, fmt.Errorf("create client %s: %w", name, err)
	}
	l.mu.Lock()
	l.clients = append(l.clients, cl)
	l.mu.Unlock()
	return cl, nil
}

// reader makes a client whose records tell where they come from.
func (l *Library) reader(name string, opts ...kgo.Opt) (*kgo.Client, error) {
	return l.client(name, append(opts, l.reading()...)...)
}

// reading has a client say where records come from, and deliver the ends of transactions,
// too, which take offsets that the checkers have to know.
func (l *Library) reading() []kgo.Opt {
	return []kgo.Opt{kgo.KeepControlRecords(), kgo.WithHooks(newSightings(l.Workload))}
}
