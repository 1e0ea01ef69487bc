package journal

import "testing"

// Goal: a record counts as the program's only if no producer of the workload can have the same producer id.
func TestIsOfGuest(t *testing.T) {
	j := newTestJournal(t, `topics: { safe: { partitions: 1, replication.factor: 3 }, plain: { partitions: 1, replication.factor: 3 } }
workload:
  producers:
    - { name: a, topic: safe, rate: 1/s }
    - { name: b, topic: plain, rate: 1/s, config: { enable.idempotence: false } }
`)
	j.guest = true
	for writer, want := range map[guestWriter]bool{{"safe", -1}: true, {"safe", 7}: true, {"plain", 0}: true, {"plain", -1}: false} {
		before := j.IsOfGuest(writer.topic, writer.producerID)
		j.GuestWrites(writer.topic, writer.producerID)
		if after := j.IsOfGuest(writer.topic, writer.producerID); before || after != want {
			t.Errorf("%v: %v before the write and %v after it, want %v", writer, before, after, want)
		}
	}
}
