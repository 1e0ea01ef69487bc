package capacity

import (
	"fmt"
	"math"

	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// uploads is the arithmetic of the copiers. It finds the one broker or partition that falls behind, which the sum of a run would hide.
type uploads struct {
	// total and ofBusiest are the bytes a second that all leaders, and the busiest one, must upload.
	total, ofBusiest float64
	// room is the least ratio of a limit to its load. shortfall is a sentence on that limit, unless room is above 1.
	room      float64
	shortfall string
}

// uploadLimit is the most bytes a second that something uploads, and a phrase on why.
type uploadLimit struct {
	rate float64
	why  string
}

func uploadsOf(s *spec.Scenario) uploads {
	brokers := brokersOf(s)
	u, led := uploads{room: math.Inf(1)}, make([]float64, len(brokers))
	ofPartition := uploadLimit{float64(s.Cluster.ObjectStore.Bandwidth), "one segment at a time (cluster.object_store.bandwidth)"}
	for _, t := range withWholeReplicas(s).Topics {
		if !t.Settings.Uploads() {
			continue
		}
		written := s.WrittenTo(t.Name).Bytes
		u.total += written
		u.compare("each partition of "+t.Name, written/float64(t.Partitions), ofPartition)
		for b, share := range leaderShares(&t, len(brokers)) {
			led[b] += share * written
		}
	}
	for b, n := range brokers {
		u.ofBusiest = max(u.ofBusiest, led[b])
		u.compare(n.Name, led[b], uploadLimitOf(s, n))
	}
	return u
}

// leaderShares returns the share of a topic's partitions that each broker leads.
func leaderShares(t *spec.Topic, brokers int) []float64 {
	shares := make([]float64, brokers)
	for p := range int(t.Partitions) {
		leader := p % brokers
		if t.Replicas != nil {
			leader = int(t.Replicas[p][0]) - 1
		}
		shares[leader] += 1 / float64(t.Partitions)
	}
	return shares
}

func uploadLimitOf(s *spec.Scenario, broker spec.Node) uploadLimit {
	machine := s.Cluster.Machine(broker)
	settings := machine.Settings.TieringInEffect()
	copiers, copiersProperty := machine.Settings.Copiers()
	ofCopiers := float64(copiers) * float64(s.Cluster.ObjectStore.Bandwidth)
	if quota := float64(settings.CopyQuota.BytesPerSecond); quota < ofCopiers {
		return uploadLimit{quota, CopyQuota}
	}
	return uploadLimit{ofCopiers, copiersProperty}
}

func (u *uploads) compare(uploader string, load float64, limit uploadLimit) {
	if load == 0 || limit.rate/load >= u.room {
		return
	}
	u.room = limit.rate / load
	if u.room <= 1 {
		u.shortfall = fmt.Sprintf("The uploads fall behind, so the disks keep growing: %s must upload %s/s, and %s allows %s/s.",
			uploader, reports.BytesText(int64(load)), limit.why, reports.BytesText(int64(limit.rate)))
	}
}

func (u uploads) judge(r *Result) {
	r.uploads = u.ofBusiest
	if u.shortfall != "" {
		r.fail(UploadsBehind, u.shortfall)
	}
}
