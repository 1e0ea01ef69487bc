package client

import (
	"hash/crc32"
	"testing"

	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/clock"
)

// Goal: the CRC that follows from the last batch's is that of the bytes, also when the series gets shorter or is built again.
func TestSeriesSumAgainstItsBytes(t *testing.T) {
	derived := 0
	rapid.Check(t, func(t *rapid.T) {
		at := places{size: rapid.IntRange(40, 256).Draw(t, "size"), index: 3, payload: 6}
		var recent recentSeries
		for range 12 {
			first := make([]byte, at.size)
			first[2] = rapid.SampledFrom([]byte{0, 0, 0, 0, 0, 2}).Draw(t, "timestamp delta")
			putPayload(first[at.payload:], &payload{
				batch: rapid.Uint64().Draw(t, "batch"), count: 100, intended: clock.Instant(rapid.Int64().Draw(t, "due")),
				partition: rapid.Int32Range(0, 999).Draw(t, "partition"),
			})
			records := recent.from(first, 0, at, rapid.SampledFrom([]int{64, 64, 64, 64, 64, 7}).Draw(t, "count"))
			before, sum := rapid.Uint32().Draw(t, "before"), &recent.of(0).sum
			if sum.isKnown && sum.length == len(records) {
				derived++
			}
			if got, want := sum.update(before, records, at), crc32.Update(before, castagnoli, records); got != want {
				t.Fatalf("CRC %08x, want %08x", got, want)
			}
		}
	})
	if derived == 0 {
		t.Error("no CRC followed from another")
	}
}
