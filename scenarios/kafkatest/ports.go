package kafkatest

import (
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/windtunnel/windtunnel/sim"
)

// port is the loopback TCP port of a broker. It is closed while the broker's process is down on a running machine, so
// that clients see "connection refused" as they would with Kafka.
type port struct {
	addr     *net.TCPAddr
	listener net.Listener // nil while the port is closed
	// reservation is both ends of an idle connection to the port. It keeps the kernel from giving the closed port
	// to another test.
	reservation []io.Closer
}

func reservePort() (*port, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	defer func() { _ = l.Close() }() // updatePorts opens it again
	dialed, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		return nil, err
	}
	accepted, err := l.Accept()
	if err != nil {
		return nil, errors.Join(err, dialed.Close())
	}
	return &port{addr: l.Addr().(*net.TCPAddr), reservation: []io.Closer{dialed, accepted}}, nil
}

func (p *port) close() {
	if p.listener != nil {
		_ = p.listener.Close()
		p.listener = nil
	}
}

func (p *port) release() {
	p.close()
	for _, end := range p.reservation {
		_ = end.Close()
	}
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
		c.connect(c.clients, broker, socket)
		c.unlock()
	}
}
