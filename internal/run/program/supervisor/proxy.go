package supervisor

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/check/program"
	"github.com/windtunnel/windtunnel/internal/kafka/frame"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
)

// Nothing in a connection says which process made it, and instances share their client ids. So each instance has its
// own proxy to each broker, and the ports in the responses that it gets are rewritten to those.

func (s *Supervisor) openProxies(i *instance) error {
	i.ports = map[uint32]uint32{}
	i.bootstrap = make([][]string, len(s.Clusters))
	for cluster := range s.Clusters {
		if err := s.openProxiesTo(cluster, i); err != nil {
			return err
		}
	}
	return nil
}

func (s *Supervisor) openProxiesTo(cluster int, i *instance) error {
	for _, n := range s.Clusters[cluster].Nodes {
		if n.Controller {
			continue
		}
		address, err := s.Clusters[cluster].Network.Listen(n.Party(), func(client net.Conn) { s.pass(i, cluster, n, client) })
		if err != nil {
			return err
		}
		if i.ports[portOf(n.Address)] = portOf(address); n.AtStart() {
			i.bootstrap[cluster] = append(i.bootstrap[cluster], address)
		}
	}
	return nil
}

func portOf(address string) uint32 { return uint32(netip.MustParseAddrPort(address).Port()) }

// endpointBytesMax is more than one broker takes in a list of endpoints.
const endpointBytesMax = 128

// rewritePorts changes the brokers' ports in a response. In every version of every response the port is the four bytes
// after the host. A response with records has its endpoints at the very end (KIP-951), and only that is touched.
func (i *instance) rewritePorts(key kmsg.Key, response []byte) {
	switch key {
	case kmsg.Metadata, kmsg.FindCoordinator, kmsg.DescribeCluster, kmsg.Produce, kmsg.ShareAcknowledge:
	case kmsg.Fetch, kmsg.ShareFetch:
		response = response[max(0, len(response)-endpointBytesMax*len(i.ports)):]
	default:
		return
	}
	for {
		var found bool
		if _, response, found = bytes.Cut(response, []byte("127.0.0.1")); !found || len(response) < 4 {
			return
		}
		if own, known := i.ports[binary.BigEndian.Uint32(response)]; known {
			binary.BigEndian.PutUint32(response, own)
		}
	}
}

// programLink is one connection of the program. It passes whole frames, and shows them to the checker.
type programLink struct {
	*proxy.Link
	supervisor *Supervisor
	process    *Process
	broker     *process.Node
	checked    *program.Conn

	mu      sync.Mutex
	keys    map[uint32]kmsg.Key     // of the requests in flight, by correlation id
	refused map[uint32]refusedWrite // likewise
}

// heldFrame is a frame on its way through the proxy, with its length prefix.
type heldFrame struct {
	data   []byte
	due    time.Time
	moment program.Moment
}

const (
	// frameBytesMax is above socket.request.max.bytes, and above what a fetch returns.
	frameBytesMax = 256 << 20
	// requestBytesMin is the prefix, the key, the version and the correlation id.
	requestBytesMin = 12
	// responseBytesMin is the prefix and the correlation id.
	responseBytesMin = 8
	// drainTime is how long a broker may take to close a connection that the program has closed.
	drainTime = 2 * time.Second
)

func (s *Supervisor) pass(i *instance, cluster int, broker *process.Node, client net.Conn) {
	p := s.current(i)
	if p == nil {
		proxy.Reset(client)
		return
	}
	k := &programLink{supervisor: s, process: p, broker: broker, keys: map[uint32]kmsg.Key{}, refused: map[uint32]refusedWrite{}}
	network := s.Clusters[cluster].Network
	k.Link = network.Connect(client, proxy.Route{Caller: i.name, Node: broker.Party(), Backend: broker.Backend}, func() (onReset func()) {
		k.checked = p.checked.ConnectTo(cluster)
		return k.closed
	})
	if k.Link == nil {
		return
	}
	defer k.Close()
	var both sync.WaitGroup
	both.Go(k.passRequests)
	both.Go(k.passResponses)
	both.Wait()
}

func (k *programLink) closed() { k.checked.Close(time.Now()) }

