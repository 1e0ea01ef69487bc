package edge

import "testing"

// Goal: a note holds for exactly the bytes that it was made of. It follows them into a joined frame, and ends when the memory is reused.
func TestNotes(t *testing.T) {
	const n = notedBytesMin
	var pool Pool
	b := pool.Get(4 * n)
	b.Slice(2*n, 3*n).NoteChecksum(23)
	b.Slice(0, n).NoteChecksum(1)
	b.Slice(0, n).NotePacked([]byte("short"))
	expect := func(s Slice, want uint32) {
		t.Helper()
		if sum, isKnown := s.Checksum(); sum != want || isKnown != (want != 0) {
			t.Errorf("%d to %d has the checksum %d (known: %v), want %d", s.From, s.To, sum, isKnown, want)
		}
	}
	expect(b.Slice(0, n), 1)
	expect(b.Slice(2*n, 3*n), 23)
	for _, other := range []Slice{b.Slice(0, n-1), b.Slice(0, n+1), b.Slice(1, n), b.Slice(n, 2*n), b.Slice(n, 3*n)} {
		expect(other, 0)
	}
	if description, length := b.All().Packed(); string(description) != "short" || length != n {
		t.Errorf("the buffer begins with %d bytes that are packed as %q", length, description)
	}
	for _, other := range []Slice{b.Slice(0, n-1), b.Slice(2*n, 4*n)} {
		if _, length := other.Packed(); length != 0 {
			t.Errorf("%d to %d begins with %d packed bytes", other.From, other.To, length)
		}
	}
	b.Slice(2*n, 3*n).NotePacked([]byte("second"))
	if description, length := b.Slice(2*n, 4*n).Packed(); string(description) != "second" || length != n {
		t.Errorf("the second half begins with %d bytes that are packed as %q", length, description)
	}

	frame := pool.Scatter([]byte("head"), []Slice{b.Retain().Slice(2*n, 3*n), b.Retain().Slice(n, 2*n)}, []int32{3, 3})
	frame.Bytes()
	expect(frame.Slice(3, 3+n), 23)
	expect(frame.Slice(3+n, 3+2*n), 0)

	b.Release()
	if again := pool.Get(4 * n); again != b {
		t.Fatal("the pool has not reused the buffer, so the test proves nothing")
	}
	expect(b.Slice(0, n), 0)
}
