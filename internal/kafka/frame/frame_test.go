package frame

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"testing"
	"testing/iotest"
)

func frameOf(key int16, bodyBytes int) []byte {
	data := binary.BigEndian.AppendUint32(nil, uint32(2+bodyBytes))
	data = binary.BigEndian.AppendUint16(data, uint16(key))
	for i := range bodyBytes {
		data = append(data, byte(i%251))
	}
	return data
}

// Goal: all three ways to cut a stream find the same frames, however its bytes arrive.
func TestFramesDoNotDependOnArrival(t *testing.T) {
	want := [][]byte{frameOf(0, 0), frameOf(1, 7), frameOf(2, 3*readAheadBytes), frameOf(3, 1)}
	stream := slices.Concat(want...)
	for _, step := range []int{1, 5, 4096, len(stream)} {
		var wholes, pieces Splitter
		var framed, joined [][]byte
		for data := range slices.Chunk(stream, step) {
			wholes.Add(data)
			for f := wholes.Frame(); f != nil; f = wholes.Frame() {
				framed = append(framed, f)
			}
			pieces.Add(data)
			for piece, first := pieces.Piece(); piece != nil; piece, first = pieces.Piece() {
				if first && int(Key(piece)) == len(joined) {
					joined = append(joined, nil)
				}
				joined[len(joined)-1] = append(joined[len(joined)-1], piece...)
			}
		}
		if !slices.EqualFunc(want, framed, bytes.Equal) || !slices.EqualFunc(want, joined, bytes.Equal) {
			t.Errorf("in steps of %d bytes the frames differ", step)
		}
	}
	r := iotest.HalfReader(bytes.NewReader(stream))
	var buffer []byte
	for i := range want {
		var err error
		if buffer, err = Read(r, buffer, len(stream)); err != nil || !bytes.Equal(buffer, want[i]) {
			t.Fatalf("frame %d differs: %v", i, err)
		}
	}
	if _, err := Read(r, buffer, len(stream)); !errors.Is(err, io.EOF) {
		t.Errorf("at the end: %v", err)
	}
}

// Goal: a frame above the limit, and one that is cut short, are errors.
func TestReadRefuses(t *testing.T) {
	data := frameOf(1, 8)
	if _, err := Read(bytes.NewReader(data), nil, 10); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	if _, err := Read(bytes.NewReader(data), nil, 9); !errors.Is(err, ErrTooLarge) {
		t.Errorf("above the limit: %v", err)
	}
	if _, err := Read(bytes.NewReader(data[:9]), nil, 10); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("cut short: %v", err)
	}
}
