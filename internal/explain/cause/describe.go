package cause

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/explain/recorder"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
)

// description is a wait in words.
type description struct {
	kind     reports.CauseKind
	label    string           // for a list of parts
	sentence string           // the recorded facts
	setting  *reports.Setting // a hint for experiments
	with     []reports.Setting
}

func say(kind reports.CauseKind, label string, hint *reports.Setting, format string, args ...any) description {
	return description{kind: kind, label: label, setting: hint, sentence: fmt.Sprintf(format, args...) + "."}
}

// along adds the settings that must change together with the hint.
func (d description) along(with []reports.Setting) description {
	d.with = with
	return d
}

// as replaces the kind and the hints. A full disk stays the cause of whatever follows from it.
func (d description) as(kind reports.CauseKind, hint *reports.Setting) description {
	if d.kind == reports.CauseDiskFull {
		return d
	}
	return description{kind: kind, label: d.label, sentence: d.sentence, setting: hint}
}

// detours name the ways by which the root of a wait delays a client, from the root outwards.
var detours = []struct {
	via   recorder.Via
	label string
}{
	{recorder.ViaRestore, "restore of a follower"},
	{recorder.ViaFetcher, "blocked fetcher"},
	{recorder.ViaOffline, "no leader"},
	{recorder.ViaMinISR, "too few in-sync replicas"},
	{recorder.ViaBootstrap, "no broker reachable"},
	{recorder.ViaReplication, "replication"},
	{recorder.ViaCoordinator, "group coordinator"},
	{recorder.ViaTxnCoordinator, "transaction coordinator"},
	{recorder.ViaShareCoordinator, "share coordinator"},
	{recorder.ViaTransaction, "a delayed transaction"},
	{recorder.ViaBuffer, "full producer buffer"},
	{recorder.ViaChangelog, "changelog"},
}

// describe puts a part into words. The sentence is about its root, and the label has the detours too.
func (x *explainer) describe(p *recorder.Part) description {
	d := x.addProbeKills(p, describers[p.Reason](x, p))
	d.sentence += restoreText(p.Via)
	if p.Follower != recorder.NoHost {
		d.label = "slow follower: " + d.label
	}
	switch {
	case p.Via&recorder.ViaOffline != 0:
		d = x.describeRoll(p, x.describeOffline(p, d))
	case p.Via&recorder.ViaMinISR != 0:
		d = x.describeRoll(p, d.as(reports.CauseMinISR, x.spareReplica(p.Topic, p.From.Add(p.Length()/2))))
	}
	if p.Via&(recorder.ViaCoordinator|recorder.ViaTxnCoordinator|recorder.ViaShareCoordinator) != 0 {
		switch d.kind {
		case reports.CauseFencing, reports.CauseElection, reports.CauseISRShrink, reports.CauseMinISR, reports.CauseLogRecovery:
			d.kind = reports.CauseCoordinator
		}
	}
	if p.Via&recorder.ViaBuffer != 0 && x.producer(p.Client) != nil {
		d = d.as(reports.CauseProducerBuffer, x.bufferSetting(p.Client))
	}
	if p.Via&recorder.ViaChangelog != 0 {
		d.sentence += " A stateful application stops while it cannot write or read its changelog."
	}
	for _, detour := range detours {
		if p.Via&detour.via != 0 {
			d.label = detour.label + ": " + d.label
		}
	}
	return d
}

const waitFor = "wait_for"

// describeRoll replaces a description if a rolling restart had just stopped a broker while another replica was out of sync.
func (x *explainer) describeRoll(p *recorder.Part, d description) description {
	broker, stopped := recorder.NoHost, clock.Instant(0)
	for _, id := range x.Brokers {
		if e, found := x.Recording.Hosts[id].Last(min(p.To, p.From.Add(sampleLag)), recorder.ShuttingDown); found && e.At > stopped {
			broker, stopped = id, e.At
		}
	}
	for _, f := range x.Faults {
		if f.Event.WaitFor() != spec.WaitForReady || f.From > stopped || f.To < p.From {
			continue
		}
		if state := x.shortISR(p, broker, stopped-1); state != "" {
			d.sentence = fmt.Sprintf("The rolling restart stopped %s at %s, while %s.", x.name(broker), clockText(stopped), state)
			hint := choice(x.faultAddress(f).At(waitFor), f.Event.WaitFor(), spec.WaitForInSync)
			return d.as(d.kind, hint)
		}
	}
	return d
}

