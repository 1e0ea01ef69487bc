package group

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/fakelog"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/record"
	"github.com/windtunnel/windtunnel/broker/step"
)

// world is one coordinator after the other on the same log, and its clients.
type world struct {
	fakelog.Host
	cfg     config.Broker
	m       *Manager
	image   *meta.Image
	refused func(id conn.RequestID)
	marked  func(producerID int64, code int16)
	names   []string // member ids in the order in which they were first seen
	share   shareCoordinator
	// Of streams groups: which topics were to be created last, and why the controller does not.
	creations []string
	refusal   string
}

func newWorld() *world {
	w := &world{Host: fakelog.NewHost(fakelog.Log{Topic: meta.OffsetsTopic, TopicID: meta.TopicID{1}, Leader: true}), cfg: config.DefaultBroker(), image: image("orders", "users")}
	w.start()
	return w
}

// image has the offsets topic with one partition, and the given topics, of 8 partitions or
// as many as "orders:3" says. A topic's id is made of its name with a trailing "'", so that
// "orders'" replaces "orders".
func image(names ...string) *meta.Image {
	im := &meta.Image{Features: []meta.Feature{{Name: groupVersion, Level: 1}, {Name: config.ShareVersion, Level: 1}, {Name: config.StreamsVersion, Level: 1}, {Name: config.MetadataVersion, Level: config.Metadata4_2}}, Topics: []*meta.Topic{{Name: meta.OffsetsTopic, ID: meta.TopicID{1}, Partitions: []*meta.Partition{{}}}}}
	for _, name := range names {
		name, count, _ := strings.Cut(name, ":")
		n, err := strconv.Atoi(count)
		if err != nil {
			n = 8
		}
		t := &meta.Topic{Name: strings.TrimRight(name, "'")}
		for range n {
			t.Partitions = append(t.Partitions, new(meta.Partition))
		}
		copy(t.ID[:], name)
		im.Topics = append(im.Topics, t)
	}
	im.Topics = append(im.Topics, &meta.Topic{Name: meta.ShareStateTopic, ID: meta.TopicID{2}, Partitions: []*meta.Partition{{Leader: 1}}})
	slices.SortFunc(im.Topics, func(a, b *meta.Topic) int { return strings.Compare(a.Name, b.Name) })
	return im
}

// start boots a coordinator.
func (w *world) start() {
	w.share.calls = nil
	w.boot(newManager(w.cfg, &w.Log, w, &w.share))
	w.m.Apply(w.Context(), meta.Empty(), w.image)
	w.Settle()
}

func (w *world) boot(m *Manager) {
	w.m = m
	w.Boot(m, func() bool { return w.share.answer(w) })
	m.SetMarkerAnswerer(w)
	m.SetTopicCreator(w)
}

func (w *world) apply(image *meta.Image) {
	old := w.image
	image.Offset = old.Offset + 1
	w.image = image
	w.m.Apply(w.Context(), old, image)
	w.Settle()
}

// failover moves the coordinator to a fresh one. With lag, the new leader's high
// watermark stays where it was until the next commit.
func (w *world) failover(truncate, lag bool) {
	w.Log.StepDown(truncate)
	w.m.Apply(w.Context(), w.image, w.image)
	w.Settle()
	w.Log.Elect(lag)
	w.start()
}

