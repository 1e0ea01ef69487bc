//go:build linux && amd64

package lockstep

import (
	"encoding/binary"
	"net/netip"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

var socketCalls = []call{
	{unix.SYS_SOCKET, "socket", (*Machine).createSocket, nil},
	{unix.SYS_BIND, "bind", ofSocket((*Machine).bind, (*Machine).chooseUDPPort), nil},
	{unix.SYS_LISTEN, "listen", ofSocket((*Machine).listen, nil), nil},
	{unix.SYS_CONNECT, "connect", ofSocket((*Machine).connect, (*Machine).connectOther), nil},
	{unix.SYS_ACCEPT, "accept", ofSocket((*Machine).accept, (*Machine).receive), nil},
	{unix.SYS_ACCEPT4, "accept4", ofSocket((*Machine).accept, (*Machine).receive), nil},
	{unix.SYS_GETSOCKNAME, "getsockname", ofSocket((*Machine).localName, nil), nil},
	{unix.SYS_GETPEERNAME, "getpeername", ofSocket((*Machine).peerName, nil), nil},
	{unix.SYS_SETSOCKOPT, "setsockopt", ofSocket((*Machine).setOption, nil), nil},
	{unix.SYS_GETSOCKOPT, "getsockopt", ofSocket((*Machine).getOption, nil), nil},
}

// socket is the state of a TCP socket.
type socket struct {
	local    netip.AddrPort // invalid until it is bound
	listener *unixListener
	queue    []*Conn // that wait for accept
	conn     *Conn
	options  map[socketOption][]byte
}

type socketOption struct{ level, name int }

const (
	firstEphemeralPort = 32768
	lastEphemeralPort  = 60999
)

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// ofSocket serves a call for a TCP socket, and for any other file. A nil function leaves the call to the kernel.
func ofSocket(serve func(*Machine, *thread, *virtualFile) bool, other func(*Machine, *thread) bool) func(*Machine, *thread) bool {
	return func(m *Machine, t *thread) bool {
		if f := t.virtualFileAt(t.intArg(0)); f != nil && f.kind == socketKind {
			return serve(m, t, f)
		}
		return other == nil || other(m, t)
	}
}

// createSocket gives every host IPv4 only, which all runtimes cope with.
func (m *Machine) createSocket(t *thread) bool {
	const typeBits = 0xf
	switch family := t.intArg(0); {
	case family == unix.AF_INET && t.arg(1)&typeBits == unix.SOCK_STREAM:
		_, ours := m.open(t, socketKind, t.arg(1))
		closeFile(ours)
	case family != unix.AF_INET && family != unix.AF_UNIX && family != unix.AF_NETLINK:
		return t.refuse(unix.EAFNOSUPPORT)
	}
	return true
}

// addressSize is that of struct sockaddr_in.
const addressSize = 16

// addressArgument returns the address in the second and third argument. It is invalid unless it is one of IPv4.
func (t *thread) addressArgument() netip.AddrPort {
	b := t.read(t.arg(1), addressSize)
	if t.intArg(2) < addressSize || littleEndian.Uint16(b) != unix.AF_INET {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte(b[4:])), binary.BigEndian.Uint16(b[2:]))
}

// returnAddress writes an address to the second and third argument.
func (t *thread) returnAddress(a netip.AddrPort) {
	b := make([]byte, addressSize)
	littleEndian.PutUint16(b, unix.AF_INET)
	if a.IsValid() {
		binary.BigEndian.PutUint16(b[2:], a.Port())
		copy(b[4:], a.Addr().AsSlice())
	}
	t.returnSized(t.arg(1), t.arg(2), b)
}

// returnSized writes a value to a buffer whose size is passed by reference.
func (t *thread) returnSized(buffer, size uint64, value []byte) {
	if buffer != 0 {
		t.write(buffer, value[:min(uint32(len(value)), t.halfWord(size))])
		t.write(size, encode(uint32(len(value))))
	}
}

func (g *Guest) isOwn(a netip.Addr) bool {
	return a.IsLoopback() || a.IsUnspecified() || a == g.address
}

// boundAt returns a socket that is bound to an address, and that meets a condition; or nil.
func (g *Guest) boundAt(a netip.AddrPort, meets func(*virtualFile) bool) *virtualFile {
	find := func() (found *virtualFile, count int) {
		for _, f := range g.files {
			own := f.local.Addr()
			overlaps := own == a.Addr() || own.IsUnspecified() || a.Addr().IsUnspecified()
			if f.local.IsValid() && f.local.Port() == a.Port() && overlaps && meets(f) {
				found, count = f, count+1
			}
		}
		return found, count
	}
	found, count := find()
	if count > 1 { // only one of them is still open, so the order of the map has no effect
		g.sweepFiles()
		found, _ = find()
	}
	return found
}

// isTaken reports whether an open socket keeps another from binding to an address. Connections do not, as with SO_REUSEADDR.
func (g *Guest) isTaken(a netip.AddrPort) bool {
	isUnconnected := func(f *virtualFile) bool { return f.conn == nil }
	if g.boundAt(a, isUnconnected) == nil {
		return false
	}
	g.sweepFiles()
	return g.boundAt(a, isUnconnected) != nil
}

