package invariant

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/sim/disk"
)

// segmentFile is a segment with one record in each batch, at the offsets from base on.
func segmentFile(base, batches int64) (file []byte) {
	for offset := base; offset < base+batches; offset++ {
		var b record.Builder
		b.Reset(nil, record.NoProducer(record.None))
		b.Append(1000, nil, make([]byte, 20), nil)
		batch := record.Batch(b.Finish())
		batch.SetBaseOffset(offset)
		file = append(file, batch...)
	}
	return file
}

// sideWith is a replica whose disk holds the files.
func sideWith(name string, mark int64, files ...[]byte) contentSide {
	s := contentSide{name: name, mark: mark, disk: disk.New(disk.Defaults(), 1)}
	var now clock.Instant
	for i, file := range files {
		path := string(rune('a' + i))
		data := edge.NewBuffer(file).Whole()
		s.disk.Submit(now, &edge.DiskOp{Kind: edge.OpReplaceFile, Path: path, Data: data}, disk.Thread{})
		for s.disk.Busy() {
			now = s.disk.Next()
			s.disk.PopInto(now, &edge.DiskResult{})
		}
		s.files = append(s.files, disk.FileInfo{Path: path, Size: int64(len(file))})
	}
	return s
}

// Goal: a compacted log has no twin, because its records are compared, and each replica collects its own.
func TestCompactedLogHasNoTwin(t *testing.T) {
	a, b := sideWith("a", 2, segmentFile(0, 2)), sideWith("b", 2, segmentFile(0, 2))
	a.compacted, b.compacted = true, true
	sides := []contentSide{a, b}
	newStage(nil).readSides(sides, make([][]storedBatch, 2))
	if len(sides[1].records) == 0 {
		t.Error("the second replica has no records")
	}
}

// Goal: a replica is spared its own checks only if it has the first one's bytes, and the findings are those of reading each.
func TestTwinsHideNothing(t *testing.T) {
	const mark = 4
	damaged := func(file []byte) []byte { file[len(file)-2] ^= 1; return file }
	withEpoch := func(file []byte) []byte { binary.BigEndian.PutUint32(file[12:], 9); return file }
	whole := func(name string) contentSide { return sideWith(name, mark, segmentFile(0, 2), segmentFile(2, 2)) }
	changed := func(change func(*contentSide)) contentSide { s := whole("b"); change(&s); return s }
	gapped := func(name string) contentSide { return sideWith(name, mark, segmentFile(0, 1), segmentFile(2, 2)) }
	zeros, batchBytes := make([]byte, windowBytes), len(segmentFile(0, 1))
	padded := func(name string, last byte) contentSide {
		return sideWith(name, mark+1, slices.Concat(segmentFile(0, 4), zeros, []byte{last}))
	}
	old := func(name string) contentSide {
		return sideWith(name, mark+recentOffsets, damaged(segmentFile(0, 1)), segmentFile(1, 3))
	}
	for name, c := range map[string]struct {
		first, second contentSide
		twins         int
	}{
		"equal":                  {whole("a"), whole("b"), 1},
		"a damaged record":       {whole("a"), sideWith("b", mark, segmentFile(0, 2), damaged(segmentFile(2, 2))), 0},
		"another leader epoch":   {whole("a"), sideWith("b", mark, withEpoch(segmentFile(0, 2)), segmentFile(2, 2)), 0},
		"both damaged":           {sideWith("a", mark, damaged(segmentFile(0, 4))), sideWith("b", mark, damaged(segmentFile(0, 4))), 1},
		"both damaged long ago":  {old("a"), old("b"), 0},
		"both with a gap":        {gapped("a"), gapped("b"), 1},
		"both too short":         {sideWith("a", mark, segmentFile(0, 3)), sideWith("b", mark, segmentFile(0, 3)), 1},
		"the first too short":    {sideWith("a", mark, segmentFile(0, 4)[:3*batchBytes]), sideWith("b", mark, segmentFile(0, 4)), 0},
		"a file is missing":      {whole("a"), sideWith("b", mark, segmentFile(0, 2)), 0},
		"a higher watermark":     {whole("a"), changed(func(s *contentSide) { s.mark++ }), 0},
		"a higher start":         {whole("a"), changed(func(s *contentSide) { s.start++ }), 0},
		"garbage behind padding": {padded("a", 0), padded("b", 1), 0},
	} {
		apart, sides := newStage(nil), []contentSide{c.first, c.second}
		apart.summarizeOldBatches(apart.l, sides)
		for i := range sides {
			sides[i].read(&apart.windows)
		}
		want := apart.sameContents(apart.l, sides)

		s, sides := newStage(nil), []contentSide{c.first, c.second}
		s.summarizeOldBatches(s.l, sides)
		if size := s.readSides(sides, make([][]storedBatch, 2)); size != c.first.size()+c.second.size() {
			t.Errorf("%s: %d bytes", name, size)
		}
		if len(sides[0].twins) != c.twins {
			t.Errorf("%s: %d twins, want %d", name, len(sides[0].twins), c.twins)
		}
		if got := s.sameContents(s.l, sides); got != want || !slices.Equal(s.Violations(), apart.Violations()) {
			t.Errorf("%s: %d batches, %v; want %d, %v", name, got, s.Violations(), want, apart.Violations())
		}
		if isSound := name == "equal" || name == "a higher start"; isSound != (s.total == 0) {
			t.Errorf("%s: %v", name, s.Violations())
		}
	}
}

// Goal: only a log that may be compacted has gaps, no log has an offset twice, and a broken file counts only below the high watermark.
func TestFlawsOfAReplica(t *testing.T) {
	const notContiguous = "the batches are not contiguous"
	gap, overlap := [][]byte{segmentFile(0, 1), segmentFile(2, 2)}, [][]byte{segmentFile(0, 2), segmentFile(1, 3)}
	torn := segmentFile(0, 5)[:len(segmentFile(0, 5))-1]
	for name, c := range map[string]struct {
		files                  [][]byte
		mark                   int64
		compacted, mayHaveGaps bool
		want                   string
	}{
		"a gap":                    {gap, 4, false, false, notContiguous},
		"a gap by compaction":      {gap, 4, true, false, ""},
		"a gap of a coordinator":   {gap, 4, false, true, ""},
		"an offset twice":          {overlap, 4, true, true, notContiguous},
		"torn above the watermark": {[][]byte{torn}, 4, false, false, ""},
		"torn below the watermark": {[][]byte{torn}, 5, false, false, record.ErrShort.Error()},
		"nothing is stored":        {nil, 1, false, false, "the files end"},
		"nothing is written":       {nil, 0, false, false, ""},
	} {
		s := sideWith("a", c.mark, c.files...)
		s.compacted, s.mayHaveGaps = c.compacted, c.mayHaveGaps
		if s.read(new(windows)); s.flaw != c.want {
			t.Errorf("%s: %q, want %q", name, s.flaw, c.want)
		}
	}
}
