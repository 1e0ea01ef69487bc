package client

import (
	"encoding/binary"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/wire"
)

// produceFrame encodes a Produce request around its batches, which are sorted by topic
// and are not copied: s.Body holds them and s.Pieces says where they go. All
// three of s are appended to.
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
			head = appendLength(be.AppendUint32(head, uint32(b.view.Partition)), b.buffer.Len(), flexible)
			total += b.buffer.Len()
			s.Body = append(s.Body, b.buffer.Retain().All())
			s.Pieces = append(s.Pieces, int32(len(head)))
			head = appendNoTags(head, flexible)
		}
		head, batches = appendNoTags(head, flexible), batches[n:]
	}
	head = appendNoTags(head, flexible)
	be.PutUint32(head, uint32(len(head)-wire.FrameLengthBytes+total))
	s.Head = head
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
