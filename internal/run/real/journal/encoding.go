package journal

import "encoding/binary"

// coder writes the fields of an entry as varints, or reads them. A run codes several entries for each record, and encoding/gob would
// take a quarter of its time.
type coder struct {
	bytes  []byte
	writes bool
}

// code goes through all fields of an entry. Its text comes last, and so needs no length.
func (e *entry) code(c *coder) {
	r := &e.Record
	codeNumbers(c, &e.At, &r.Intended)
	codeNumbers(c, &e.Kind)
	codeNumbers(c, &r.ID)
	codeNumbers(c, &e.Marker.Epoch)
	codeNumbers(c, &r.Partition.Topic, &r.Partition.Index, &e.Reader)
	codeNumbers(c, &r.Key, &r.DueMillis, &e.Offset, &e.From, &e.ProducerID, &e.Marker.ProducerID)
	codeNumbers(c, &e.Seen.AskedMillis, &e.Seen.FetchedMillis, &e.Seen.Replica)
	codeFlags(c, &r.Tombstone, &e.AcksAll, &e.Definite, &e.Late, &e.Permanent, &e.Marker.Commit)
	if c.writes {
		c.bytes = append(c.bytes, e.Text...)
	} else {
		e.Text = string(c.bytes)
	}
}

func codeNumbers[T ~uint8 | ~int16 | ~int32 | ~int64 | ~uint64](c *coder, numbers ...*T) {
	for _, number := range numbers {
		if c.writes {
			c.bytes = binary.AppendVarint(c.bytes, int64(*number))
			continue
		}
		value, length := binary.Varint(c.bytes)
		*number, c.bytes = T(value), c.bytes[length:]
	}
}

func codeFlags(c *coder, flags ...*bool) {
	var bits uint8
	for i, flag := range flags {
		if *flag {
			bits |= 1 << i
		}
	}
	codeNumbers(c, &bits)
	for i, flag := range flags {
		*flag = bits&(1<<i) != 0
	}
}