// send is one request of a client.
func (w *world) send(client string, req kmsg.Request) conn.RequestID {
	c, r := w.Context(), w.Request(client, req)
	switch req.(type) {
	case *kmsg.OffsetCommitRequest:
		w.m.OffsetCommit(c, r)
	case *kmsg.TxnOffsetCommitRequest:
		w.m.TxnOffsetCommit(c, r)
	case *kmsg.OffsetFetchRequest:
		w.m.OffsetFetch(c, r)
	case *kmsg.JoinGroupRequest:
		w.m.JoinGroup(c, r)
	case *kmsg.HeartbeatRequest:
		w.m.Heartbeat(c, r)
	case *kmsg.LeaveGroupRequest:
		w.m.LeaveGroup(c, r)
	case *kmsg.SyncGroupRequest:
		w.m.SyncGroup(c, r)
	case *kmsg.DescribeGroupsRequest:
		w.m.DescribeGroups(c, r)
	case *kmsg.ListGroupsRequest:
		w.m.ListGroups(c, r)
	case *kmsg.DeleteGroupsRequest:
		w.m.DeleteGroups(c, r)
	case *kmsg.OffsetDeleteRequest:
		w.m.OffsetDelete(c, r)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		w.m.ConsumerGroupHeartbeat(c, r)
	case *kmsg.ConsumerGroupDescribeRequest:
		w.m.ConsumerGroupDescribe(c, r)
	case *kmsg.StreamsGroupHeartbeatRequest:
		w.m.StreamsGroupHeartbeat(c, r)
	case *kmsg.StreamsGroupDescribeRequest:
		w.m.StreamsGroupDescribe(c, r)
	case *kmsg.ShareGroupHeartbeatRequest:
		w.m.ShareGroupHeartbeat(c, r)
	case *kmsg.ShareGroupDescribeRequest:
		w.m.ShareGroupDescribe(c, r)
	case *kmsg.DescribeShareGroupOffsetsRequest:
		w.m.DescribeShareGroupOffsets(c, r)
	case *kmsg.AlterShareGroupOffsetsRequest:
		w.m.AlterShareGroupOffsets(c, r)
	case *kmsg.DeleteShareGroupOffsetsRequest:
		w.m.DeleteShareGroupOffsets(c, r)
	}
	w.Settle()
	return r.ID
}

// end writes a marker for all that a producer has committed.
func (w *world) end(producerID int64, t record.ControlType) {
	m := record.Marker{ProducerID: producerID, Type: t, TimestampMs: int64(w.Context().Wall)}
	w.m.WriteMarker(w.Context(), 0, m, edge.Token{Owner: step.OwnerMarkers, B: uint64(producerID)})
	w.Settle()
}

// MarkerWritten implements MarkerAnswerer.
func (w *world) MarkerWritten(_ *step.Context, token edge.Token, code int16) {
	w.marked(int64(token.B), code)
}

// Detach implements conn.Responder: nobody has anything behind what waits.
func (w *world) Detach(*step.Context, conn.RequestID) {}

// Disconnect implements conn.Responder.
func (w *world) Disconnect(_ *step.Context, id conn.RequestID) {
	if w.refused == nil {
		panic(fmt.Sprintf("request %d disconnects", id))
	}
	delete(w.Requests, id)
	w.refused(id)
}

var uuidMember = regexp.MustCompile(`[a-z0-9]+-[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}`)

// short replaces the random member ids of a text by m1, m2 and so on.
func (w *world) short(text string) string {
	return uuidMember.ReplaceAllStringFunc(text, func(id string) string {
		i := slices.Index(w.names, id)
		if i < 0 {
			i = len(w.names)
			w.names = append(w.names, id)
		}
		return fmt.Sprintf("m%d", i+1)
	})
}

// long is the reverse of short for one id.
func (w *world) long(name string) string {
	var i int
	if n, _ := fmt.Sscanf(name, "m%d", &i); n == 1 && i <= len(w.names) {
		return w.names[i-1]
	}
	return name
}

// happenings is how many numbers of steps happen knows.
const happenings = 14

// happen has time pass, or something happen to the log or the coordinator, as it does to groups of every kind.
func (w *world) happen(t *rapid.T, op int) {
	switch {
	case op < 5:
		w.Advance(rapid.SampledFrom([]time.Duration{100 * time.Millisecond, time.Second, 5 * time.Second, 50 * time.Second}).Draw(t, "time"))
	case op == 5:
		w.Log.Hold = true
	case op < 9:
		w.Release()
	case op == 9:
		w.Log.Refuse = rapid.SampledFrom([]int16{0, 6, 10, 19}).Draw(t, "refuse")
	case op < 12:
		w.Log.Refuse = 0
	case op == 12:
		w.failover(rapid.Bool().Draw(t, "lose"), rapid.Bool().Draw(t, "lag"))
	case op == 13:
		w.Log.Doubt()
		w.Settle()
	}
}
