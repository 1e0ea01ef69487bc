package proxy

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/testtier"
)

// Goal: each fault does to a connection what it says, and to no other.

// hello is a request frame with a client id.
func hello(client string) []byte {
	body := append([]byte{0, 18, 0, 0, 0, 0, 0, 1, 0, byte(len(client))}, client...)
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...)
}

// echo serves a node that sends back what it gets, until it is told to end the
// connection.
func echo(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go answer(c)
		}
	}()
	return l.Addr().String()
}

func answer(c net.Conn) {
	b := make([]byte, 1024)
	for {
		n, err := c.Read(b)
		switch word := b[:n]; {
		case err != nil, bytes.HasSuffix(word, []byte("close")):
			_ = c.Close()
			return
		case bytes.HasSuffix(word, []byte("reset")):
			Reset(c)
			return
		default:
			_, _ = c.Write(word) // the client will notice
		}
	}
}

// readLimit is how long bytes may take that must come.
const readLimit = 10 * time.Second

// proxied is a network with one node behind it.
type proxied struct {
	*Network
	t       *testing.T
	address string
}

func newProxied(t *testing.T) *proxied {
	n := New(1, nil)
	t.Cleanup(n.Close)
	address, err := n.Serve("broker-1", echo(t))
	if err != nil {
		t.Fatal(err)
	}
	return &proxied{n, t, address}
}

// dial connects a client, whose first request has come back.
func (p *proxied) dial(client string) net.Conn {
	p.t.Helper()
	c, err := net.Dial("tcp", p.address)
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = c.Close() })
	p.write(c, string(hello(client)))
	if err := p.read(c, len(hello(client)), readLimit); err != nil {
		p.t.Fatalf("nothing came through: %v", err)
	}
	return c
}

func (p *proxied) write(c net.Conn, text string) {
	p.t.Helper()
	if _, err := c.Write([]byte(text)); err != nil {
		p.t.Fatal(err)
	}
}

func (p *proxied) read(c net.Conn, bytes int, limit time.Duration) error {
	p.t.Helper()
	if err := c.SetReadDeadline(time.Now().Add(limit)); err != nil {
		p.t.Fatal(err)
	}
	_, err := io.ReadFull(c, make([]byte, bytes))
	return err
}

func TestNetwork(t *testing.T) {
	testtier.Long(t)
	ping := request(3, "ping")
	n := newProxied(t)
	cut, free := n.dial("producer-1"), n.dial("producer-2")
	// Answers are cut, questions are not; the other client is not touched.
	oneWay := Between([]string{"producer-1"}, []string{"broker-1"}, "to")
	open := n.Cut(oneWay)
	n.write(cut, ping)
	n.write(free, ping)
	if err := n.read(free, len(ping), readLimit); err != nil {
		t.Errorf("the other client was cut as well: %v", err)
	}
	if err := n.read(cut, len(ping), 50*time.Millisecond); err == nil {
		t.Error("an answer came through the cut")
	}
	if met := open(); met != 1 {
		t.Errorf("the cut has met %d answers, want 1", met)
	}
	if err := n.read(cut, len(ping), readLimit); err != nil {
		t.Errorf("what was held did not arrive after the heal: %v", err)
	}
	// Delay holds each direction back.
	both := Between([]string{"producer-1"}, []string{"broker-1"}, "both")
	heal := n.Impair(both, &Impairment{Latency: 200 * time.Millisecond})
	begin := time.Now()
	n.write(cut, ping)
	if err := n.read(cut, len(ping), readLimit); err != nil || time.Since(begin) < 400*time.Millisecond {
		t.Errorf("an answer after %v (%v); two directions of 200 ms each take 400", time.Since(begin), err)
	}
	if met := heal(); met != 2 {
		t.Errorf("the delay has met %d chunks, want a question and its answer", met)
	}
	if w := n.impairment[both[0]]; len(w) != 0 {
		t.Errorf("%d faults are left after the heal", len(w))
	}
}

