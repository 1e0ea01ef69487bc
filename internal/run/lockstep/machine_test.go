//go:build linux && amd64

package lockstep

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

var sleepingProgram = program("sleeping", func() {
	<-time.After(45 * time.Minute)
	fmt.Println(time.Now().UTC().Format(time.TimeOnly))
})

// Goal: a wait costs no real time.
func TestTimeIsVirtual(t *testing.T) {
	if got := repeatable(t, self(sleepingProgram)); got.Output != "00:45:00\n" {
		t.Errorf("%+v", got)
	}
}

var idleLoopProgram = program("idle loop", func() {
	events, wakes := must(unix.EpollCreate1(0)), 0
	for began := time.Now(); time.Since(began) < 10*time.Second; wakes++ {
		_, _ = unix.EpollWait(events, make([]unix.EpollEvent, 1), 1) // a signal only ends the wait early
	}
	fmt.Println(wakes / 100)
})

// Goal: an event loop gets its first 500 short timeouts on time. If it goes on waking up for nothing, they come every 10 ms.
func TestIdleEventLoopWakesLess(t *testing.T) {
	if got := repeatable(t, self(idleLoopProgram)); got.Output != "14\n" {
		t.Errorf("%+v", got)
	}
}

// Goal: the seed decides a race between processes.
func TestSeedChoosesTheOrder(t *testing.T) {
	racing := Command{Name: "guest", Args: []string{"sh", "-c", "for i in 1 2 3 4 5 6; do echo $i & done; wait"}}
	orders := map[string]bool{repeatable(t, racing).Output: true}
	for seed := range uint64(4) {
		got, err := runInMachine(Config{Seed: seed + 2}, racing)
		if err != nil {
			t.Fatal(err, got.Output)
		}
		orders[got.Output] = true
	}
	if len(orders) < 2 {
		t.Errorf("five seeds gave only the order %v", orders)
	}
}

var spinningProgram = program("spinning", func() {
	for { //nolint:staticcheck // the test is about a program that spins
	}
})

var tracingProgram = program("tracing", func() { fmt.Println(unix.PtraceAttach(1)) })

