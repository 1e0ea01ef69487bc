package kafkatest

import (
	"fmt"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// A Dependency is a proxy before a database or a service of the code under test. If one of its faults meets no request,
// the test fails as inconclusive.
type Dependency struct {
	cluster       *Cluster
	name, address string
}

// Dependency opens a proxy on loopback. The address is HOST:PORT or a URL. In a synctest bubble it needs simrun test.
func (c *Cluster) Dependency(name, address string) *Dependency {
	c.t.Helper()
	proxied, err := c.live.AddDependency(name, address)
	c.must(err)
	return &Dependency{cluster: c, name: name, address: proxied}
}

// Address is for the code under test: the dependency's address, with the host and port of the proxy.
func (d *Dependency) Address() string { return d.address }

// Refuse resets all connections at the next contact, and then refuses new ones.
func (d *Dependency) Refuse() *Fault { return d.inject("refuse") }

// Hang holds requests and responses. A held request never arrives if its client gives up.
func (d *Dependency) Hang() *Fault { return d.inject("hang") }

// Cut lets a request arrive, and resets its connection in place of the response.
func (d *Dependency) Cut() *Fault { return d.inject("cut") }

// HTTP503 responds to each HTTP/1 request with status 503, and passes none on.
func (d *Dependency) HTTP503() *Fault { return d.inject("http_503") }

func (d *Dependency) inject(effect string) *Fault {
	d.cluster.t.Helper()
	return d.cluster.Inject(fmt.Sprintf("{fault: dependency, name: %s, effect: %s}", yamltree.Quote(d.name), effect))
}