// shortISR is a clause on a partition that lacked a replica at an instant, and could not spare a broker too; "" if none did.
func (x *explainer) shortISR(p *recorder.Part, broker netsim.HostID, at clock.Instant) string {
	for t := range x.History.Topics {
		if x.History.Topics[t].Name != p.Topic && x.Plan.Topic(p.Topic) != nil { // internal topics are not recorded, and fare alike
			continue
		}
		for i := range x.History.Topics[t].Partitions {
			state, known := x.stateAt(history.At(t, i), at)
			switch inSync := len(state.ISR); {
			case !known || inSync >= int(state.Replicas) || !slices.Contains(state.ISR, x.Hosts[broker].NodeID):
			case inSync == 1:
				return "it was the only in-sync replica of " + x.History.Name(history.At(t, i))
			case inSync <= int(state.MinISR):
				return "another replica of " + x.History.Name(history.At(t, i)) + " was not in sync yet"
			}
		}
	}
	return ""
}

func (x *explainer) describeOffline(p *recorder.Part, d description) description {
	factor, replicas := x.replicationFactor(p.Topic)
	topic := x.topicAt(p.Topic, p.From.Add(p.Length()/2))
	brokers := x.settingsOf(recorder.NoHost)
	hint := d.setting
	switch {
	case d.kind == reports.CauseLogRecovery || d.kind == reports.CauseQuorum || d.kind == reports.CauseFencing || p.Reason == recorder.DNS:
		return d
	case replicas == 1:
		hint = factor
		d.sentence += " Each partition of " + p.Topic + " has a single replica."
	case p.Via&recorder.ViaLiveReplica == 0 || topic == nil:
	case topic.Settings.UncleanLeaderElection && !brokers.ElectsUncleanLeaders():
		hint = x.releaseSetting("3.9")
	case topic.Settings.UncleanLeaderElection:
		interval := brokers.UncleanElectionIntervalMillis
		hint = x.brokerSetting(recorder.NoHost, "unclean.leader.election.interval.ms", interval, min(interval, 1000))
	case brokers.FollowsKafkaBefore("4.1") && topic.Settings.MinInsyncReplicas > 1:
		hint = x.releaseSetting("4.1") // which has eligible leader replicas (KIP-966)
	}
	if p.Via&recorder.ViaLiveReplica != 0 {
		d.sentence += " The replicas that were still running were not in sync."
	}
	return d.as(reports.CauseElection, hint)
}

// releaseSetting is cluster.release with a newer one to try; nil if the scenario does not set it, or uses ZooKeeper.
func (x *explainer) releaseSetting(try string) *reports.Setting {
	if c := &x.Plan.Layout; c.Release != "" && !c.UsesZooKeeper() {
		return choice(theCluster.At("release"), c.Release, try)
	}
	return nil
}