// readFrames reads ahead, so that the end of a connection is noticed while frames are held. end gets the reader's error
// before the channel is closed.
func (k *programLink) readFrames(from net.Conn, d proxy.Direction, inspect func(data []byte) (program.Moment, error), end func(error)) <-chan heldFrame {
	frames := make(chan heldFrame, proxy.ChunksMax)
	go func() {
		defer close(frames)
		for r := bufio.NewReaderSize(from, proxy.ChunkBytes); ; {
			f, err := heldFrame{}, error(nil)
			if f.data, err = frame.Read(r, nil, frameBytesMax); err == nil {
				f.moment, err = inspect(f.data)
			}
			if err != nil {
				end(err)
				return
			}
			f.due = k.Due(d, len(f.data))
			frames <- f
		}
	}()
	return frames
}

var errNotKafka = errors.New("not a Kafka frame")

func (k *programLink) passRequests() {
	d := k.Requests()
	frames := k.readFrames(k.Client, d, func(data []byte) (program.Moment, error) {
		if len(data) < requestBytesMin {
			return program.Moment{}, errNotKafka
		}
		if key := kmsg.Key(frame.Key(data)); key != kmsg.Produce { // see keyOfResponse
			k.mu.Lock()
			k.keys[binary.BigEndian.Uint32(data[8:])] = key
			k.mu.Unlock()
		}
		return k.checked.Request(data[4:], time.Now()), nil
	}, func(error) { k.closed() })
	passing := true
	for f := range frames {
		if !passing {
			continue
		}
		time.Sleep(time.Until(f.due))
		if passing = k.survives(f.moment) && k.awaitRelease(f.data) && k.Await(d); passing {
			_, err := k.Back.Write(k.refuseWrite(f.data))
			passing = err == nil
		}
	}
	// The broker still reads what was sent before the close: with acks=0 that is all that a producer does.
	_ = k.Back.(*net.TCPConn).CloseWrite() // it may have been reset
	_ = k.Back.SetReadDeadline(time.Now().Add(drainTime))
}

// awaitRelease waits while a fault holds a request. The request dies with a process that is killed meanwhile: it stands for
// one that the client has not been able to send.
func (k *programLink) awaitRelease(request []byte) bool {
	killedBefore := k.process.killed()
	return k.AwaitRequest(frame.Key(request)) && (killedBefore || !k.process.killed())
}

func (p *Process) killed() bool {
	p.supervisor.mu.Lock()
	defer p.supervisor.mu.Unlock()
	return p.ordered == program.Killed
}

// keyOfResponse returns the API of a response. Produce requests are not remembered, because those with acks=0 get no
// response and would pile up.
func (k *programLink) keyOfResponse(data []byte) kmsg.Key {
	k.mu.Lock()
	defer k.mu.Unlock()
	id := binary.BigEndian.Uint32(data[4:])
	key, known := k.keys[id]
	if delete(k.keys, id); !known {
		return kmsg.Produce
	}
	return key
}

func (k *programLink) passResponses() {
	d := k.Responses()
	var ended error
	frames := k.readFrames(k.Back, d, func(data []byte) (program.Moment, error) {
		if len(data) < responseBytesMin {
			return program.Moment{}, errNotKafka
		}
		return program.Moment{}, nil
	}, func(err error) { ended = err })
	for f := range frames {
		f.data = k.addRefusal(f.data)
		k.process.instance.rewritePorts(k.keyOfResponse(f.data), f.data)
		reply := k.checked.Hold(f.data[4:], time.Now())
		time.Sleep(time.Until(f.due))
		// The program has to get the records before after_fetch. At the other moments it must not get the response first.
		before, after := reply.Moment, program.Moment{}
		if before.Kind == program.AfterFetch {
			before, after = after, before
		}
		if !k.survives(before) || !k.Await(d) || !reply.Deliver(time.Now()) {
			continue
		}
		if _, err := k.Client.Write(f.data); err == nil {
			k.survives(after)
		}
	}
	if k.Silent(d) {
		return // the connection lasts until the program gives it up, or its next request is reset
	}
	if k.checked.ClosedByBroker(time.Now()); errors.Is(ended, io.EOF) {
		_ = k.Client.Close() // passed on as it came
	} else {
		proxy.Reset(k.Client)
	}
}

// survives fires the fault that waits for a moment, and reports whether the frame of that moment goes on. If the fault
// has killed either end, the frame dies with it. If it has paused the program, the frame waits too.
func (k *programLink) survives(m program.Moment) bool {
	if !k.process.running() || !k.supervisor.fire(m, k.process.instance) {
		return true
	}
	k.supervisor.awaitResumed(k.process)
	if k.process.running() && k.broker.Running() {
		return true
	}
	if !k.process.running() || !k.Silent(k.Responses()) {
		k.Reset()
	}
	return false
}
