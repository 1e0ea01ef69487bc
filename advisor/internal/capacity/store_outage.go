package capacity

import (
	"errors"
	"fmt"
	"math"
	"sort"
	"time"

	"github.com/windtunnel/windtunnel/advisor/internal/drill"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/reports"
)

// StoreOutageMin is the outage of the object store that the disks must outlast. It is simrun's choice: S3 in us-east-1 took no uploads
// for over four hours on 2017-02-28, and an expired login or a wrong policy waits for an operator.
const StoreOutageMin = 6 * time.Hour

// runStoreOutage projects how long the disks last without the store, and simulates the uploads that follow an outage of StoreOutageMin.
func (a *assessor) runStoreOutage(r *Result, budget float64) error {
	r.Title = "the object store is down at the peak"
	if a.stated.Cluster.Tiered {
		return fmt.Errorf("%w. To state that, add %s", ErrTiered, TieringFlags)
	}
	base := a.atPeak(1)
	uploads := uploadsOf(base)
	if uploads.total == 0 {
		return drill.NotApplicable("no producer writes to a tiered topic")
	}
	r.Outage, r.KeepsUp = a.projectOutage(), true
	uploads.judge(r)
	if err := judgeOutage(r); err != nil || r.Status == Failed {
		return err
	}
	w := a.backlogOfUploads(base, uploads.total)
	ends, err := a.runWork(r, w, budget)
	if err != nil {
		return err
	}
	if ends && r.Projected {
		ends = boundByDisks(r, base)
	}
	if !ends {
		r.fail(NeverEnds, fmt.Sprintf("The uploads never catch up: the brokers upload no more than the %s/s that producers write.",
			reports.BytesText(int64(w.inflow))))
	} else if r.Projected { // a quota lets a short burst through
		r.Seconds = max(r.Seconds, math.Round(w.bytes/w.inflow/(uploads.room-1)))
	}
	return nil
}

func judgeOutage(r *Result) error {
	d := r.Outage
	switch {
	case d == nil || d.FullInSeconds == nil || r.Status == Failed:
	case *d.FullInSeconds == 0:
		return errors.New("the disks fill even while the store works; cure the risk of disk-space first")
	case *d.FullInSeconds <= StoreOutageMin.Seconds():
		r.fail(OutageFills, fmt.Sprintf("The disk of %s is full once the object store has been down for %s (arithmetic), "+
			"and the broker then stops.", d.Node, DurationText(*d.FullInSeconds)))
	}
	return nil
}

// pendingAfter is what a tiered topic has not uploaded after an outage, when the brokers next delete segments.
func (st store) pendingAfter(outage time.Duration) float64 {
	return st.pendingUpload(st.rate) + st.active(st.rate) + st.writtenIn(outage.Seconds()+st.overdue)
}

// heldInOutage is what a broker holds after an outage. The broker goes on deleting the segments that were uploaded before the outage,
// so a topic grows only once the outage is longer than its local retention.
func (f *future) heldInOutage(broker int, outage time.Duration) (bytes float64, largest string) {
	most := 0.0
	for i, st := range f.stores {
		held := st.filled()
		if st.Settings.Uploads() {
			held = max(held, st.pendingAfter(outage))
		}
		held *= f.shares[i][broker]
		bytes += held
		if held > most {
			most, largest = held, st.Name
		}
	}
	return bytes, largest
}

// projectOutage returns the disks that an outage fills first, or nil if no capacity is known.
func (a *assessor) projectOutage() (first *Disk) {
	const never = int(foresight / time.Second)
	s := withWholeReplicas(a.stated)
	f, soonest := futureOf(s), math.MaxInt
	for i, st := range f.stores {
		f.stores[i].today = max(st.today, float64(a.Retained[st.Name]))
	}
	for b, n := range brokersOf(s) {
		capacity := capacityOf(s, n)
		seconds := sort.Search(never, func(seconds int) bool {
			held, _ := f.heldInOutage(b, time.Duration(seconds)*time.Second)
			return held >= capacity
		})
		if capacity == 0 || seconds >= soonest {
			continue
		}
		needed, topic := f.heldInOutage(b, StoreOutageMin)
		soonest, first = seconds, &Disk{Node: n.Name, Topic: topic, CapacityBytes: int64(capacity), NeededBytes: int64(needed)}
		if seconds < never {
			first.FullInSeconds = new(float64(seconds))
		}
	}
	return first
}

// backlogOfUploads is the work after an outage. A run cannot wait for that backlog, so each topic begins with the backlog as its history,
// and becomes tiered while the store is down.
func (a *assessor) backlogOfUploads(base *spec.Scenario, inflow float64) *work {
	const secondsInFlight, segmentsMin = 3, 2
	brokers := brokersOf(base)
	w := &work{inflow: inflow, from: groupsReady + loadReady}
	w.gainMax = float64(len(brokers)) * min(bandwidthOf(base, brokers[0]), uploadLimitOf(base, brokers[0]).rate)
	backlogs, open := make([]float64, len(base.Topics)), 0.0
	for i := range base.Topics {
		if st := storeOf(a.stated, &a.stated.Topics[i]); st.Settings.Uploads() {
			backlogs[i] = a.Headroom * st.writtenIn(StoreOutageMin.Seconds())
			w.bytes += backlogs[i]
			open += min(segmentOfEach(&base.Topics[i]), backlogs[i])
		}
	}
	w.bytesMin = segmentsMin * open
	w.left = func(x *run, second int) float64 {
		return max(0, float64(x.samples[second].PendingUploadBytes)*x.scale-secondsInFlight*inflow)
	}
	w.prepare = func(share, gain float64, seconds int) (setup, error) {
		s := drill.Steady(base)
		for i, bytes := range backlogs {
			if bytes > 0 {
				a.addHistory(s, i, share*bytes)
			}
		}
		events := append([]string{fmt.Sprintf("{ at: 0s, for: %ds, fault: object_store, effect: outage }", w.from)}, tierLater(s)...)
		shrinkCaches(s, share, (LoadOf(s).Stored+gain)/float64(len(brokers)))
		s, err := withTimeline(s, StoreOutage, w.from+seconds+2, events...)
		return setup{scenario: s, loadFrom: groupsReady}, err
	}
	return w
}

// tierLater switches the tiering of each topic with a history off, and returns the events that switch it on again.
func tierLater(s *spec.Scenario) (events []string) {
	for i := range s.Topics {
		if t := &s.Topics[i]; t.History.Size > 0 {
			configure(t, spec.KV{Name: config.RemoteStorageProperty, Value: "false"})
			const event = "{ at: 1s, operator: alter_config, topic: %q, config: { %s: true } }"
			events = append(events, fmt.Sprintf(event, t.Name, config.RemoteStorageProperty))
		}
	}
	return events
}

// OutageText has the figures of the drill StoreOutage, and says how each is known. It is empty if the drill has none.
func (r *Result) OutageText() string {
	if r.Seconds == 0 {
		return ""
	}
	text, known := "", "simulated"
	if d := r.Outage; d == nil {
		text = "simrun cannot say how long the object store can be down, because the disks' capacity is unknown. "
	} else if d.FullInSeconds != nil {
		text = fmt.Sprintf("The object store can be down for %s before a disk is full (arithmetic). ", DurationText(*d.FullInSeconds))
	}
	if r.Projected {
		known = "projected"
	}
	return text + fmt.Sprintf("After an outage of %s, the uploads catch up in %s (%s).",
		DurationText(StoreOutageMin.Seconds()), DurationText(r.Seconds), known)
}