func (g *Guest) freePort(at netip.Addr) netip.AddrPort {
	for range lastEphemeralPort - firstEphemeralPort {
		if g.nextPort++; g.nextPort > lastEphemeralPort {
			g.nextPort = firstEphemeralPort
		}
		if !g.isTaken(netip.AddrPortFrom(at, g.nextPort)) {
			break
		}
	}
	return netip.AddrPortFrom(at, g.nextPort)
}

func (m *Machine) bind(t *thread, f *virtualFile) bool {
	switch a := t.addressArgument(); {
	case !a.IsValid() || f.local.IsValid():
		return t.refuse(unix.EINVAL)
	case !t.guest.isOwn(a.Addr()):
		return t.refuse(unix.EADDRNOTAVAIL)
	case a.Port() == 0:
		f.local = t.guest.freePort(a.Addr())
	case t.guest.isTaken(a):
		return t.refuse(unix.EADDRINUSE)
	default:
		f.local = a
	}
	return t.answer(0)
}

// connectOther connects a UDP socket or a Unix socket. The file system has the Unix sockets of servers outside the machine too.
func (m *Machine) connectOther(t *thread) bool {
	const familyBytes, addressBytesMax = 2, 110
	address := t.read(t.arg(1), min(uint64(uint32(t.arg(2))), addressBytesMax))
	if len(address) <= familyBytes || littleEndian.Uint16(address) != unix.AF_UNIX {
		return m.chooseUDPPort(t)
	}
	if m.perform(t) != 0 {
		return true
	}
	ours := t.process.copyFile(t.intArg(0))
	defer closeFile(ours)
	server, err := unix.GetsockoptUcred(ours, unix.SOL_SOCKET, unix.SO_PEERCRED)
	isOutside := err == nil && server.Pid != 0 && m.threads[int(server.Pid)] == nil && !m.hasEnded[int(server.Pid)]
	if isOutside {
		path, _, _ := strings.Cut(string(address[familyBytes:]), "\x00")
		m.fail(t, ReachesOutside, "connected to "+path+", whose server runs outside the machine", "Start that server inside the machine.")
	}
	return !isOutside
}

// chooseUDPPort takes the choice of a port from the kernel, which would draw one at random.
func (m *Machine) chooseUDPPort(t *thread) bool {
	a := t.addressArgument()
	isBind := t.regs.call() == unix.SYS_BIND
	if !a.IsValid() || isBind && a.Port() != 0 {
		return true
	}
	if !isBind {
		a = netip.AddrPortFrom(netip.IPv4Unspecified(), 0)
	}
	ours := t.process.copyFile(t.intArg(0))
	defer closeFile(ours)
	err := error(unix.EADDRINUSE)
	for tries := 0; err == unix.EADDRINUSE && tries < lastEphemeralPort-firstEphemeralPort; tries++ {
		err = unix.Bind(ours, &unix.SockaddrInet4{Addr: a.Addr().As4(), Port: int(t.guest.freePort(a.Addr()).Port())})
	}
	return !isBind || err != nil || t.answer(0) // the kernel has any other error too
}

func (m *Machine) listen(t *thread, f *virtualFile) bool {
	const backlogMin = 128
	if f.listener != nil || f.conn != nil {
		return true
	}
	if !f.local.IsValid() {
		f.local = t.guest.freePort(netip.IPv4Unspecified())
	}
	ours := t.process.copyFile(t.intArg(0))
	defer closeFile(ours)
	var err error
	f.listener, err = listenPrivately(ours, max(t.intArg(1), backlogMin))
	return m.check("let "+t.guest.name+" listen", err) && t.answer(0)
}

func (m *Machine) accept(t *thread, f *virtualFile) bool {
	w := &wait{deadline: Never, proceed: func() bool {
		fd := m.perform(t, change{1, 0}, change{2, 0})
		if fd < 0 {
			return true
		}
		ours := t.process.copyFile(int(fd))
		defer closeFile(ours)
		accepted := t.guest.register(socketKind, ours)
		accepted.conn, f.queue = f.queue[0], f.queue[1:]
		accepted.local = accepted.conn.Local
		t.returnAddress(accepted.conn.Remote)
		return true
	}}
	w.watch(t, t.intArg(0), unix.POLLIN)
	f.limitWait(t, w)
	if f.listener == nil || isNonblocking(int(w.files[0].Fd)) {
		w.isOver = always
	}
	return m.await(t, w)
}

func (m *Machine) connect(t *thread, f *virtualFile) bool {
	to := t.addressArgument()
	switch {
	case f.conn != nil && f.conn.isConnecting:
		return t.refuse(unix.EALREADY)
	case f.conn != nil && f.conn.err != 0:
		return t.refuse(f.conn.takeError())
	case f.conn != nil || f.listener != nil:
		return t.refuse(unix.EISCONN)
	case !to.IsValid():
		return t.refuse(unix.EAFNOSUPPORT)
	}
	ours := t.process.copyFile(t.intArg(0))
	defer closeFile(ours)
	if !m.check("connect a socket", f.beginConnection(ours, to)) {
		return false
	}
	t.guest.route(f.conn)
	if isNonblocking(ours) {
		return t.refuse(unix.EINPROGRESS)
	}
	return m.await(t, &wait{
		deadline: Never, isOver: func() bool { return !f.conn.isConnecting },
		proceed:     func() bool { return t.answer(-int64(f.conn.takeError())) },
		interrupted: func() bool { return t.refuse(unix.EINTR) },
	})
}

