package record

import (
	"slices"
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// Goal: a shared check hides no damage. A damaged copy fails each time, and a batch that has got another CRC is checked again.
func TestCheckSharedCRC(t *testing.T) {
	var builder Builder
	builder.Reset(nil, Options{})
	builder.Append(1, nil, make([]byte, 2000), nil)
	good := builder.Finish()
	bad := slices.Clone(good)
	bad[1000] ^= 1
	buffer := edge.NewBuffer(slices.Concat(good, bad))
	good, bad = buffer.Bytes()[:len(good)], buffer.Bytes()[len(good):]
	for range 2 {
		if goodErr, badErr := good.CheckSharedCRC(buffer, 0), bad.CheckSharedCRC(buffer, len(good)); goodErr != nil || badErr == nil {
			t.Errorf("the good batch gives %v, and the damaged one %v", goodErr, badErr)
		}
	}
	if sum, _ := buffer.Slice(0, len(good)).Checksum(); sum != good.CRC() {
		t.Errorf("the buffer has noted %08x, want %08x", sum, good.CRC())
	}
	if clear(bad[atCRC : atCRC+4]); bad.CheckSharedCRC(buffer, len(good)) == nil {
		t.Error("a CRC of 0 passes for lack of a note")
	}
	if good[atCRC] ^= 1; good.CheckSharedCRC(buffer, 0) == nil {
		t.Error("a wrong CRC passes")
	}
}
