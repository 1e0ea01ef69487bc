package rebuild

import (
	"fmt"
	"time"

	"github.com/windtunnel/windtunnel/internal/dev/harness"
)

const (
	release     = "4.4"
	topic       = "events"
	recordBytes = 1000
	latency     = time.Millisecond // of the link, each way
)

// setup is a leader and an empty follower. The links are slow, so that no processor is the limit.
type setup struct {
	name       string
	partitions int
	// linkMB and loadKB are bytes a second.
	linkMB, loadKB, dataMB int
	// groupsOnLink consumer groups read over the same link as the follower.
	groupsOnLink int
}

var setups = []setup{
	{name: "light-load", partitions: 6, linkMB: 4, loadKB: 500, dataMB: 300},
	{name: "heavy-load", partitions: 24, linkMB: 4, loadKB: 2000, dataMB: 180},
	{name: "shared-link", partitions: 12, linkMB: 6, loadKB: 1000, dataMB: 300, groupsOnLink: 2},
}

func (s setup) title() string {
	text := fmt.Sprintf("%d MB in %d partitions, a link of %d MB/s, writes of %g MB/s",
		s.dataMB, s.partitions, s.linkMB, float64(s.loadKB)/1000)
	if s.groupsOnLink > 0 {
		text += fmt.Sprintf(", %d groups on that link", s.groupsOnLink)
	}
	return text
}

// method changes with the way in which a rebuild is measured. The runs of another method stay in the record, and do not count.
const method = "2"

func (s setup) definition() string { return harness.Hash([]byte(method + s.scenario())) }

// scenario has the follower in the first zone, because the drill empties the first of equal brokers.
func (s setup) scenario() string {
	consumers := ""
	for i := range s.groupsOnLink {
		consumers += fmt.Sprintf("{ name: reader%d, group: reader%[1]d, client: franz-go, zone: far, topic: %s }, ", i, topic)
	}
	return fmt.Sprintf(`name: %s
duration: 1m
cluster:
  release: "%s"
  zones: [far, near]
  controllers: { nodes: [near] }
  brokers: { nodes: [far, near], config: { offsets.topic.replication.factor: 2, offsets.topic.num.partitions: 1 } }
  network: { cross_zone: { latency: %s, bandwidth: %dMbit } }
topics:
  %s: { partitions: %d, replication.factor: 2, history: { size: %dMB, message_size: %dB } }
workload:
  producers: [{ name: writer, client: franz-go, zone: near, topic: %[5]s, rate: %[9]d/s, message_size: %[8]dB,`+
		` config: { compression.type: none } }]
  consumers: [%[10]s]
`, s.name, release, latency, 8*s.linkMB, topic, s.partitions, s.dataMB, recordBytes, s.loadKB*1000/recordBytes, consumers)
}
