package console

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// effect is the condition of a partition after a failure, the worst last.
type effect uint8

const (
	writable effect = iota
	// minimumUnknown has lost a replica, and its min.insync.replicas could not be read.
	minimumUnknown
	belowMinimum
	// uncleanLeader has no in-sync replica left, and may elect one that lacks records.
	uncleanLeader
	offline
)

// impact counts the partitions by their condition after a failure, including those that are in it already.
type impact struct {
	Offline, Unclean, BelowMinimum, Unknown int
	// Elections counts the partitions that get a new leader from their in-sync replicas.
	Elections int
	// QuorumLost is set if no majority of controllers is left. No leader is elected then.
	QuorumLost bool
}

// Safe reports whether every partition is known to stay writable.
func (i impact) Safe() bool {
	return i.Offline+i.Unclean+i.BelowMinimum+i.Unknown == 0 && !i.QuorumLost
}

// placement is a partition with the properties that decide whether it survives.
type placement struct {
	kadm.PartitionDetail
	minimum               int
	minimumKnown, unclean bool
}

// outageModel predicts the effect of failures from the current in-sync replicas.
type outageModel struct {
	state      *state
	partitions []placement
}

func newOutageModel(s *state) outageModel {
	m := outageModel{state: s, partitions: make([]placement, 0, s.Partitions.All)}
	for _, topic := range s.topics {
		unclean := s.configs[topic.Name][ops.UncleanElection].Value == "true"
		for _, p := range s.snapshot.Metadata.Topics[topic.Name].Partitions.Sorted() {
			minimum, known := s.minInSync(p)
			m.partitions = append(m.partitions, placement{p, minimum, known, unclean})
		}
	}
	return m
}

// predict applies the failure of some brokers, and calls visit for each partition that is not writable afterwards.
func (m outageModel) predict(failed []int32, visit func(placement, effect)) impact {
	result := impact{QuorumLost: m.losesQuorum(failed)}
	for _, p := range m.partitions {
		e := m.effectOn(p, failed, result.QuorumLost)
		switch e {
		case offline:
			result.Offline++
		case uncleanLeader:
			result.Unclean++
		case belowMinimum:
			result.BelowMinimum++
		case minimumUnknown:
			result.Unknown++
		}
		if e < uncleanLeader && slices.Contains(failed, p.Leader) {
			result.Elections++
		}
		if e != writable && visit != nil {
			visit(p, e)
		}
	}
	return result
}

func (m outageModel) effectOn(p placement, failed []int32, quorumLost bool) effect {
	inSync := 0
	for _, id := range p.ISR {
		if !slices.Contains(failed, id) {
			inSync++
		}
	}
	survives := func(id int32) bool {
		live := func(b kadm.BrokerDetail) bool { return b.NodeID == id }
		return !slices.Contains(failed, id) && slices.ContainsFunc(m.state.snapshot.Metadata.Brokers, live)
	}
	switch {
	case p.Leader < 0 || quorumLost && slices.Contains(failed, p.Leader):
		return offline
	case inSync == 0 && p.unclean && slices.ContainsFunc(p.Replicas, survives):
		return uncleanLeader
	case inSync == 0:
		return offline
	case inSync < p.minimum:
		return belowMinimum
	case quorumLost && inSync < len(p.ISR):
		// Only the controller can shrink the ISR, so acks=all waits for the failed replica.
		return belowMinimum
	case !p.minimumKnown && inSync < len(p.Replicas):
		return minimumUnknown
	}
	return writable
}

// losesQuorum counts the controllers that run on the failed brokers.
func (m outageModel) losesQuorum(failed []int32) bool {
	s := m.state
	left := len(s.voters)
	if s.Controllers != nil {
		left = int(s.Controllers.Count)
	}
	for _, b := range s.snapshot.Metadata.Brokers {
		if slices.Contains(failed, b.NodeID) && slices.Contains(s.voters, b.NodeID) {
			left--
		}
	}
	return s.Controller < 0 || len(s.voters) > 0 && left <= len(s.voters)/2
}

type whatIfView struct {
	frame
	// Outages has a row for each zone, followed by its brokers.
	Outages []outageRow
	// Chosen names the failure in the URL; the fields below it describe that failure.
	Chosen string
	Impact impact
	Rows   []impactRow
	Pager  pager
	// ControllersElsewhere is set if some controllers are not brokers, so that their zones are unknown.
	ControllersElsewhere bool
	ScenarioURL          string
	// NoScenario says why the chosen failure cannot be downloaded. It is empty if it can.
	NoScenario string
}

type outageRow struct {
	// Parameter is zone or broker, and Value its name or id.
	Parameter, Value string
	Chosen           bool
	Impact           impact
}

type impactRow struct {
	Topic     string
	Partition int32
	Replicas  []replica
	Minimum   int
	effect    effect
}

// Effect says what the failure does to the partition.
func (r impactRow) Effect() string {
	return [...]string{
		minimumUnknown: "min.insync.replicas unknown", belowMinimum: "rejects acks=all writes",
		uncleanLeader: "unclean election: loses records", offline: "offline",
	}[r.effect]
}

// Severe reports whether the partition loses its leader or records.
func (r impactRow) Severe() bool { return r.effect >= uncleanLeader }

