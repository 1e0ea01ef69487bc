package proxy

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/windtunnel/windtunnel/internal/kafka/frame"
)

const (
	// helloBytesMax bounds the first request, from which only the client id is read.
	helloBytesMax = 64 << 10
	// clientIDAt is where a request's client id begins: after the prefix, the key, the version, the correlation id and its length.
	clientIDAt = frame.PrefixBytes + 10
	// ChunkBytes is how much is read at a time, and ChunksMax how many chunks are in flight in one direction.
	ChunkBytes = 64 << 10
	ChunksMax  = 64
)

// pass passes a connection's bytes on as they come, until it ends.
func (n *Network) pass(client net.Conn, node, backend string) {
	hello, err := frame.Read(client, nil, helloBytesMax)
	if err != nil || len(hello) < clientIDAt {
		_ = client.Close() // it does not speak Kafka's protocol
		return
	}
	k := n.Connect(client, Route{Caller: n.callerOf(client, clientIDOf(hello)), Node: node, Backend: backend}, nil)
	if k == nil {
		return
	}
	defer k.Close()
	var both sync.WaitGroup
	requests := io.MultiReader(bytes.NewReader(hello), client)
	if n.Sent != nil {
		connection := n.connections.Add(1)
		requests = io.TeeReader(requests, &requestTap{sent: func(key int16) { n.Sent(k.Route, connection, key) }})
	}
	both.Go(func() {
		k.flow(k.Requests(), requests, k.Back, &frame.Splitter{})
	})
	both.Go(func() { k.flow(k.Responses(), k.Back, client, nil) })
	both.Wait()
}

// requestTap reports the API key of each request that is written to it.
type requestTap struct {
	frames frame.Splitter
	sent   func(key int16)
}

func (t *requestTap) Write(data []byte) (int, error) {
	t.frames.Add(bytes.Clone(data))
	for piece, first := t.frames.Piece(); piece != nil; piece, first = t.frames.Piece() {
		if first {
			t.sent(frame.Key(piece))
		}
	}
	return len(data), nil
}

func clientIDOf(request []byte) string {
	length := int(int16(binary.BigEndian.Uint16(request[clientIDAt-2:])))
	if length <= 0 || clientIDAt+length > len(request) {
		return ""
	}
	return string(request[clientIDAt : clientIDAt+length])
}

type chunk struct {
	data []byte
	due  time.Time
}

// flow passes bytes on in one direction until either side ends. requests is nil for responses.
func (k *Link) flow(d Direction, from io.Reader, to net.Conn, requests *frame.Splitter) {
	chunks := make(chan chunk, ChunksMax)
	var ended error // of the reader; it is set before the channel is closed
	go func() {
		defer close(chunks)
		for b := make([]byte, ChunkBytes); ; {
			count, err := from.Read(b)
			if count > 0 {
				chunks <- chunk{bytes.Clone(b[:count]), k.Due(d, count)}
			}
			if err != nil {
				ended = err
				return
			}
		}
	}()
	// An end is passed on as it came: cleanly, or with a reset.
	switch complete := k.forward(d, chunks, to, requests); {
	case k.Silent(d):
	case complete && errors.Is(ended, io.EOF):
		_ = to.Close()
	default:
		Reset(to)
	}
	// The other direction, and a reader that waits for room, end with this one.
	if c, ok := from.(net.Conn); ok {
		_ = c.Close()
	}
	go func() {
		for range chunks { //nolint:revive // what is left goes nowhere
		}
	}()
}

// forward writes chunks when they are due. It returns true if it has written all of them.
func (k *Link) forward(d Direction, chunks <-chan chunk, to net.Conn, requests *frame.Splitter) bool {
	write := func(data []byte) bool {
		if !k.Await(d) {
			return false
		}
		_, err := to.Write(data)
		return err == nil
	}
	for c := range chunks {
		time.Sleep(time.Until(c.due))
		if requests == nil {
			if !write(c.data) {
				return false
			}
			continue
		}
		requests.Add(c.data)
		for piece, first := requests.Piece(); piece != nil; piece, first = requests.Piece() {
			if first && !k.AwaitRequest(frame.Key(piece)) || !write(piece) {
				return false
			}
		}
	}
	return requests == nil || len(requests.Rest()) == 0 || write(requests.Rest())
}
