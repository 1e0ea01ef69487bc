package real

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

	"github.com/windtunnel/windtunnel/scenarios/internal/program"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Nothing in a connection says which process made it, and instances share their client ids. So each instance has its
// own proxy to each broker, and the ports in the responses that it gets are rewritten to those.

func (s *supervisor) openProxies(i *instance) error {
	i.ports = map[uint32]uint32{}
	for _, n := range s.faults.cluster.nodes {
		if n.Controller {
			continue
		}
		address, err := s.faults.cluster.net.listen(partyOf(n.Node), func(client net.Conn) { s.proxy(i, n, client) })
		if err != nil {
			return err
		}
		if i.ports[portOf(n.address)] = portOf(address); atStart(n.Node) {
			i.bootstrap = append(i.bootstrap, address)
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
	*link
	supervisor *supervisor
	network    *network
	process    *process
	broker     *node
	checked    *program.Conn

	mu   sync.Mutex
	keys map[uint32]kmsg.Key // of the requests in flight, by correlation id
}

// frame has its length prefix.
type frame struct {
	data   []byte
	due    time.Time
	moment program.Moment
}

const (
	// frameBytesMax is above socket.request.max.bytes, and above what a fetch returns.
	frameBytesMax = 256 << 20
	// requestBytesMin is the prefix, the key, the version and the correlation id.
	requestBytesMin = 12
	// drainTime is how long a broker may take to close a connection that the program has closed.
	drainTime = 2 * time.Second
)

func (s *supervisor) proxy(i *instance, broker *node, client net.Conn) {
	defer func() { _ = client.Close() }() // nothing more is written
	n, p := s.faults.cluster.net, s.current(i)
	if p == nil || !n.lookUp(i.name) {
		reset(client)
		return
	}
	back, err := net.DialTimeout("tcp", broker.backend, dialTimeout)
	if err != nil {
		reset(client) // refused, as by a host whose process is gone
		return
	}
	defer func() { _ = back.Close() }() // likewise
	k := &programLink{supervisor: s, network: n, process: p, broker: broker, checked: p.checked.Connect(), keys: map[uint32]kmsg.Key{}}
	k.link = &link{caller: i.name, node: partyOf(broker.Node), client: client, back: back, opened: time.Now(), onReset: k.closed}
	defer n.track(k.link)()
	var both sync.WaitGroup
	both.Go(k.passRequests)
	both.Go(k.passResponses)
	both.Wait()
}

func (k *programLink) closed() { k.checked.Close(time.Now()) }

// readFrames reads ahead, so that the end of a connection is noticed while frames are held. end gets the reader's error
// before the channel is closed.
func (k *programLink) readFrames(from net.Conn, d direction, inspect func(data []byte) (program.Moment, error), end func(error)) <-chan frame {
	frames := make(chan frame, chunksMax)
	go func() {
		defer close(frames)
		for r := bufio.NewReaderSize(from, chunkBytes); ; {
			f, err := frame{}, error(nil)
			if f.data, err = readFrame(r); err == nil {
				f.moment, err = inspect(f.data)
			}
			if err != nil {
				end(err)
				return
			}
			f.due = k.network.due(d, len(f.data))
			frames <- f
		}
	}()
	return frames
}

var errNotKafka = errors.New("not a Kafka frame")

func readFrame(r *bufio.Reader) ([]byte, error) {
	prefix, err := r.Peek(4)
	if err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(prefix)
	if size < 4 || size > frameBytesMax {
		return nil, errNotKafka
	}
	data := make([]byte, 4+size)
	_, err = io.ReadFull(r, data)
	return data, err
}

func keyOf(request []byte) kmsg.Key { return kmsg.Key(binary.BigEndian.Uint16(request[4:])) }

func (k *programLink) passRequests() {
	d := direction{k.caller, k.node}
	frames := k.readFrames(k.client, d, func(data []byte) (program.Moment, error) {
		if len(data) < requestBytesMin {
			return program.Moment{}, errNotKafka
		}
		if key := keyOf(data); key != kmsg.Produce { // see keyOfResponse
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
		if passing = k.survives(f.moment) && k.network.await(d, keyOf(f.data).Int16()) && k.network.open(k.link, d); passing {
			_, err := k.back.Write(f.data)
			passing = err == nil
		}
	}
	// The broker still reads what was sent before the close: with acks=0 that is all that a producer does.
	_ = k.back.(*net.TCPConn).CloseWrite() // it may have been reset
	_ = k.back.SetReadDeadline(time.Now().Add(drainTime))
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
	d := direction{k.node, k.caller}
	var ended error
	frames := k.readFrames(k.back, d, func([]byte) (program.Moment, error) { return program.Moment{}, nil }, func(err error) { ended = err })
	for f := range frames {
		k.process.instance.rewritePorts(k.keyOfResponse(f.data), f.data)
		reply := k.checked.Hold(f.data[4:], time.Now())
		time.Sleep(time.Until(f.due))
		// The program has to get the records before after_fetch. At the other moments it must not get the response first.
		before, after := reply.Moment, program.Moment{}
		if before.Kind == program.AfterFetch {
			before, after = after, before
		}
		if !k.survives(before) || !k.network.open(k.link, d) || !reply.Deliver(time.Now()) {
			continue
		}
		if _, err := k.client.Write(f.data); err == nil {
			k.survives(after)
		}
	}
	if k.closed(); errors.Is(ended, io.EOF) {
		_ = k.client.Close() // passed on as it came
	} else {
		reset(k.client)
	}
}

// survives fires the fault that waits for a moment, and reports whether the frame of that moment goes on. If the fault
// has killed either end, the frame dies with it. If it has paused the program, the frame waits too.
func (k *programLink) survives(m program.Moment) bool {
	if !k.process.running() || !k.supervisor.faults.fire(m, k.process.instance) {
		return true
	}
	k.supervisor.awaitResumed(k.process)
	if k.process.running() && k.broker.running() {
		return true
	}
	k.reset()
	return false
}

// connected reports whether a party still has a connection.
func (n *network) connected(party string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	for k := range n.links {
		if k.caller == party {
			return true
		}
	}
	return false
}