func (c *Console) whatIfPage(r *http.Request, s *state) (view, error) {
	query := r.URL.Query()
	outage, failed, err := s.outageOf(query)
	if err != nil {
		return nil, err
	}
	model := newOutageModel(s)
	v := &whatIfView{
		frame: frame{Template: "whatif", Title: "What if", Section: "what-if"}, Chosen: outageName(outage),
		ControllersElsewhere: len(s.voters) == 0 || slices.ContainsFunc(s.voters, func(id int32) bool { return s.brokers[id].Host == "" }),
		ScenarioURL:          "/scenario.yaml?" + url.Values{"zone": query["zone"], "broker": query["broker"]}.Encode(),
	}
	if err := s.checkRunning(outage); err != nil {
		v.NoScenario = err.Error()
	}
	for _, z := range s.Zones {
		if z.Name != "" {
			v.Outages = append(v.Outages, outageRow{"zone", z.Name, slices.Contains(outage.Zones, z.Name), model.predict(z.brokerIDs(), nil)})
		}
		for _, id := range z.brokerIDs() {
			v.Outages = append(v.Outages, outageRow{"broker", strconv.Itoa(int(id)), slices.Contains(outage.Brokers, id), model.predict([]int32{id}, nil)})
		}
	}
	var rows []impactRow
	v.Impact = model.predict(failed, func(p placement, e effect) {
		row := impactRow{Topic: p.Topic, Partition: p.Partition, Replicas: s.replicas(p.PartitionDetail), Minimum: p.minimum, effect: e}
		for i := range row.Replicas {
			row.Replicas[i].Failed = slices.Contains(failed, row.Replicas[i].Broker)
		}
		rows = append(rows, row)
	})
	slices.SortStableFunc(rows, func(a, b impactRow) int { return cmp.Compare(b.effect, a.effect) })
	v.Rows, v.Pager = paginate(r, rows)
	return v, nil
}

func (z zone) brokerIDs() []int32 {
	ids := make([]int32, len(z.Brokers))
	for i, b := range z.Brokers {
		ids[i] = b.ID
	}
	return ids
}

// outageOf reads the parameters zone and broker, and returns with them all the brokers that fail.
func (s *state) outageOf(query url.Values) (outage importer.Outage, failed []int32, err error) {
	for _, name := range query["zone"] {
		i := slices.IndexFunc(s.Zones, func(z zone) bool { return z.Name == name && name != "" })
		if i < 0 {
			return outage, nil, problem.Missing("the cluster has no zone %q", name)
		}
		outage.Zones, failed = append(outage.Zones, name), append(failed, s.Zones[i].brokerIDs()...)
	}
	for _, text := range query["broker"] {
		id, err := strconv.ParseInt(text, 10, 32)
		if err != nil || !slices.ContainsFunc(s.Zones, func(z zone) bool { return slices.Contains(z.brokerIDs(), int32(id)) }) {
			return outage, nil, problem.Missing("the cluster has no broker %q", text)
		}
		if !slices.Contains(failed, int32(id)) {
			outage.Brokers, failed = append(outage.Brokers, int32(id)), append(failed, int32(id))
		}
	}
	return outage, failed, nil
}

// checkRunning refuses the failure of a zone or broker that is down already. A scenario has only the running brokers,
// so it would fail something else.
func (s *state) checkRunning(outage importer.Outage) error {
	const cure = "A scenario has only the running brokers, so it cannot fail %s, which is down. Untick it, or wait until it is back."
	for _, z := range s.Zones {
		isZoneRunning := false
		for _, b := range z.Brokers {
			isRunning := b.Up && !b.Unreachable
			if !isRunning && slices.Contains(outage.Brokers, b.ID) {
				return problem.Refused(cure, brokerName(b.ID))
			}
			isZoneRunning = isZoneRunning || isRunning
		}
		if !isZoneRunning && slices.Contains(outage.Zones, z.Name) {
			return problem.Refused(cure, "zone "+z.Name)
		}
	}
	return nil
}

func outageName(outage importer.Outage) string {
	var names []string
	for _, zone := range outage.Zones {
		names = append(names, "zone "+zone)
	}
	for _, id := range outage.Brokers {
		names = append(names, brokerName(id))
	}
	return strings.Join(names, " and ")
}

// serveScenario downloads what simrun import prints, with the chosen failure as its timeline.
// The rates come from two of the monitor's snapshots, so nothing has to be sampled.
func (c *Console) serveScenario(w http.ResponseWriter, r *http.Request) {
	s := c.monitor.latest.Load()
	if st := c.monitor.status(s); st.Stale {
		http.Error(w, st.Headline+" "+st.Detail, http.StatusServiceUnavailable)
		return
	}
	outage, _, err := s.outageOf(r.URL.Query())
	if err == nil {
		err = s.checkRunning(outage)
	}
	var text []byte
	if err == nil {
		text, err = c.scenarios.get(cacheKey{s.number, fmt.Sprintf("%q %d", outage.Zones, outage.Brokers)}, func() ([]byte, error) {
			ctx, cancel := context.WithTimeout(c.ctx, c.client.Timeout())
			defer cancel()
			cluster, _ := importer.Read(nil, importer.Options{}) // it reads no file
			cluster.Measure(ctx, c.client.Client, s.baseline, s.measured)
			text, _, err := cluster.Scenario(outage)
			return text, err
		})
	}
	if err != nil {
		http.Error(w, err.Error(), statusCode(err))
		return
	}
	w.Header().Set("Content-Type", "application/yaml")
	w.Header().Set("Content-Disposition", `attachment; filename="my-cluster.yaml"`)
	_, _ = w.Write(text) // the download may have been cancelled
}
