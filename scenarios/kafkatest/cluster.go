package kafkatest

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/internal/history"
	"github.com/windtunnel/windtunnel/scenarios/internal/plan"
	"github.com/windtunnel/windtunnel/scenarios/internal/program"
	"github.com/windtunnel/windtunnel/scenarios/internal/simcluster"
	"github.com/windtunnel/windtunnel/scenarios/internal/simfault"
	"github.com/windtunnel/windtunnel/sim"
	"github.com/windtunnel/windtunnel/sim/client"
)

// TB is what a cluster needs of a test. *testing.T, *testing.B and *rapid.T implement it.
type TB interface {
	Helper()
	Cleanup(func())
	Failed() bool
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// A Cluster is a Kafka cluster that lives as long as one test.
//
// Its methods are safe for concurrent use. They report misuse with the test's Fatalf, so call them from the test's
// goroutine, as you would t.Fatal. Addrs, Dial, Processed and Heal never fail the test, and any goroutine may call them.
type Cluster struct {
	t          TB
	seed       uint64
	addrs      []string
	declared   *scenarios.Scenario // with the placeholder topic first
	checker    *program.Checker
	process    *program.Process // all of the test's clients
	goroutines sync.WaitGroup
	done       chan struct{} // closed to stop the driver
	timer      *time.Timer   // of the driver

	mu      sync.Mutex // see lock
	phase   phase
	origin  time.Time     // when the simulation is at history.Origin
	due     clock.Instant // for which the timer is set
	sim     *simcluster.External
	faults  *simfault.Injector
	clients *relay
	reader  *relay  // of the cluster's own reads, which the checker does not observe
	ports   []*port // by broker; none in a bubble
	portErr error
	conns   map[*conn]struct{}

	checked  sync.Once
	result   *reports.Program
	checkErr error
}

type phase uint8

const (
	serving  phase = iota
	checking       // the clients are disconnected
	stopped
)

// Start starts a cluster and returns when its brokers serve and its topics have leaders. At the end of the test the
// cluster checks what its clients did, as [Cluster.Check] describes, fails the test if it finds a bug, and stops.
func Start(t TB, options ...Option) *Cluster {
	t.Helper()
	s := settings{brokers: 3, seed: 1}
	for _, apply := range options {
		apply(&s)
	}
	c := &Cluster{t: t, seed: s.seed, done: make(chan struct{}), conns: map[*conn]struct{}{}}
	if err := c.start(&s); err != nil {
		c.releasePorts()
		c.must(err)
	}
	c.timer = time.NewTimer(time.Hour)
	c.lock()
	c.unlock() // opens the ports and sets the timer
	c.goroutines.Go(c.drive)
	t.Cleanup(c.finish)
	return c
}

// Addrs returns the host:port of each broker, in the order of their ids. In a synctest bubble only [Cluster.Dial] can
// reach them.
func (c *Cluster) Addrs() []string { return slices.Clone(c.addrs) }

// start builds the simulation and runs its warm-up, which takes no virtual time of the test.
func (c *Cluster) start(s *settings) (err error) {
	if c.declared, err = s.scenario(); err != nil {
		return err
	}
	advertised, err := c.chooseAddresses(s.brokers)
	if err != nil {
		return err
	}
	withoutPlaceholder := *c.declared
	withoutPlaceholder.Topics = c.declared.Topics[1:]
	c.sim = simcluster.NewExternal(plan.Compile(&withoutPlaceholder))
	c.faults, c.clients, c.reader = simfault.New(c.sim.Cluster, s.seed), newRelay(c.sim.ClientsHost), newRelay(c.sim.ReaderHost)
	c.origin = time.Now()
	err = c.sim.Start(simcluster.ExternalOptions{
		Options: simcluster.Options{Seed: s.seed, Timelines: []sim.Timeline{c.faults}, Operator: c.faults},
		Start:   clock.Wall(c.origin.Add(-scenarios.WarmUp).UnixMilli()), Advertised: advertised, Clients: c.clients, Reader: c.reader,
	})
	if err != nil {
		return err
	}
	c.clients.world, c.reader.world = c.sim.World, c.sim.World
	c.sim.World.Run(history.Origin)
	if problem := c.problem(); problem != "" {
		return fmt.Errorf("the cluster did not start: %s", problem)
	}
	for _, t := range withoutPlaceholder.Topics {
		if !c.sim.HasLeaders(t.Name) {
			return fmt.Errorf("the cluster did not create the topic %s", t.Name)
		}
	}
	return c.startChecker(s)
}

// chooseAddresses gives each broker a loopback port. In a bubble, where sockets would keep time from passing, it gives
// them names that cannot be resolved (RFC 2606), so that a client without the dialer reaches nothing.
func (c *Cluster) chooseAddresses(brokers int) (advertised []client.Address, err error) {
	for i := range brokers {
		a := client.Address{Host: fmt.Sprintf("broker-%d.use-kafkatest-dial.invalid", i+1), Port: 9092}
		if !inBubble() {
			p, err := reservePort()
			if err != nil {
				return nil, fmt.Errorf("no loopback port for broker %d: %w", i+1, err)
			}
			c.ports, a = append(c.ports, p), client.Address{Host: p.addr.IP.String(), Port: int32(p.addr.Port)}
		}
		advertised, c.addrs = append(advertised, a), append(c.addrs, net.JoinHostPort(a.Host, strconv.Itoa(int(a.Port))))
	}
	return advertised, nil
}

// stop ends every goroutine of the cluster.
func (c *Cluster) stop() {
	c.lock()
	c.phase = stopped
	c.disconnect()
	c.releasePorts()
	c.timer.Stop()
	close(c.done)
	c.unlock()
	c.goroutines.Wait()
	c.checker.Close()
}

func (c *Cluster) releasePorts() {
	for _, p := range c.ports {
		p.release()
	}
}

// must fails the test if there is an error.
func (c *Cluster) must(err error) {
	if err != nil {
		c.t.Helper()
		c.t.Fatalf("kafkatest: %v", err)
	}
}