// request is a frame of a kind of request, with a text after its key.
func request(key int16, text string) string {
	frame := binary.BigEndian.AppendUint32(nil, uint32(2+len(text)))
	frame = binary.BigEndian.AppendUint16(frame, uint16(key))
	return string(append(frame, text...))
}

// One kind of request is held, from its first byte on and with all behind it on its
// connection; others, answers, and other clients get through.
func TestHold(t *testing.T) {
	n := newProxied(t)
	long := strings.Repeat("held", 200)
	one, other := n.dial("producer-1"), n.dial("producer-2")
	way := []Direction{{"producer-1", "broker-1"}}
	release := n.Hold(1, way)
	n.write(one, request(0, "other"))
	if err := n.read(one, 11, readLimit); err != nil {
		t.Fatalf("another kind of request was held: %v", err)
	}
	n.write(other, request(1, "the same"))
	if err := n.read(other, 14, readLimit); err != nil {
		t.Fatalf("another client was held: %v", err)
	}
	// A request that is under way when the hold begins goes on; it comes in parts.
	n.write(one, request(3, "under way.")[:9])
	if err := n.read(one, 9, readLimit); err != nil {
		t.Fatal(err)
	}
	second := n.Hold(3, way)
	n.write(one, request(3, "under way.")[9:]+request(1, long)[:3])
	if err := n.read(one, 7, readLimit); err != nil {
		t.Fatalf("the rest of a request was held: %v", err)
	}
	n.write(one, request(1, long)[3:]+request(0, "last"))
	if err := n.read(one, 1, 50*time.Millisecond); err == nil {
		t.Fatal("something came of a request that was to be held")
	}
	if got := release(); got != 1 {
		t.Errorf("%d requests were held, want 1", got)
	}
	if err := n.read(one, 806+10, readLimit); err != nil {
		t.Errorf("what was held did not arrive after the release: %v", err)
	}
	if got := second(); got != 0 {
		t.Errorf("%d requests of the other kind were held, want none", got)
	}
}

// How a connection ends is what its client sees: a reset by a fault, or how the
// node ended it.
func TestEndsArePassedOn(t *testing.T) {
	n := newProxied(t)
	hit, broken, closed := n.dial("producer-1"), n.dial("producer-2"), n.dial("producer-3")
	n.Reset("producer-1")
	n.write(broken, request(3, "reset"))
	n.write(closed, request(3, "close"))
	for _, c := range []struct {
		conn net.Conn
		want error
	}{{hit, syscall.ECONNRESET}, {broken, syscall.ECONNRESET}, {closed, io.EOF}} {
		if err := n.read(c.conn, 1, readLimit); !errors.Is(err, c.want) {
			t.Errorf("%v instead of %v", err, c.want)
		}
	}
}

// Bandwidth is shared by what a fault covers; jitter and retransmissions add up,
// and a retransmission may be lost as well.
func TestWeather(t *testing.T) {
	n := New(1, nil)
	defer n.Close()
	now := time.Unix(0, 0)
	narrow := &Impairment{Latency: time.Second, Bandwidth: 8000}
	for i, want := range []time.Duration{2, 3, 4} {
		if got := n.through(narrow, now, 1000).Sub(now); got != want*time.Second {
			t.Errorf("the kilobyte %d arrives after %v, want %v s", i, got, int64(want))
		}
	}
	if got := n.through(narrow, now.Add(time.Minute), 500).Sub(now.Add(time.Minute)); got != 1500*time.Millisecond {
		t.Errorf("after a rest half a kilobyte arrives after %v", got)
	}
	counts := map[time.Duration]int{}
	for range 10_000 {
		counts[n.through(&Impairment{Loss: 100_000}, now, 1).Sub(now)]++
	}
	if at, once, twice := counts[0], counts[200*time.Millisecond], counts[600*time.Millisecond]; at < 8_800 || at > 9_200 || once < 800 || once > 1_000 || twice < 50 || twice > 130 {
		t.Errorf("of 10,000 with a loss of 10%%, %d, %d and %d were sent once, twice and thrice", at, once, twice)
	}
	for range 100 {
		if got := n.through(&Impairment{Latency: time.Second, Jitter: time.Second}, now, 1).Sub(now); got < time.Second || got >= 2*time.Second {
			t.Errorf("a jitter of a second beside a latency of one: %v", got)
		}
	}
}

