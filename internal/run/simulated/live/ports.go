package live

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/loopback"
	"github.com/windtunnel/windtunnel/sim"
)

// port is the loopback TCP port of a broker. It is closed while the broker's process is down on a running machine, so
// that clients see "connection refused" as they would with Kafka.
type port struct {
	reserved *loopback.Port
	addr     *net.TCPAddr
	listener net.Listener // nil while the port is closed
}

func reservePort() (*port, error) {
	reserved, err := loopback.Reserve()
	if err != nil {
		return nil, err
	}
	return &port{reserved: reserved, addr: reserved.Addr}, nil
}

func (p *port) close() {
	if p.listener != nil {
		_ = p.listener.Close()
		p.listener = nil
	}
}

func (p *port) release() {
	p.close()
	p.reserved.Release()
}

// updatePorts opens and closes the ports as the brokers' states demand.
func (c *Cluster) updatePorts() {
	for i, p := range c.ports {
		switch {
		case c.phase != serving || c.sim.World.State(c.sim.Brokers[i]) == sim.Exited:
			p.close()
		case p.listener == nil && c.portErr == nil:
			l, err := net.ListenTCP("tcp", p.addr)
			if err != nil {
				c.portErr = fmt.Errorf("broker %d could not listen again: %w", i+1, err)
				continue
			}
			p.listener = l
			c.goroutines.Go(func() { c.accept(l, i) })
		}
	}
}

// acceptBackoff is the wait after a failed Accept, for example when the process is out of file descriptors.
const acceptBackoff = 10 * time.Millisecond

func (c *Cluster) accept(l net.Listener, broker int) {
	for {
		socket, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			time.Sleep(acceptBackoff)
			continue
		}
		c.lock()
		c.connect(c.processOn(0), broker, socket)
		c.unlock()
	}
}

const (
	loopbackIP = "127.0.0.1"
	// usualPort goes to the first broker of a simulated process, for a service that has localhost:9092 in its code.
	usualPort = 9092
	// connectTimeout is how long Linux tries to connect.
	connectTimeout = 127 * time.Second
)

// openRoute gives a broker a port in the network of a simulated process.
func (c *Cluster) openRoute(broker int) (port int) {
	port = c.seeded.Route(usualPort, func(ctx context.Context, host int, socket net.Conn) error {
		ctx, cancel := context.WithTimeout(ctx, connectTimeout)
		defer cancel()
		c.lock()
		defer c.unlock()
		return c.awaitOpen(ctx, c.connect(c.processOn(host), broker, socket))
	})
	c.routes = append(c.routes, port)
	return port
}
