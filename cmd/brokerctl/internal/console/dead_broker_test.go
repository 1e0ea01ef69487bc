package console

import (
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

// Goal: once the cluster has fenced a dead broker, the overview still lists it first, and the header names a live one.
// Method: metadata without the broker that the console was started with.
func TestFencedBroker(t *testing.T) {
	f := newFixture(t, Options{})
	f.poll()
	addresses := f.cluster.ListenAddrs()
	f.cluster.ControlKey(kmsg.Metadata.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		f.cluster.KeepControl()
		response := request.ResponseKind().(*kmsg.MetadataResponse)
		response.ControllerID = 1
		for id := 1; id < len(addresses); id++ {
			host, port, _ := net.SplitHostPort(addresses[id])
			number, _ := strconv.Atoi(port)
			response.Brokers = append(response.Brokers, kmsg.MetadataResponseBroker{NodeID: int32(id), Host: host, Port: int32(number)})
		}
		topic := kmsg.MetadataResponseTopic{Topic: kmsg.StringPtr("orders")}
		for number := range int32(2 * overviewRows) {
			topic.Partitions = append(topic.Partitions, kmsg.MetadataResponseTopicPartition{
				Partition: number, Leader: 2, Replicas: []int32{0, 2}, ISR: []int32{2},
			})
		}
		response.Topics = append(response.Topics, topic)
		return response, nil, true
	})
	f.poll()
	page := f.get("/")
	for _, want := range []string{
		`<table class="findings"><tr><th>broker 0</th><td>broker down</td>`, "1 problem</h1>", ": 10 partitions",
		`data-live><span class="pulse"></span>` + addresses[1],
		`"ignoreTitle":true`, // or htmx takes the title of /status, which a tab of records polls
	} {
		if !strings.Contains(page, want) {
			t.Errorf("no %s in:\n%s", want, page)
		}
	}
}

// Goal: a dead broker takes in the findings that it explains, and hides no other.
func TestFoldEffects(t *testing.T) {
	metadata := kadm.Metadata{Brokers: kadm.BrokerDetails{{NodeID: 2}, {NodeID: 3}}}
	metadata.Topics = kadm.TopicDetails{"t": {Topic: "t", Partitions: kadm.PartitionDetails{
		0: {Topic: "t", Partition: 0, Leader: 2, Replicas: []int32{1, 2}, ISR: []int32{2}},
		1: {Topic: "t", Partition: 1, Leader: -1, Replicas: []int32{1}, ISR: []int32{1}},
		2: {Topic: "t", Partition: 2, Leader: 2, Replicas: []int32{1, 2, 3}, ISR: []int32{2}},
	}}}
	silent := []ops.Finding{{Problem: "silent", Where: "controller 1", Detail: "for 9s"}, {Problem: "silent", Where: "controller 7"}}
	problems := foldEffects(metadata, ops.DownBrokers(metadata), append(silent, ops.Assess(metadata, nil)...))
	var places []string
	for _, p := range problems {
		places = append(places, p.Where)
	}
	const effects = "silent: for 9s · no leader: 1 partition · replica not in sync: 1 partition"
	if !slices.Equal(places, []string{"broker 1", "controller 7", "t/2"}) || !strings.HasSuffix(problems[0].Detail, effects) {
		t.Errorf("got %v", problems)
	}
}

// Goal: a chart keeps the known part of a total, apart from whole totals, and has a gap only where nothing is known.
func TestChartKeepsTheKnownPart(t *testing.T) {
	var h history
	for i, lag := range []survey.Sum{{Missing: 2}, {Value: 9, Counted: 2}, {Value: 4, Counted: 1, Missing: 1}, {Missing: 2}} {
		var s state
		s.Lag = lag
		h.add(time.Unix(int64(i), 0), s.points())
	}
	const want = "[[0.0,1.0,2.0,3.0],[null,9,null,null],[null,null,4,null]]"
	if got := h.json(series{metric: clusterLag}); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