// Goal: a program that the machine cannot run gets a message with its name, the call, and the way out.
func TestFailures(t *testing.T) {
	needMachine(t)
	fifo := t.TempDir() + "/fifo"
	check(unix.Mkfifo(fifo, 0o600))
	for want, c := range map[string]struct {
		command Command
		kind    FailureKind
	}{
		"has computed for 50ms without a system call": {self(spinningProgram), Spins},
		"called ptrace": {self(tracingProgram), UnsupportedCall},
		"guest (sh) waits for ever: thread 2 of sh in read": {Command{Name: "guest", Args: []string{"sh", "-c", "read x <>" + fifo}},
			WaitsForever},
	} {
		err := Run(Config{SpinLimit: 50 * time.Millisecond}, func(m *Machine) error {
			if _, err := m.Start(c.command); err != nil {
				return err
			}
			return m.RunUntil(Never, nil, nil)
		})
		if failure := new(Failure); !errors.As(err, &failure) || failure.Kind != c.kind ||
			failure.WayOut == "" || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

var hostingProgram = program("hosting", func() {
	check(Run(Config{}, func(m *Machine) error {
		must(m.Start(Command{Name: "guest", Args: []string{"sh", "-c", "sleep 1000 & sleep 1000"}}))
		check(m.RunUntil(time.Second, nil, nil))
		for tid := range m.threads {
			fmt.Print(tid, " ")
		}
		fmt.Println()
		_, err := io.ReadAll(os.Stdin)
		return err
	}))
})

// Goal: no process survives the machine, even if that is killed.
func TestGuestsEndWithTheMachine(t *testing.T) {
	needMachine(t)
	c := self(hostingProgram)
	host := exec.Command(c.Args[0])
	host.Env = c.Env
	must(host.StdinPipe())
	output := must(host.StdoutPipe())
	check(host.Start())
	var ends []unix.PollFd
	for field := range strings.FieldsSeq(must(bufio.NewReader(output).ReadString('\n'))) {
		var pid int
		must(fmt.Sscan(field, &pid))
		ends = append(ends, unix.PollFd{Fd: int32(must(unix.PidfdOpen(pid, 0))), Events: unix.POLLIN})
	}
	check(host.Process.Kill())
	if err := host.Wait(); err == nil || len(ends) < 3 {
		t.Fatalf("%v, with %d processes", err, len(ends))
	}
	for _, end := range ends {
		n, err := 0, error(unix.EINTR)
		for err == unix.EINTR {
			n, err = unix.Poll([]unix.PollFd{end}, int(time.Minute.Milliseconds()))
		}
		if closeFile(int(end.Fd)); n != 1 {
			t.Errorf("a guest's process still runs: %v", err)
		}
	}
}

// network joins guests with a delay. It refuses every other address, and notes it.
type network struct {
	m       *Machine
	hosts   map[netip.Addr]*Guest
	events  []event // in the order of their times, because all have the same delay
	refused []string
}

type event struct {
	at time.Duration
	do func()
}

const networkDelay = time.Second

func (n *network) later(do func()) { n.events = append(n.events, event{n.m.Now() + networkDelay, do}) }

func (n *network) Next() time.Duration {
	if len(n.events) == 0 {
		return Never
	}
	return n.events[0].at
}

func (n *network) RunUntil(at time.Duration) {
	for n.Next() <= at {
		do := n.events[0].do
		n.events = n.events[1:]
		do()
	}
}

func (*network) LookUp(string) {}

func (n *network) Dial(c *Conn) Peer {
	forward := &link{n: n}
	n.later(func() {
		host := n.hosts[c.Remote.Addr()]
		if host == nil {
			n.refused = append(n.refused, c.Remote.String())
			c.Refuse(unix.EHOSTUNREACH)
			return
		}
		accepted, err := host.Connect(c.Remote, c.Local, &link{n, c})
		if err != nil {
			c.Refuse(unix.ECONNREFUSED)
			return
		}
		forward.to = accepted
		c.Establish()
	})
	return forward
}

// link is one direction of a connection.
type link struct {
	n  *network
	to *Conn
}

func (l *link) pass(do func(*Conn)) {
	l.n.later(func() {
		if l.to != nil {
			do(l.to)
		}
	})
}

func (l *link) Deliver(data []byte) {
	data = bytes.Clone(data)
	l.pass(func(c *Conn) { c.Deliver(data) })
}

func (l *link) IsFull() bool { return false }
func (l *link) End()         { l.pass((*Conn).End) }
func (l *link) Reset()       { l.pass((*Conn).Reset) }

var echoProgram = program("echo", func() {
	listener := must(net.Listen("tcp", ":7"))
	for {
		c := must(listener.Accept())
		fmt.Println("from", c.RemoteAddr().(*net.TCPAddr).IP)
		go func() { _, _ = io.Copy(struct{ io.Writer }{c}, struct{ io.Reader }{c}) }() // until the test ends it
	}
})

// The addresses are reserved for documentation, and exist only in the test's network.
var callerProgram = program("caller", func() {
	must(net.Listen("tcp", ":7")) // the same port as the other host's
	began := time.Now()
	say := func(values ...any) { fmt.Println(time.Since(began).Round(time.Second), values) }
	for _, address := range []string{"192.0.2.9:80", "192.0.2.1:8"} {
		_, err := net.Dial("tcp", address)
		say(errors.Unwrap(err))
	}
	c, buffer := must(net.Dial("tcp", "192.0.2.1:7")), make([]byte, 16)
	for range 2 {
		must(c.Write([]byte("hello")))
		say(string(buffer[:must(c.Read(buffer))]))
	}
	say(c.Read(buffer))
})

// Goal: each guest is a host. Its connections take the network's time, wait for a paused peer, and end when the peer is killed.
func TestHostsOnANetwork(t *testing.T) {
	needMachine(t)
	var output bytes.Buffer
	n := &network{hosts: map[netip.Addr]*Guest{}}
	err := Run(Config{}, func(m *Machine) error {
		n.m = m
		start := func(name, address string) *Guest {
			c := self(name)
			c.Name, c.Address, c.Network, c.Output, c.Errors = name, netip.MustParseAddr(address), n, &output, &output
			n.hosts[c.Address] = must(m.Start(c))
			return n.hosts[c.Address]
		}
		server, caller := start(echoProgram, "192.0.2.1"), start(callerProgram, "192.0.2.2")
		for _, step := range []event{{5500 * time.Millisecond, server.Pause},
			{20 * time.Second, server.Resume}, {30 * time.Second, server.Kill}} {
			if err := m.RunUntil(step.at, n, nil); err != nil {
				return err
			}
			step.do()
		}
		return m.RunUntil(time.Minute, n, func() bool { return caller.Exited() != nil })
	})
	const want = "1s [connect: no route to host]\n2s [connect: connection refused]\nfrom 192.0.2.2\n5s [hello]\n21s [hello]\n31s [0 EOF]\n"
	if err != nil || output.String() != want || fmt.Sprint(n.refused) != "[192.0.2.9:80]" {
		t.Errorf("%v, refused %v:\n%s", err, n.refused, &output)
	}
}
