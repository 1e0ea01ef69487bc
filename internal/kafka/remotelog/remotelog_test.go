package remotelog

import (
	"encoding/hex"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var (
	somePartition = PartitionID{Topic: [16]byte{1, 255}, Index: 7}
	someOwner     = &Owner{TopicName: "orders", LeaderEpoch: 4, MetadataOffset: 90}
	someSegment   = &Segment{
		SegmentID: SegmentID{100, 1 << 63}, State: CopyStarted, HasProducers: true, End: 200, Bytes: 5000, TailBytes: 60, MaxTimestamp: 1e12,
		Epochs: []Epoch{{2, 100}, {4, 150}},
	}
	someTail = Tail{[]byte{1}, []byte{2}, []byte{3}, []byte{4}, someSegment.Epochs}
)

// Goal: what is stored keeps its format, and reads back.
func TestStoredFormats(t *testing.T) {
	id := someSegment.SegmentID
	key, ownerKey := Key{somePartition, &id}.AppendTo(nil), Key{Partition: somePartition}.AppendTo(nil)
	object := ObjectKey("orders", somePartition, id)
	got := []string{object, fmt.Sprint(somePartition.Shard(50))}
	for _, b := range [][]byte{key, someSegment.AppendTo(nil), someOwner.AppendTo(nil), someTail.Encode(id)} {
		got = append(got, hex.EncodeToString(b))
	}
	want := []string{
		"orders/Af8AAAAAAAAAAAAAAAAAAA/7/00000000000000000100-8000000000000000.segment",
		"3",
		"0101ff000000000000000000000000000000000007c8018000000000000000",
		"01c801800000000000000001019003904e7880c0a8ca9a3a0404c80108ac02",
		"0100066f726465727300000004b401",
		"58e50cd601c80180000000000000000404c80108ac020000000101000000010200000001030000000104",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	for _, c := range []struct {
		key, value []byte
		want       Record
	}{
		{key, someSegment.AppendTo(nil), Record{somePartition, nil, someSegment}},
		{key, nil, Record{somePartition, nil, &Segment{SegmentID: id, State: DeleteFinished}}},
		{ownerKey, someOwner.AppendTo(nil), Record{somePartition, someOwner, nil}},
		{ownerKey, nil, Record{Partition: somePartition}},
	} {
		if r, err := DecodeRecord(c.key, c.value); err != nil || !cmp.Equal(r, c.want) {
			t.Errorf("got %+v and %v, want %+v", r, err, c.want)
		}
	}
	if p, parsed, ok := ParseObjectKey(object); !ok || p != somePartition || parsed != id {
		t.Errorf("%s names %v and %v", object, p, parsed)
	}
}

// Goal: a tail is refused if any byte has changed, if it is cut, or if it belongs to another segment.
func TestDamagedTail(t *testing.T) {
	id := someSegment.SegmentID
	whole := someTail.Encode(id)
	if got, err := DecodeTail(whole, id); err != nil || !cmp.Equal(got, someTail) {
		t.Fatalf("got %+v and %v", got, err)
	}
	damaged := [][]byte{someTail.Encode(SegmentID{id.Base, 1})}
	for i := range whole {
		damaged = append(damaged, whole[:i], slices.Concat(whole[:i], []byte{^whole[i]}, whole[i+1:]))
	}
	for _, b := range damaged {
		if _, err := DecodeTail(b, id); err == nil {
			t.Errorf("%x is accepted", b)
		}
	}
}

// Goal: a record is refused if it has a later format or an impossible segment. Readers index the epochs and allocate the tail unchecked.
func TestImpossibleRecords(t *testing.T) {
	key, ownerKey := Key{somePartition, &someSegment.SegmentID}.AppendTo(nil), Key{Partition: somePartition}.AppendTo(nil)
	later := func(b []byte) []byte { return slices.Concat([]byte{formatVersion + 1}, b[1:]) }
	records := map[string][2][]byte{
		"a later key":     {later(key), nil},
		"a later segment": {key, later(someSegment.AppendTo(nil))},
		"a later owner":   {ownerKey, later(someOwner.AppendTo(nil))},
		"a cut owner":     {ownerKey, someOwner.AppendTo(nil)[:5]},
	}
	for name, change := range map[string]func(*Segment){
		"no state":         func(s *Segment) { s.State = 0 },
		"an unknown state": func(s *Segment) { s.State = DeleteFinished + 1 },
		"no offsets":       func(s *Segment) { s.End = s.Base },
		"a negative size":  func(s *Segment) { s.Bytes = -1 },
		"a huge size":      func(s *Segment) { s.Bytes = 1 << 62 },
		"a huge tail":      func(s *Segment) { s.TailBytes = TailBytesMax + 1 },
		"no epochs":        func(s *Segment) { s.Epochs = nil },
		"a repeated epoch": func(s *Segment) { s.Epochs = []Epoch{{2, 100}, {2, 150}} },
		"falling starts":   func(s *Segment) { s.Epochs = []Epoch{{2, 150}, {4, 100}} },
	} {
		s := *someSegment
		change(&s)
		records[name] = [2][]byte{key, s.AppendTo(nil)}
	}
	for name, r := range records {
		if _, err := DecodeRecord(r[0], r[1]); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func TestUsageAddsUp(t *testing.T) {
	if got := (Usage{1, 2, 3, 4}).Plus(Usage{10, 20, 30, 40}); got != (Usage{11, 22, 33, 44}) {
		t.Errorf("got %+v", got)
	}
}

type message interface {
	AppendTo([]byte) []byte
	Decode([]byte) error
}

func messages() []message {
	ids := []SegmentID{{1, 2}, {3, 4}}
	return []message{
		&CatalogRequest{somePartition, Version{-1, 2}, someOwner, []*Segment{someSegment}, ids[:1], ids[1:], ids},
		&CatalogResponse{3, Version{1, 2}, true, []*Segment{someSegment, {State: DeleteFinished}}},
		&RestoreRequest{somePartition, 3, true}, &RestoreResponse{5, someSegment}, &RestoreResponse{5, nil}, &Usage{1, 2, 3, 4},
	}
}

// Goal: no input makes a decoder panic, and a message that is accepted survives being sent again.
func FuzzDecoders(f *testing.F) {
	for i, m := range messages() {
		f.Add(m.AppendTo(nil))
		if err := m.Decode(m.AppendTo(nil)); err != nil || !cmp.Equal(m, messages()[i]) {
			f.Errorf("got %+v and %v", m, err)
		}
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = DecodeRecord(b[:len(b)/2], b[len(b)/2:])
		_, _ = DecodeTail(b, SegmentID{})
		ParseObjectKey(string(b))
		for i, m := range messages() {
			if again := messages()[i]; m.Decode(b) == nil && (again.Decode(m.AppendTo(nil)) != nil || !cmp.Equal(m, again)) {
				t.Errorf("%+v comes back as %+v", m, again)
			}
		}
	})
}

// Goal: each request and response reads back, with and without its optional part, and an upload cannot begin as finished.
func TestMessagesReadBack(t *testing.T) {
	ids, version := []SegmentID{someSegment.SegmentID}, Version{3, 4}
	for _, pair := range [][2]message{
		{&CatalogRequest{Partition: somePartition, Known: version}, new(CatalogRequest)},
		{&CatalogRequest{somePartition, version, someOwner, []*Segment{someSegment}, ids, ids, ids}, new(CatalogRequest)},
		{&CatalogResponse{7, version, true, []*Segment{someSegment.WithState(DeleteStarted)}}, new(CatalogResponse)},
		{&CatalogResponse{Segments: []*Segment{{SegmentID: ids[0], State: DeleteFinished}}}, new(CatalogResponse)},
		{&RestoreRequest{somePartition, 5, true}, new(RestoreRequest)},
		{&RestoreResponse{9, someSegment}, new(RestoreResponse)},
		{&RestoreResponse{LogStart: 9}, new(RestoreResponse)},
	} {
		if err := pair[1].Decode(pair[0].AppendTo(nil)); err != nil || !cmp.Equal(pair[0], pair[1]) {
			t.Errorf("%+v reads back as %+v: %v", pair[0], pair[1], err)
		}
	}
	finished := &CatalogRequest{Owner: someOwner, Begin: []*Segment{someSegment.WithState(CopyFinished)}}
	if new(CatalogRequest).Decode(finished.AppendTo(nil)) == nil {
		t.Error("an upload begins as finished")
	}
}

// Goal: a catalog stays in the order of the ids, has each segment once, and forgets a deleted one.
func TestCatalog(t *testing.T) {
	var c Catalog
	for _, put := range []struct {
		base  int64
		state State
	}{{3, CopyStarted}, {1, CopyStarted}, {2, CopyFinished}, {3, CopyFinished}, {2, DeleteFinished}, {0, DeleteFinished}} {
		c.Put(&Segment{SegmentID: SegmentID{Base: put.base}, State: put.state})
	}
	var states []State
	for base := range int64(4) {
		states = append(states, c.StateOf(SegmentID{Base: base}))
	}
	if len(c) != 2 || !slices.Equal(states, []State{DeleteFinished, CopyStarted, DeleteFinished, CopyFinished}) {
		t.Errorf("%d segments, in the states %v", len(c), states)
	}
}

// Goal: another program's object in the bucket is never taken for a segment.
func TestKeysOfOtherObjects(t *testing.T) {
	for _, key := range []string{"notes.txt", "orders/Af8A/7/1-2.segment", "orders/Af8AAAAAAAAAAAAAAAAAAA/a/1-2.segment"} {
		if _, _, ok := ParseObjectKey(key); ok {
			t.Error(key)
		}
	}
}
