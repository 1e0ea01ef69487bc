// Package loopback reserves TCP ports for servers that start later, or stop and start again.
package loopback

import (
	"errors"
	"net"
)

// Port is a port on which nothing listens. It holds both ends of an idle connection to it, which keeps the kernel from
// giving it to another socket. A server can listen on it all the same.
type Port struct {
	Addr             *net.TCPAddr
	dialed, accepted net.Conn
}

// Reserve finds a free port.
func Reserve() (*Port, error) {
	p, l, err := Listen()
	if err != nil {
		return nil, err
	}
	return p, l.Close()
}

// Listen is Reserve for a port that begins open. To listen right after Reserve can fail: a child process that is being
// started still has a copy of the listener that found the port.
func Listen() (*Port, net.Listener, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, nil, err
	}
	dialed, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		return nil, nil, errors.Join(err, l.Close())
	}
	accepted, err := l.Accept()
	if err != nil {
		return nil, nil, errors.Join(err, dialed.Close(), l.Close())
	}
	return &Port{Addr: l.Addr().(*net.TCPAddr), dialed: dialed, accepted: accepted}, l, nil
}

// Release gives the port back.
func (p *Port) Release() {
	_ = p.dialed.Close()
	_ = p.accepted.Close()
}
