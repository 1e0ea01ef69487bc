//go:build linux

package window

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

const (
	deviceName = "delay0"
	// remoteHost is 127.0.0.1 as seen through the link.
	remoteHost = "127.0.0.2"
	// packetsMax is more than the largest window holds.
	packetsMax = 8192
)

// link delays IP packets in a TUN device. A proxy would acknowledge the bytes itself, and so hide TCP's window.
type link struct {
	device *os.File
	delay  atomic.Int64 // each way, in nanoseconds
}

type packet struct {
	data []byte
	due  time.Time
}

func openLink(ctx context.Context) (*link, error) {
	loopback, err := net.InterfaceByName("lo")
	if err != nil || loopback.Flags&net.FlagUp != 0 {
		return nil, errors.Join(errors.New("this network namespace is in use; leave out -isolated"), err)
	}
	device, err := openDevice()
	if err != nil {
		return nil, fmt.Errorf("create a TUN device: %w", err)
	}
	err = errors.Join(
		os.WriteFile("/proc/sys/net/ipv4/conf/"+deviceName+"/route_localnet", []byte("1"), 0o644),
		runIP(ctx, "link set lo up", "link set "+deviceName+" addrgenmode none",
			fmt.Sprintf("link set %s txqueuelen %d up", deviceName, packetsMax),
			"route add "+remoteHost+" dev "+deviceName+" src 127.0.0.1 table local"))
	if err != nil {
		return nil, errors.Join(err, device.Close())
	}
	l, inFlight := &link{device: device}, make(chan packet, packetsMax)
	go l.receive(inFlight)
	go l.deliver(inFlight)
	return l, nil
}

func openDevice() (*os.File, error) {
	request, err := unix.NewIfreq(deviceName)
	if err != nil {
		return nil, err
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		return nil, errors.Join(err, unix.Close(fd))
	}
	return os.NewFile(uintptr(fd), deviceName), nil
}

func runIP(ctx context.Context, commands ...string) error {
	for _, command := range commands {
		if output, err := exec.CommandContext(ctx, "ip", strings.Fields(command)...).CombinedOutput(); err != nil {
			return fmt.Errorf("ip %s: %w: %s", command, err, output)
		}
	}
	return nil
}

// receive swaps the two addresses of each packet, which sends it back to this machine and leaves its checksums valid.
func (l *link) receive(inFlight chan<- packet) {
	defer close(inFlight)
	const source, destination, headerEnd = 12, 16, 20
	buffer := make([]byte, 1<<16)
	for {
		n, err := l.device.Read(buffer)
		if err != nil {
			return
		}
		if isIPv4 := n >= headerEnd && buffer[0]>>4 == 4; !isIPv4 {
			continue
		}
		data := bytes.Clone(buffer[:n])
		copy(data[source:], buffer[destination:headerEnd])
		copy(data[destination:], buffer[source:destination])
		inFlight <- packet{data: data, due: time.Now().Add(time.Duration(l.delay.Load()))}
	}
}

func (l *link) deliver(inFlight <-chan packet) {
	for p := range inFlight {
		time.Sleep(time.Until(p.due))
		if _, err := l.device.Write(p.data); err != nil {
			return // the device is closed, or else the measurement times out
		}
	}
}

func (l *link) setPath(ctx context.Context, p path) error {
	l.delay.Store(int64(p.latency()))
	return runIP(ctx, fmt.Sprintf("link set %s mtu %d", deviceName, p.MTU))
}
