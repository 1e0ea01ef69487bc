package memory

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"
)

// Goal: a read returns what was written, whether that is in the file, in the tail or across both.
func TestTempFileReadsWhatWasWritten(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var file TempFile
		defer func() { _ = file.Close() }()
		var model []byte
		lengths := rapid.SampledFrom([]int{1, 100, tailBytesMax / 3, tailBytesMax + 1})
		for step := range rapid.IntRange(1, 12).Draw(t, "steps") {
			data := bytes.Repeat([]byte{byte(step + 1)}, lengths.Draw(t, "length"))
			off := max(0, len(model)+rapid.SampledFrom([]int{0, 0, 7, -50, -tailBytesMax}).Draw(t, "from the end"))
			if _, err := file.WriteAt(data, int64(off)); err != nil {
				t.Fatal(err)
			}
			model = append(model, make([]byte, max(0, off+len(data)-len(model)))...)
			copy(model[off:], data)

			from := rapid.IntRange(0, len(model)).Draw(t, "from")
			got := make([]byte, lengths.Draw(t, "read"))
			n, err := file.ReadAt(got, int64(from))
			if want := model[from:min(len(model), from+len(got))]; !bytes.Equal(got[:n], want) || (err != nil) != (n < len(got)) {
				t.Fatalf("read %d bytes at %d, want %d others: %v", n, from, len(want), err)
			}
		}
	})
}
