package state

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/internal/conn"
	"github.com/windtunnel/windtunnel/broker/internal/fakelog"
	"github.com/windtunnel/windtunnel/broker/meta"
)

// world is one coordinator after the other on the same log, and those who ask it.
type world struct {
	fakelog.Host
	cfg   config.Broker
	m     *Manager
	image *meta.Image
}

func newWorld() *world {
	w := &world{cfg: config.DefaultBroker(), image: image(1, 2),
		Host: fakelog.NewHost(fakelog.Log{Topic: meta.ShareStateTopic, TopicID: meta.TopicID{255}, Leader: true, LeaderEpoch: 1})}
	w.cfg.ShareCoordinator.UpdatesPerSnapshot = 3
	w.start()
	return w
}

// image has topics with these first bytes in their ids, of two partitions each.
func image(topics ...byte) *meta.Image {
	im := &meta.Image{Topics: []*meta.Topic{{Name: meta.ShareStateTopic, ID: meta.TopicID{255}, Partitions: []*meta.Partition{{Leader: 1}}}}}
	for _, id := range topics {
		im.Topics = append(im.Topics, &meta.Topic{Name: fmt.Sprintf("t%d", id), ID: meta.TopicID{id}, Partitions: []*meta.Partition{{}, {}}})
	}
	return im
}

// start boots a coordinator.
func (w *world) start() {
	w.m = newManager(w.cfg, &w.Log, w)
	w.Boot(w.m, nil)
	w.apply(w.image)
}

func (w *world) apply(image *meta.Image) {
	w.image = image
	w.m.Apply(w.Context(), image)
	w.Settle()
}

// failover moves the coordinator to a fresh one.
func (w *world) failover(lose bool) {
	w.Log.StepDown(lose)
	w.apply(w.image)
	w.Log.Elect(false)
	w.start()
}

// send is one request.
func (w *world) send(req kmsg.Request) conn.RequestID {
	c, r := w.Context(), w.Request("", req)
	switch req.(type) {
	case *kmsg.InitializeShareGroupStateRequest:
		w.m.InitializeShareGroupState(c, r)
	case *kmsg.ReadShareGroupStateRequest:
		w.m.ReadShareGroupState(c, r)
	case *kmsg.WriteShareGroupStateRequest:
		w.m.WriteShareGroupState(c, r)
	case *kmsg.DeleteShareGroupStateRequest:
		w.m.DeleteShareGroupState(c, r)
	case *kmsg.ReadShareGroupStateSummaryRequest:
		w.m.ReadShareGroupStateSummary(c, r)
	}
	w.Settle()
	return r.ID
}