// Who has no name service makes no new connection and keeps the old ones; who has
// another address is not heard on those and can be reached anew.
func TestNames(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	ping := request(3, "ping")
	n := newProxied(t)
	old := n.dial("producer-1")
	answer := n.FailLookups([]string{"producer-1"})
	n.write(old, ping)
	if err := n.read(old, len(ping), readLimit); err != nil {
		t.Errorf("a connection that stood was hit: %v", err)
	}
	c, err := net.Dial("tcp", n.address)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }() // it is being thrown away
	n.write(c, string(hello("producer-1")))
	if err := n.read(c, 1, 50*time.Millisecond); err == nil {
		t.Error("a connection was made without a name")
	}
	n.dial("producer-2")
	if met := answer(); met != 1 {
		t.Errorf("%d questions stayed without an answer, want 1", met)
	}
	if err := n.read(c, len(hello("producer-1")), questionTime+readLimit); err != nil {
		t.Errorf("the second question was not answered: %v", err)
	}
	if met := n.Move([]string{"broker-1"}); met != 3 {
		t.Errorf("%d connections lost their address, want 3", met)
	}
	n.write(old, ping)
	if err := n.read(old, 1, 50*time.Millisecond); err == nil {
		t.Error("the old address was heard")
	}
	n.dial("producer-1")
}

func TestUntilRetransmission(t *testing.T) {
	// Linux resends after 0.2, 0.6, 1.4, 3.0, 6.2, 12.6, 25.4, 51.0, 102.2, 204.6 and 324.6 s.
	const ms = time.Millisecond
	for lost, want := range map[time.Duration]time.Duration{0: 200 * ms, 600 * ms: 0, 18000 * ms: 7400 * ms, 300_000 * ms: 24_600 * ms} {
		if got := untilRetransmission(lost); got != want {
			t.Errorf("after %v the next retransmission is in %v, want %v", lost, got, want)
		}
	}
}

// A node that loses power says nothing, on old connections or on new ones, although its process is killed. Once the power
// is back, what was sent to it is reset. The driver's own clients are reset at once.
func TestPowerLossIsSilent(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	const quiet = 100 * time.Millisecond
	n := newProxied(t)
	n.Exempt("admin")
	sending, idle, admin := n.dial("producer-1"), n.dial("producer-2"), n.dial("admin")
	powerOn := n.PowerOff([]string{"broker-1"})
	n.mu.Lock()
	for k := range n.links {
		Reset(k.Back) // as the kill does
	}
	n.mu.Unlock()
	if err := n.read(admin, 1, readLimit); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("the driver's client got %v", err)
	}
	n.write(sending, request(3, "ping"))
	late, err := net.Dial("tcp", n.address)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = late.Close() }() // it is being thrown away
	n.write(late, string(hello("producer-3")))
	for name, c := range map[string]net.Conn{"sending": sending, "idle": idle, "late": late} {
		if err := n.read(c, 1, quiet); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("without power, the %s client got %v", name, err)
		}
	}
	powerOn()
	if err := n.read(sending, 1, readLimit); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("with power, the sending client got %v", err)
	}
	if err := n.read(late, 1, readLimit); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("with power, the late client still waits")
	}
	if err := n.read(idle, 1, quiet); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("with power, the idle client got %v before it sent anything", err)
	}
	n.write(idle, request(3, "ping"))
	if err := n.read(idle, 1, readLimit); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("the idle client's request got %v", err)
	}
	n.dial("producer-1")
}
