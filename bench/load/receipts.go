package load

import "sync"

// receipts records which of one producer's messages failed, and which each subscription received.
// Counting alone would let a duplicate hide a loss.
type receipts struct {
	mu       sync.Mutex
	failed   numberSet
	received []numberSet // by subscription
	needless int64       // receipts of messages that failed
}

func (r *receipts) fail(number int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failed.add(number)
	for i := range r.received {
		if r.received[i].has(number) {
			r.needless++
		}
	}
}

// receive returns how many of some messages a subscription gets for the first time.
func (r *receipts) receive(subscription int, numbers []int64) (fresh int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, number := range numbers {
		if r.received[subscription].add(number) {
			fresh++
			if r.failed.has(number) {
				r.needless++
			}
		}
	}
	return fresh
}

// ofFailed counts, over all subscriptions, the received messages that failed.
func (r *receipts) ofFailed() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.needless
}

// numberSet has a bit for each number from 0, in pages. It drops a page that is full, so it stays small while few numbers are missing.
type numberSet struct {
	pages  map[int64]*page // a nil page is empty
	opened int64           // a lower page that is not in the map is full
}

const numbersPerPage = 4096

type page struct {
	words [numbersPerPage / 64]uint64
	count int
}

func (s *numberSet) has(number int64) bool {
	if number/numbersPerPage >= s.opened {
		return false
	}
	p, isOpen := s.pages[number/numbersPerPage]
	return !isOpen || p != nil && p.words[number%numbersPerPage/64]&(1<<(number%64)) != 0
}

// add reports whether the number is new.
func (s *numberSet) add(number int64) bool {
	at := number / numbersPerPage
	if s.pages == nil {
		s.pages = map[int64]*page{}
	}
	for ; s.opened <= at; s.opened++ {
		s.pages[s.opened] = nil
	}
	p, isOpen := s.pages[at]
	if !isOpen {
		return false
	}
	if p == nil {
		p = new(page)
		s.pages[at] = p
	}
	word, bit := &p.words[number%numbersPerPage/64], uint64(1)<<(number%64)
	if *word&bit != 0 {
		return false
	}
	*word |= bit
	if p.count++; p.count == numbersPerPage {
		delete(s.pages, at)
	}
	return true
}
