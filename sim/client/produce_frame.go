package client

import (
	"encoding/binary"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// produceFrame encodes a Produce request around its batches, which are sorted by topic. It appends to s.Head, and to s.Pieces
// where the batches go. encoder.attach adds them.
func produceFrame(h *wire.RequestHeader, topics []topicMeta, transactionalID string, acks int16, timeoutMillis int32, batches []*batch, s *edge.Send) {
	be := binary.BigEndian
	flexible := h.Version >= 9
	head := append(s.Head, 0, 0, 0, 0)
	head = wire.AppendRequestHeader(head, h, flexible)
	switch {
	case transactionalID == "" && flexible:
		head = append(head, 0)
	case transactionalID == "":
		head = append(head, 0xff, 0xff)
	case flexible:
		head = append(binary.AppendUvarint(head, uint64(len(transactionalID)+1)), transactionalID...)
	default:
		head = append(be.AppendUint16(head, uint16(len(transactionalID))), transactionalID...)
	}
	head = be.AppendUint16(head, uint16(acks))
	head = be.AppendUint32(head, uint32(timeoutMillis))
	count, total := 0, 0
	for rest := batches; len(rest) > 0; rest = rest[ofFirstTopic(rest):] {
		count++
	}
	head = appendLength(head, count, flexible)
	for len(batches) > 0 {
		t, n := &topics[batches[0].topic], ofFirstTopic(batches)
		switch {
		case h.Version >= 13:
			head = append(head, t.id[:]...)
		case flexible:
			head = append(appendLength(head, len(t.name), true), t.name...)
		default:
			head = append(be.AppendUint16(head, uint16(len(t.name))), t.name...)
		}
		head = appendLength(head, n, flexible)
		for _, b := range batches[:n] {
			head = appendLength(be.AppendUint32(head, uint32(b.view.Partition)), b.view.Bytes, flexible)
			total += b.view.Bytes
			s.Pieces = append(s.Pieces, int32(len(head)))
			head = appendNoTags(head, flexible)
		}
		head, batches = appendNoTags(head, flexible), batches[n:]
	}
	head = appendNoTags(head, flexible)
	be.PutUint32(head, uint32(len(head)-wire.FrameLengthBytes+total))
	s.Head = head
}

// attach adds the batches to the request that produceFrame has made for them. It writes plain ones straight to their places in
// a buffer of the frame's size, which the network then need not copy. A retry writes them again, which costs less than a second
// copy of everything in flight.
func (e *encoder) attach(s *edge.Send, batches []*batch, pool *edge.Pool) {
	var frame *edge.Buffer
	before := -wire.FrameLengthBytes
	for i, b := range batches {
		from := before + int(s.Pieces[i])
		before += b.view.Bytes
		if b.buffer != nil {
			s.Body = append(s.Body, b.buffer.Retain().All())
			continue
		}
		if frame == nil {
			frame = pool.Get(int(binary.BigEndian.Uint32(s.Head)))
		} else {
			frame.Retain()
		}
		s.Body = append(s.Body, frame.Slice(from, from+b.view.Bytes))
		e.encodePlain(b, s.Body[i])
	}
}

// ofFirstTopic counts the batches in a row that have the topic of the first.
func ofFirstTopic(batches []*batch) (n int) {
	for n < len(batches) && batches[n].topic == batches[0].topic {
		n++
	}
	return n
}

func appendLength(dst []byte, n int, flexible bool) []byte {
	if flexible {
		return binary.AppendUvarint(dst, uint64(n+1))
	}
	return binary.BigEndian.AppendUint32(dst, uint32(n))
}

func appendNoTags(dst []byte, flexible bool) []byte {
	if flexible {
		return append(dst, 0)
	}
	return dst
}
