package edge

import "slices"

// notes is what has been computed from parts of a buffer. All who share the buffer would compute the same from its bytes, so the
// first does it for the others. Bytes that a disk or a network damages are a copy, which has no notes.
type notes struct {
	parts  []note // in the order of their positions
	packed []byte
}

type note struct {
	from, to             int32
	checksum             uint32
	hasChecksum          bool
	packedFrom, packedTo int32 // in notes.packed; equal if there is nothing
}

// notedBytesMin is the length of a part from which a note costs less than it saves.
const notedBytesMin = 1024

func (n *notes) clear() {
	if n != nil {
		n.parts, n.packed = n.parts[:0], n.packed[:0]
	}
}

// search returns the index of the first note that begins at a position or later.
func (n *notes) search(from int32) int {
	low, high := 0, len(n.parts)
	for low < high {
		if middle := int(uint(low+high) >> 1); n.parts[middle].from < from {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low
}

// first returns the note on the part with which the slice begins, or nil.
func (s Slice) first() *note {
	n := s.Buffer.notes
	if n == nil {
		return nil
	}
	if i := n.search(s.From); i < len(n.parts) && n.parts[i].from == s.From && n.parts[i].to <= s.To {
		return &n.parts[i]
	}
	return nil
}

// note returns the note on exactly this part, which may be new. It replaces one on another part with the same beginning.
func (s Slice) note() *note {
	if s.Buffer.notes == nil {
		s.Buffer.notes = new(notes)
	}
	n := s.Buffer.notes
	i := n.search(s.From)
	if i == len(n.parts) || n.parts[i].from != s.From {
		n.parts = slices.Insert(n.parts, i, note{})
	}
	if n.parts[i].to != s.To {
		n.parts[i] = note{from: s.From, to: s.To}
	}
	return &n.parts[i]
}

// Checksum returns what NoteChecksum has been told of exactly this part.
func (s Slice) Checksum() (sum uint32, isKnown bool) {
	if n := s.first(); n != nil && n.to == s.To {
		return n.checksum, n.hasChecksum
	}
	return 0, false
}

// NoteChecksum keeps a checksum that has been computed from the part. A short part keeps none.
func (s Slice) NoteChecksum(sum uint32) {
	if s.Len() >= notedBytesMin {
		n := s.note()
		n.checksum, n.hasChecksum = sum, true
	}
}

// Packed returns what NotePacked has been told of the part with which the slice begins, and that part's length. That is 0 if there
// is no such part.
func (s Slice) Packed() (description []byte, length int) {
	if n := s.first(); n != nil && n.packedFrom < n.packedTo {
		return s.Buffer.notes.packed[n.packedFrom:n.packedTo], int(n.to - n.from)
	}
	return nil, 0
}

// NotePacked keeps a copy of a description of the part, if that is much shorter than the part.
func (s Slice) NotePacked(description []byte) {
	if s.Len() >= max(notedBytesMin, 4*len(description)) {
		n, all := s.note(), s.Buffer.notes
		n.packedFrom, n.packedTo = int32(len(all.packed)), int32(len(all.packed)+len(description))
		all.packed = append(all.packed, description...)
	}
}