// beginConnection gives a socket its other end, and fills its buffer so that the socket is not yet writable.
func (f *virtualFile) beginConnection(ours int, to netip.AddrPort) error {
	g, m := f.guest, f.guest.m
	other, err := m.rendez.pairWith(ours)
	if err != nil {
		return err
	}
	from := g.address
	if to.Addr().IsUnspecified() {
		to = netip.AddrPortFrom(loopback, to.Port())
	}
	if to.Addr().IsLoopback() {
		from = loopback
	}
	if !f.local.IsValid() {
		f.local = g.freePort(from)
	}
	f.local = netip.AddrPortFrom(from, f.local.Port())
	f.conn = m.addConn(other, f.local, to)
	f.conn.isConnecting = true
	for pollNow([]unix.PollFd{{Fd: int32(ours), Events: unix.POLLOUT}}) > 0 {
		n, err := unix.SendmsgN(ours, m.buffer, nil, nil, unix.MSG_DONTWAIT)
		if err != nil {
			return err
		}
		f.conn.plug += n
	}
	return nil
}

// route joins a new connection with a listener of the guest itself, or else gives it to the network.
func (g *Guest) route(c *Conn) {
	if g.isOwn(c.Remote.Addr()) {
		if accepted, err := g.Connect(c.Remote, c.Local, c); err == nil {
			c.peer = accepted
			c.Establish()
			return
		}
	}
	if g.network == nil {
		c.Refuse(unix.ECONNREFUSED)
		return
	}
	c.peer = g.network.Dial(c)
}

func (c *Conn) takeError() (errno unix.Errno) {
	errno, c.err = c.err, 0
	return errno
}

// readSocket lets a guest read what has arrived before a reset, and then gives it the error.
func (f *virtualFile) readSocket(t *thread) bool {
	if f.conn == nil {
		return t.refuse(unix.ENOTCONN)
	}
	if f.conn.err != 0 && f.guest.m.perform(t) <= 0 {
		t.setResult(-int64(f.conn.takeError()))
	}
	return true
}

// limitWait applies SO_RCVTIMEO.
func (f *virtualFile) limitWait(t *thread, w *wait) {
	var timeout timeValue
	_, err := binary.Decode(f.options[socketOption{unix.SOL_SOCKET, unix.SO_RCVTIMEO}], littleEndian, &timeout)
	if err == nil && timeout != (timeValue{}) {
		w.deadline = f.guest.m.deadlineIn(t, timeout.duration(time.Microsecond))
		w.timedOut = func() bool { return t.refuse(unix.EAGAIN) }
	}
}

func (m *Machine) localName(t *thread, f *virtualFile) bool {
	t.returnAddress(f.local)
	return t.answer(0)
}

func (m *Machine) peerName(t *thread, f *virtualFile) bool {
	if f.conn == nil || f.conn.isConnecting || f.conn.hasFailed {
		return t.refuse(unix.ENOTCONN)
	}
	t.returnAddress(f.conn.Remote)
	return t.answer(0)
}

// isOfKernel reports whether an option means the same for a Unix socket. The machine only keeps the others.
func (o socketOption) isOfKernel() bool {
	return o.level == unix.SOL_SOCKET &&
		(o.name == unix.SO_SNDBUF || o.name == unix.SO_RCVBUF || o.name == unix.SO_TYPE || o.name == unix.SO_ACCEPTCONN)
}

func (m *Machine) setOption(t *thread, f *virtualFile) bool {
	const valueMax = 256
	option := socketOption{t.intArg(1), t.intArg(2)}
	if option.isOfKernel() {
		return true
	}
	if f.options == nil {
		f.options = map[socketOption][]byte{}
	}
	f.options[option] = t.read(t.arg(3), min(uint64(uint32(t.arg(4))), valueMax))
	return t.answer(0)
}

func (m *Machine) getOption(t *thread, f *virtualFile) bool {
	const valueMax = 256
	option := socketOption{t.intArg(1), t.intArg(2)}
	value := f.options[option]
	switch {
	case option.isOfKernel():
		return true
	case option == socketOption{unix.SOL_SOCKET, unix.SO_ERROR} && f.conn != nil:
		value = encode(int32(f.conn.takeError()))
	case option == socketOption{unix.SOL_SOCKET, unix.SO_DOMAIN}:
		value = encode(int32(unix.AF_INET))
	case option == socketOption{unix.SOL_SOCKET, unix.SO_PROTOCOL}:
		value = encode(int32(unix.IPPROTO_TCP))
	case value == nil:
		value = make([]byte, min(t.halfWord(t.arg(4)), valueMax))
	}
	t.returnSized(t.arg(3), t.arg(4), value)
	return t.answer(0)
}
