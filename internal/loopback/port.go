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
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	defer func() { _ = l.Close() }()
	dialed, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		return nil, err
	}
	accepted, err := l.Accept()
	if err != nil {
		return nil, errors.Join(err, dialed.Close())
	}
	return &Port{Addr: l.Addr().(*net.TCPAddr), dialed: dialed, accepted: accepted}, nil
}

// Release gives the port back.
func (p *Port) Release() {
	_ = p.dialed.Close()
	_ = p.accepted.Close()
}