// describers has the words for each reason.
var describers = [recorder.ReasonCount]func(*explainer, *recorder.Part) description{
	recorder.Unknown: func(_ *explainer, p *recorder.Part) description {
		return say(reports.CauseUnknown, "no cause found", nil, "No cause was found for %s of the wait", quantity.LengthText(p.Time))
	},
	recorder.DiskFull:              func(x *explainer, p *recorder.Part) description { return x.describeFullDisk(p.Node) },
	recorder.DiskOffline:           (*explainer).describeOfflineDisk,
	recorder.NodeDown:              (*explainer).describeDown,
	recorder.NodeStarting:          (*explainer).describeStarting,
	recorder.NodeRegistering:       (*explainer).describeRegistering,
	recorder.NodeRecovering:        (*explainer).describeRecovering,
	recorder.NodeUnfencing:         (*explainer).describeUnfencing,
	recorder.ReplicationThrottle:   (*explainer).describeReplicationThrottle,
	recorder.CatchingUp:            (*explainer).describeCatchingUp,
	recorder.LeaderUnfenced:        (*explainer).describeLeaderUnfenced,
	recorder.FollowerUnfenced:      (*explainer).describeFollower,
	recorder.FollowerCut:           (*explainer).describeFollower,
	recorder.ReadReplicaUnfenced:   (*explainer).describeReadReplica,
	recorder.Rejected:              (*explainer).describeRejected,
	recorder.NoQuorum:              (*explainer).describeNoQuorum,
	recorder.ControllerElection:    (*explainer).describeControllerElection,
	recorder.LeaderChanging:        (*explainer).describeLeaderChanging,
	recorder.ReplicaBackoff:        (*explainer).describeReplicaBackoff,
	recorder.ReplicaFetchWait:      (*explainer).describeReplicaFetchWait,
	recorder.DiskSlow:              (*explainer).describeSlowDisk,
	recorder.DiskWrite:             (*explainer).describeDiskLatency,
	recorder.DiskSync:              (*explainer).describeDiskLatency,
	recorder.DiskBandwidth:         (*explainer).describeBusyDisk,
	recorder.DiskOperations:        (*explainer).describeBusyDisk,
	recorder.DiskDirty:             (*explainer).describeBusyDisk,
	recorder.DiskCold:              (*explainer).describeBusyDisk,
	recorder.ProcessorBusy:         (*explainer).describeProcessor,
	recorder.Collecting:            (*explainer).describeCollection,
	recorder.BrokerWork:            (*explainer).describeBrokerWork,
	recorder.NetworkThreadBusy:     (*explainer).describeNetworkThread,
	recorder.FetcherBusy:           (*explainer).describeFetcherThread,
	recorder.AppendsQueue:          (*explainer).describeAppendsQueue,
	recorder.ClientWork:            (*explainer).describeClientThread,
	recorder.ClientBusy:            (*explainer).describeClientThread,
	recorder.InterfaceIn:           (*explainer).describeInterface,
	recorder.InterfaceOut:          (*explainer).describeInterface,
	recorder.LinkFull:              (*explainer).describeLink,
	recorder.FlowLimit:             (*explainer).describeFlowLimit,
	recorder.SocketBuffer:          (*explainer).describeSocketBuffer,
	recorder.PacketLoss:            (*explainer).describePacketLoss,
	recorder.Retransmission:        (*explainer).describeStuckConnection,
	recorder.DeadConnection:        (*explainer).describeStuckConnection,
	recorder.Cut:                   (*explainer).describeCut,
	recorder.Held:                  (*explainer).describeCut,
	recorder.Latency:               (*explainer).describeLatency,
	recorder.DNS:                   (*explainer).describeDNS,
	recorder.RequestTimeout:        (*explainer).describeRequestTimeout,
	recorder.ConnectTimeout:        (*explainer).describeConnectTimeout,
	recorder.Unreachable:           (*explainer).describeUnreachable,
	recorder.RetryBackoff:          (*explainer).describeBackoff,
	recorder.ReconnectBackoff:      (*explainer).describeBackoff,
	recorder.KnownBrokersDown:      (*explainer).describeKnownBrokersDown,
	recorder.MetadataRefresh:       (*explainer).describeMetadataRefresh,
	recorder.Linger:                (*explainer).describeLinger,
	recorder.FetchWait:             (*explainer).describeFetchWait,
	recorder.Throttled:             (*explainer).describeThrottled,
	recorder.ClientDown:            (*explainer).describeDown,
	recorder.GroupStopped:          (*explainer).describeGroupStopped,
	recorder.Processing:            (*explainer).describeProcessing,
	recorder.Restoring:             (*explainer).describeRestoring,
	recorder.Hung:                  (*explainer).describeHung,
	recorder.PollLate:              (*explainer).describePollLate,
	recorder.MemberLost:            (*explainer).describeMemberLost,
	recorder.MemberBusy:            (*explainer).describeMemberBusy,
	recorder.Rebalancing:           (*explainer).describeRebalancing,
	recorder.Unassigned:            (*explainer).describeUnassigned,
	recorder.UnknownPartition:      (*explainer).describeUnknownPartition,
	recorder.GroupForming:          (*explainer).describeGroupForming,
	recorder.CoordinatorLoading:    (*explainer).describeCoordinatorLoading,
	recorder.Verifying:             (*explainer).describeVerification,
	recorder.VerificationBackoff:   (*explainer).describeVerificationBackoff,
	recorder.VerificationLost:      (*explainer).describeLostVerification,
	recorder.NoOffsetsTopic:        (*explainer).describeNoOffsetsTopic,
	recorder.TransactionOpen:       (*explainer).describeOpenTransaction,
	recorder.TransactionAbandoned:  (*explainer).describeAbandonedTransaction,
	recorder.TransactionCompleting: (*explainer).describeCompletingTransaction,
}

// name is a host's name in the scenario; "" for none.
func (x *explainer) name(id netsim.HostID) string {
	if id == recorder.NoHost {
		return ""
	}
	return x.Hosts[id].Name
}

func (x *explainer) nameOr(id netsim.HostID, otherwise string) string {
	return cmp.Or(x.name(id), otherwise)
}

func (x *explainer) brokerName(id int32) string {
	if host, known := x.Broker(id); known {
		return x.name(host)
	}
	return fmt.Sprintf("broker %d", id)
}

func clockText(t clock.Instant) string { return quantity.MomentText(max(0, history.Seconds(t))) }

// spanText says when something happened: "between 10 s and 12 s", or "at 10 s".
func spanText(s history.Span) string {
	if from, to := clockText(s.From), clockText(s.To); from != to {
		return "between " + from + " and " + to
	}
	return "at " + clockText(s.From)
}

// failures are the events after which a process does not work.
var failures = []recorder.EventKind{recorder.Killed, recorder.PowerLoss, recorder.Halted, recorder.Stopped, recorder.ShuttingDown, recorder.Paused}

// sampleLag is how much later than the first and the last sample of a part the events behind it may lie.
const sampleLag = 1500 * time.Millisecond

