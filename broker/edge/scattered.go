package edge

// scattered is the contents of a frame that arrived in pieces: the Head and Body
// of a Send as its sender handed them over. A simulated host passes batches on in
// this way without copying them, so that the replicas of a cluster share the
// memory of what they all hold.
type scattered struct {
	head   []byte // without the length prefix
	body   []Slice
	at     []int32 // body[i] goes before head[at[i]]
	length int
}

const (
	// scatteredMax and scatteredPiecesMax bound what a pool keeps for reuse.
	scatteredMax       = 1024
	scatteredPiecesMax = 256
)

// Scatter returns a frame in pieces: body[i] is inserted before head[at[i]],
// positions that do not decrease. It takes over the references to the body's
// buffers and copies all else.
func (p *Pool) Scatter(head []byte, body []Slice, at []int32) *Buffer {
	var b *Buffer
	if k := len(p.scattered); k > 0 {
		b = p.scattered[k-1]
		p.scattered = p.scattered[:k-1]
	} else {
		b = &Buffer{class: -1, pool: p, pieces: &scattered{}}
	}
	b.refs = 1
	s := b.pieces
	s.head, s.body, s.at = append(s.head[:0], head...), append(s.body[:0], body...), append(s.at[:0], at...)
	s.length = len(head)
	for i := range body {
		s.length += body[i].Len()
	}
	return b
}

// Pieces returns a frame that is in pieces: a head, and what is inserted before
// which of its bytes. A buffer that is in one place is its own head. The slices
// are valid until the frame is released or its Bytes are asked for.
func (b *Buffer) Pieces() (head []byte, body []Slice, at []int32) {
	if b.pieces == nil {
		return b.data, nil, nil
	}
	return b.pieces.head, b.pieces.body, b.pieces.at
}

// home returns the buffer in which the sender has put each piece at its place in the frame, or nil. The buffer has no other owner.
func (s *scattered) home() *Buffer {
	if len(s.body) == 0 {
		return nil
	}
	home, before := s.body[0].Buffer, int32(0)
	if len(home.data) != s.length || int(home.refs) != len(s.body) {
		return nil
	}
	for i, piece := range s.body {
		if piece.Buffer != home || piece.From != s.at[i]+before {
			return nil
		}
		before += piece.To - piece.From
	}
	return home
}

// join puts the pieces together; from now on the frame is in one place. Pieces that have a home stay there.
func (b *Buffer) join() []byte {
	s, pool := b.pieces, b.pool
	whole := s.home()
	isInPlace := whole != nil
	if !isInPlace {
		whole = pool.Get(s.length)
	}
	out := whole.data
	at := int32(0)
	for i := range s.body {
		out = out[copy(out, s.head[at:s.at[i]]):]
		if from := len(whole.data) - len(out); !isInPlace {
			copy(out, s.body[i].Bytes())
			if sum, isKnown := s.body[i].Checksum(); isKnown {
				whole.Slice(from, from+s.body[i].Len()).NoteChecksum(sum)
			}
		}
		out, at = out[s.body[i].Len():], s.at[i]
	}
	if isInPlace { // the frame takes the buffer over, with its references
		clear(s.body)
		s.body = s.body[:0]
	}
	copy(out, s.head[at:])
	*b = Buffer{data: whole.data, refs: b.refs, class: whole.class, pool: whole.pool, notes: whole.notes}
	*whole = Buffer{class: -1, pool: pool, pieces: s}
	whole.putPieces()
	return b.data
}

// putPieces takes back the memory of a frame that is in pieces no more.
func (b *Buffer) putPieces() {
	s := b.pieces
	for i := range s.body {
		s.body[i].Buffer.Release()
		s.body[i].Buffer = nil
	}
	if p := b.pool; len(p.scattered) < scatteredMax && cap(s.body) <= scatteredPiecesMax {
		p.scattered = append(p.scattered, b)
	}
}
