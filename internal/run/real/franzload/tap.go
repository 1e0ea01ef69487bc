package franzload

import (
	"context"
	"encoding/binary"
	"net"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/wire"
	"github.com/windtunnel/windtunnel/internal/kafka/frame"
	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
)

// ear hears what a member of a share group and brokers say to each other about records.
type ear interface {
	// asks comes before a ShareFetch or ShareAcknowledge is sent. It returns what to call before the
	// client has the answer, or when that is lost.
	asks(broker int32, req kmsg.Request) (answered func(resp kmsg.Response), lost func())
}

// tap is a connection of a client that is listened to: franz-go does not tell which records a broker
// has given it, nor what has become of a single acknowledgement.
type tap struct {
	net.Conn
	ear    ear
	broker int32

	mu        sync.Mutex
	responses frame.Splitter
	waiting   map[int32]*question // by correlation id
}

type question struct {
	key, version int16
	answered     func(kmsg.Response)
	lost         func()
}

// listen puts taps on the connections that a dialer makes to brokers, by their addresses.
func listen(to ear, dial proxy.DialFunc, brokers map[string]int32) proxy.DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return &tap{Conn: c, ear: to, broker: brokers[address], waiting: map[int32]*question{}}, nil
	}
}

// Write sends a request: franz-go writes each in one piece.
func (t *tap) Write(b []byte) (int, error) {
	if h, body, err := wire.ParseRequestHeader(b[min(4, len(b)):]); err == nil && (h.Key == int16(kmsg.ShareFetch) || h.Key == int16(kmsg.ShareAcknowledge)) {
		req := kmsg.RequestForKey(h.Key)
		req.SetVersion(h.Version)
		if req.ReadFrom(body) == nil {
			answered, lost := t.ear.asks(t.broker, req)
			t.mu.Lock()
			t.waiting[h.CorrelationID] = &question{h.Key, h.Version, answered, lost}
			t.mu.Unlock()
		}
	}
	n, err := t.Conn.Write(b)
	if err != nil {
		t.end()
	}
	return n, err
}

func (t *tap) Read(b []byte) (int, error) {
	n, err := t.Conn.Read(b)
	t.hear(b[:n])
	if err != nil {
		t.end()
	}
	return n, err
}

// hear takes in a piece of the answers.
func (t *tap) hear(piece []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.responses.Add(piece)
	for whole := t.responses.Frame(); len(whole) >= frame.PrefixBytes+4; whole = t.responses.Frame() {
		response := whole[frame.PrefixBytes:]
		id := int32(binary.BigEndian.Uint32(response))
		if q := t.waiting[id]; q != nil {
			delete(t.waiting, id)
			resp := kmsg.ResponseForKey(q.key)
			resp.SetVersion(q.version)
			if _, body, err := wire.ParseResponseHeader(response, q.key, q.version); err != nil || resp.ReadFrom(append([]byte(nil), body...)) != nil {
				q.lost()
			} else {
				q.answered(resp)
			}
		}
	}
}

func (t *tap) Close() error {
	t.end()
	return t.Conn.Close()
}

// end gives up what has no answer yet.
func (t *tap) end() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, q := range t.waiting {
		delete(t.waiting, id)
		q.lost()
	}
}