// eventText completes a sentence whose subject is the host: "was killed at 0m20s".
func (x *explainer) eventText(id netsim.HostID, e recorder.Event) string {
	at := " at " + clockText(e.At)
	switch full := x.Recording.Hosts[id].FullDisk; {
	case e.Kind == recorder.Killed && x.consumer(id) != nil && x.faultOn(id, e.At, e.At, func(*plan.Event) bool { return true }) == nil:
		return "was replaced without leaving its group" + at // at the end of a pause
	case e.Kind == recorder.Killed:
		return "was killed" + at
	case e.Kind == recorder.PowerLoss:
		return "lost power" + at
	case e.Kind == recorder.Paused:
		return "was paused" + at
	case e.Kind != recorder.Halted:
		return "was shut down" + at
	case full != nil && full.At <= e.At:
		return "halted with a full disk" + at
	case x.Hosts[id].Role == simcluster.RoleConsumer:
		return "crashed" + at + " (" + e.Text + ")"
	}
	return "halted" + at + " (" + e.Text + ")"
}

// failureOf returns the event that stopped a host before a part.
func (x *explainer) failureOf(id netsim.HostID, p *recorder.Part) (recorder.Event, bool) {
	return x.Recording.Hosts[id].Last(min(p.To, p.From.Add(sampleLag)), failures...)
}

// failureText says what had happened to the node of a part, which may be a fault of the network.
func (x *explainer) failureText(p *recorder.Part, cutFrom string) string {
	if f := x.fault(p.Fault); f != nil && spec.As[spec.HoldRPC](f.Event.Action).API != "" {
		return fmt.Sprintf("had its %s requests delayed by the network, starting at %s",
			spec.As[spec.HoldRPC](f.Event.Action).API, clockText(f.From))
	} else if f != nil {
		return fmt.Sprintf("was cut off from %s at %s", cutFrom, clockText(f.From))
	}
	if e, found := x.failureOf(p.Node, p); found {
		return x.eventText(p.Node, e)
	}
	return "had failed"
}

// usersText names who used most of the resource of a wait, as a sentence with a space before it; "" if that is unknown.
func (x *explainer) usersText(w recorder.Wait) string {
	resource, _ := recorder.ResourceOf(w)
	shares := x.Recording.Users[resource]
	if shares == nil || len(shares.Amounts) == 0 {
		return ""
	}
	amounts, total, replicated := map[string]int64{}, int64(0), int64(0)
	for user, amount := range shares.Amounts {
		amounts[x.userName(user, w)] += amount
		total += amount
		if user.Topic == "" && !user.IsStore && x.Hosts[user.From].Role.IsNode() && x.Hosts[user.To].Role.IsNode() {
			replicated += amount
		}
	}
	names := slices.SortedFunc(maps.Keys(amounts), func(a, b string) int { return cmp.Or(cmp.Compare(amounts[b], amounts[a]), cmp.Compare(a, b)) })
	var list []string
	for _, name := range names[:min(len(names), 2)] {
		if share := float64(amounts[name]) / float64(total); share >= 0.1 || len(list) == 0 {
			list = append(list, fmt.Sprintf("%s (%.0f%%)", name, 100*share))
		}
	}
	text := " The load came from " + strings.Join(list, " and ") + "."
	if resource.Kind == recorder.LinkFull && 2*replicated > total {
		text += x.largestProducerText()
	}
	return text
}

// largestProducerText names whose records most of the replication carried; "" if all came from one producer.
func (x *explainer) largestProducerText() string {
	producers, total := x.History.ProducersNamed(""), int64(0)
	for _, p := range producers {
		total += p.Bytes.Total()
	}
	if len(producers) < 2 || total == 0 {
		return ""
	}
	largest := slices.MaxFunc(producers, func(a, b *history.Clients) int { return cmp.Compare(a.Bytes.Total(), b.Bytes.Total()) })
	return fmt.Sprintf(" Producer %s wrote %.0f%% of all bytes in the run.", largest.Name, 100*float64(largest.Bytes.Total())/float64(total))
}

func (x *explainer) userName(u recorder.User, w recorder.Wait) string {
	if u.IsStore {
		return "tiered storage"
	}
	if u.Topic != "" {
		return "writes to " + u.Topic
	}
	for _, id := range []netsim.HostID{u.From, u.To} {
		if p := x.producer(id); p != nil {
			return "producer " + p.Name
		} else if c := x.consumer(id); c != nil {
			return "consumer " + c.Name
		}
	}
	switch {
	case x.Hosts[u.From].Role.IsTool() || x.Hosts[u.To].Role.IsTool():
		return "the simulator's own clients"
	case x.Hosts[u.From].Role == simcluster.RoleController || x.Hosts[u.To].Role == simcluster.RoleController:
		return "metadata"
	case w.Reason == recorder.ProcessorBusy:
		return "replication"
	}
	return "replication to " + x.name(u.To)
}
