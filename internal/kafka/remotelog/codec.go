package remotelog

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kbin"
)

// formatVersion begins each stored value.
const formatVersion = 1

// ErrMalformed is the error of every decoder in this package.
var ErrMalformed = errors.New("the data is damaged, or was not written by this version of Windtunnel")

// decoder remembers the first impossible value, as kbin.Reader remembers missing bytes.
type decoder struct {
	kbin.Reader
	isInvalid bool
}

func newDecoder(b []byte) *decoder { return &decoder{Reader: kbin.Reader{Src: b}} }

func (d *decoder) require(holds bool) { d.isInvalid = d.isInvalid || !holds }

func (d *decoder) finish() error {
	if !d.Ok() || d.isInvalid {
		return ErrMalformed
	}
	return nil
}

// natural reads an offset or a size. It is small enough for sums not to overflow.
func (d *decoder) natural() int64 {
	n := d.Varlong()
	d.require(n >= 0 && n < 1<<62)
	return n
}

func readList[T any](d *decoder, read func() T) (list []T) {
	for n := d.natural(); n > 0 && d.finish() == nil; n-- {
		list = append(list, read())
	}
	return list
}

func appendList[T any](b []byte, list []T, appendOne func([]byte, T) []byte) []byte {
	b = appendNumbers(b, int64(len(list)))
	for _, one := range list {
		b = appendOne(b, one)
	}
	return b
}

func appendNumbers(b []byte, numbers ...int64) []byte {
	for _, n := range numbers {
		b = kbin.AppendVarlong(b, n)
	}
	return b
}

func appendPartition(b []byte, p PartitionID) []byte {
	return kbin.AppendInt32(kbin.AppendUuid(b, p.Topic), p.Index)
}

func (d *decoder) partition() PartitionID { return PartitionID{d.Uuid(), d.Int32()} }

func appendSegmentID(b []byte, id SegmentID) []byte {
	return kbin.AppendInt64(appendNumbers(b, id.Base), int64(id.Unique))
}

func (d *decoder) segmentID() SegmentID { return SegmentID{d.natural(), uint64(d.Int64())} }

func appendEpochs(b []byte, epochs []Epoch) []byte {
	return appendList(b, epochs, func(b []byte, e Epoch) []byte { return appendNumbers(kbin.AppendVarint(b, e.Epoch), e.Start) })
}

func (d *decoder) epochs() []Epoch {
	previous := Epoch{Epoch: -1}
	epochs := readList(d, func() Epoch {
		e := Epoch{d.Varint(), d.natural()}
		d.require(e.Epoch > previous.Epoch && e.Start >= previous.Start)
		previous = e
		return e
	})
	d.require(len(epochs) > 0)
	return epochs
}

func appendSegment(b []byte, s *Segment) []byte {
	b = append(appendSegmentID(b, s.SegmentID), byte(s.State))
	if s.State == DeleteFinished {
		return b
	}
	b = appendNumbers(kbin.AppendBool(b, s.HasProducers), s.End, s.Bytes, s.TailBytes, s.MaxTimestamp)
	return appendEpochs(b, s.Epochs)
}

func (d *decoder) segment() *Segment {
	s := &Segment{SegmentID: d.segmentID(), State: State(d.Int8())}
	if s.State == DeleteFinished {
		return s
	}
	s.HasProducers, s.End, s.Bytes, s.TailBytes = d.Bool(), d.natural(), d.natural(), d.natural()
	s.MaxTimestamp, s.Epochs = d.Varlong(), d.epochs()
	d.require(s.State >= CopyStarted && s.State <= DeleteStarted)
	d.require(s.End > s.Base && s.TailBytes <= TailBytesMax)
	return s
}
