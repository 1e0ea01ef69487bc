package load

import (
	"math/bits"
	"sync"
)

// messageID names a message by its producer and its number among that producer's messages.
type messageID struct {
	producer int
	sequence int64
}

// receipts records, with a bit for each, which of one producer's messages failed and which
// each subscription received. Counting alone would let a duplicate hide a loss.
type receipts struct {
	mu       sync.Mutex
	failed   bitset
	received []bitset // by subscription
}

type bitset []uint64

// add reports whether i is new.
func (b *bitset) add(i int64) bool {
	for int64(len(*b)) <= i/64 {
		*b = append(*b, 0)
	}
	word, bit := &(*b)[i/64], uint64(1)<<(i%64)
	isNew := *word&bit == 0
	*word |= bit
	return isNew
}

func (r *receipts) fail(sequence int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failed.add(sequence)
}

// receive reports whether a subscription gets a message for the first time.
func (r *receipts) receive(subscription int, sequence int64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.received[subscription].add(sequence)
}

// ackedAndReceived counts, over all subscriptions, the received messages that did not fail.
func (r *receipts) ackedAndReceived() (count int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, received := range r.received {
		for i, word := range received {
			if i < len(r.failed) {
				word &^= r.failed[i]
			}
			count += int64(bits.OnesCount64(word))
		}
	}
	return count
}
