package proxy

import (
	"errors"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/system/loopback"
)

// Goal: every port of a dead node refuses, and accepts again once the node listens. Without power, none refuses.
func TestDeadNodeRefuses(t *testing.T) {
	backend, err := loopback.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	defer backend.Release()
	n := New(1, nil)
	defer n.Close()
	shared, err1 := n.Serve("broker-1", backend.Addr.String())
	own, err2 := n.Listen("broker-1", Reset)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	refuses := func(address string) bool {
		c, err := net.Dial("tcp", address)
		if err == nil {
			_ = c.Close()
		}
		return errors.Is(err, syscall.ECONNREFUSED)
	}
	n.NodeExited("broker-1")
	if !refuses(shared) || !refuses(own) {
		t.Error("a port of a dead node accepts")
	}
	powerOn := n.PowerOff([]string{"broker-1"})
	n.NodeExited("broker-1")
	if refuses(shared) {
		t.Error("a machine without power refuses")
	}
	powerOn()
	n.NodeExited("broker-1")
	if !refuses(shared) {
		t.Error("a machine whose node has not started yet accepts")
	}
	l, err := net.ListenTCP("tcp", backend.Addr)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	for deadline := time.Now().Add(readLimit); refuses(shared) || refuses(own); {
		if time.Now().After(deadline) {
			t.Fatal("the ports still refuse after the node has returned")
		}
	}
}
