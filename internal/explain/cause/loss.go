package cause

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/clock"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/check/history"
	"github.com/windtunnel/windtunnel/internal/explain/recorder"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simcluster"
	"github.com/windtunnel/windtunnel/internal/run/simulated/simfault"
	"github.com/windtunnel/windtunnel/internal/scenario/clientconfig"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
	"github.com/windtunnel/windtunnel/internal/text/plural"
	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
	"github.com/windtunnel/windtunnel/sim/invariant"
)

// explainedLoss is what one election lost, with its cause.
type explainedLoss struct {
	simcluster.Loss
	cause reports.Cause
}

// explainLosses explains acknowledged records that are gone, the largest loss first.
func (x *explainer) explainLosses() {
	lost := x.result.Records.Lost
	if lost == 0 {
		return
	}
	if c, records := x.lostSegmentsCause(); records > 0 {
		x.losses, lost = append(x.losses, explainedLoss{cause: c}), lost-records
		x.add(c, reports.Symptom{Kind: reports.SymptomLoss, Name: c.Partition})
	}
	losses := x.Losses()
	slices.SortStableFunc(losses, func(a, b simcluster.Loss) int { return cmp.Compare(b.Records, a.Records) })
	for _, l := range losses {
		name, d := x.History.Name(l.Partition), x.describeLoss(&l)
		c := reports.Cause{
			Kind: d.kind, Node: x.brokerName(l.Election.Leader), Partition: name, Setting: d.setting, With: d.with, Count: 1,
			FromSeconds: history.Seconds(l.Acked.From), ToSeconds: history.Seconds(max(l.Election.At, l.Acked.To)),
			Effect: fmt.Sprintf("%s lost %s that had been acknowledged %s.", name, plural.Of(l.Records, "record"), spanText(l.Acked)),
			Text:   d.sentence,
		}
		x.losses, lost = append(x.losses, explainedLoss{l, c}), lost-l.Records
		x.add(c, reports.Symptom{Kind: reports.SymptomLoss, Name: name})
	}
	if lost > 0 {
		c, gone := x.goneCause(lost)
		if !gone {
			c = x.unpredictedLoss(lost)
		}
		x.losses = append(x.losses, explainedLoss{cause: c})
		x.add(c, reports.Symptom{Kind: reports.SymptomLoss, Name: "records"})
	}
}

// lossCauses returns the cause of the largest loss of each kind.
func (x *explainer) lossCauses() (list []reports.Cause) {
	for i := range x.losses {
		if c := x.losses[i].cause; !slices.ContainsFunc(list, func(other reports.Cause) bool { return other.Kind == c.Kind }) {
			c.Count = 0
			list = append(list, c)
		}
	}
	return list
}

// unpredictedLoss explains lost records that no election accounts for.
func (x *explainer) unpredictedLoss(records int64) reports.Cause {
	c, isDamage := x.damageCause(history.Seconds(x.History.Now()))
	if !isDamage {
		c = x.unknown()
	}
	c.Count = 1
	c.Effect = "The cluster lost " + plural.Of(records, "record") + "."
	for _, id := range x.Producers {
		if x.producer(id).Settings.Acks == clientconfig.AcksNone {
			c.Kind, c.Client, c.Setting = reports.CauseUnreplicated, x.name(id), x.acksSetting(id)
			c.Text = "Producer " + x.producer(id).Name + " counted the records as sent without waiting for a response from a broker."
			break
		}
	}
	return c
}

// milestone returns the newest crash or election of a partition within a time that satisfies is.
func (x *explainer) milestone(at lin.Partition, within history.Span, is func(*recorder.Milestone) bool) *recorder.Milestone {
	milestones := x.Recording.Partition(at).Milestones
	for i := len(milestones) - 1; i >= 0; i-- {
		if m := &milestones[i]; m.At >= within.From && m.At <= within.To && is(m) {
			return m
		}
	}
	return nil
}

// describeLoss says why the leader that an election made did not have the records: it had them and lost them, it was
// elected although it was not in sync, or they had been acknowledged before it had them.
func (x *explainer) describeLoss(l *simcluster.Loss) description {
	e, topic := &l.Election, x.topicAt(x.History.Topics[l.Partition.Topic].Name, l.Election.At)
	leader, _ := x.Broker(e.Leader)
	name, since := x.name(leader), history.Span{From: l.Acked.From, To: e.At}
	crash := x.milestone(l.Partition, since, func(m *recorder.Milestone) bool {
		return m.Crash && m.Broker == e.Leader && m.LogEnd > max(e.LogEnd, l.FirstOffset)
	})
	election := x.milestone(l.Partition, history.Span{To: e.At}, func(m *recorder.Milestone) bool { return !m.Crash && m.Broker == e.Leader && m.Epoch <= e.Epoch })
	writers := lists.Filter(x.Producers, func(id netsim.HostID) bool { return x.Recording.Writes(id, topic.Name) })
	weakAcks, otherAcks := forEach(writers, x.acksSetting)
	switch {
	case crash != nil:
		return x.describeLostTail(l, topic, leader, crash)
	case election != nil && election.Unclean && x.isOperatorsElection(topic.Name, election.At):
		return say(reports.CauseUncleanElection, "", nil,
			"No in-sync replica was available, and at %s the operator's unclean election made %s the leader, which did not have the records",
			clockText(election.At), name)
	case election != nil && election.Unclean:
		return say(reports.CauseUncleanElection, "", uncleanSetting(topic),
			"No in-sync replica was available, and at %s the controller elected %s, which was not in sync and did not have the records",
			clockText(election.At), name)
	case weakAcks != nil:
		return say(reports.CauseUnreplicated, "", weakAcks,
			"%s acknowledged the records before its followers had copied them, and %s became the leader at %s without the records%s",
			x.brokerName(l.AckedBy), name, clockText(e.At), x.whyLeaderChanged(l)).along(otherAcks)
	case election != nil && l.AckedBy != e.Leader && len(x.Plan.KnownBugs) > 0:
		return say(reports.CauseBrokerBug, "", x.knownBugs(),
			"%s acknowledged the records with acks=all%s, although %s did not have them. The controller still counted %s as in sync, "+
				"and elected it at %s",
			x.brokerName(l.AckedBy), x.ownISR(l, since), name, name, clockText(election.At))
	}
	return say(reports.CauseUnknown, "", nil,
		"%s became the leader at %s without the records. No cause was found for their loss", name, clockText(e.At))
}

// isOperatorsElection reports whether an unclean_election of a topic was in progress at an instant.
func (x *explainer) isOperatorsElection(topic string, at clock.Instant) bool {
	for _, f := range x.Faults {
		if keys, elects := f.Event.Action.(*spec.UncleanElection); elects && keys.Covers(topic) && f.From <= at && at <= f.To {
			return true
		}
	}
	return false
}

// uncleanSetting is nil unless a topic permits unclean elections.
func uncleanSetting(t *topic) *reports.Setting {
	if !t.Settings.UncleanLeaderElection {
		return nil
	}
	return choice(t.address("unclean.leader.election.enable"), "true", "false")
}

// whyLeaderChanged is a further sentence, without its full stop, on why the broker that acknowledged lost records stopped leading.
// It is "" if the recording does not tell.
func (x *explainer) whyLeaderChanged(l *simcluster.Loss) string {
	old, known := x.Broker(l.AckedBy)
	if !known {
		return ""
	}
	host := &x.Recording.Hosts[old]
	failure, failed := host.Next(l.Acked.From, l.Election.At, failures...)
	fencing, fenced := host.Next(l.Acked.From, l.Election.At, recorder.Fenced)
	state, _ := host.Last(l.Election.At, append(slices.Clip(failures), recorder.Ready, recorder.Resumed)...)
	replicas := x.replicasOf(l.Partition)
	switch {
	case failed:
		return ". " + x.name(old) + " " + x.eventText(old, failure)
	case slices.Contains(failures, state.Kind):
		return ". " + x.name(old) + " " + x.eventText(old, state)
	case fenced:
		return ". The controller had fenced " + x.name(old) + " at " + clockText(fencing.At)
	case len(replicas) > 0 && replicas[0] == l.Election.Leader:
		return ". " + x.name(old) + " was still running, and the leadership moved to the preferred replica"
	}
	return ""
}

// flushSetting makes the brokers sync a topic before they acknowledge; nil if they do. The topic may be nil. Unless the topic has its
// own value, this is the brokers' default, because a power loss also takes the committed offsets and the other internal records.
func (x *explainer) flushSetting(t *topic) *reports.Setting {
	flush, every := x.Plan.Disks.Flush, x.Plan.Brokers.Settings.TopicDefaults.FlushMessages
	switch {
	case t != nil && t.Settings.FlushMessages != every && t.Settings.FlushMessages > 1:
		return t.setting("flush.messages", t.Settings.FlushMessages, 1)
	case every == 1:
		return nil
	case flush.Mode != spec.FlushOS: // the loader refuses the property beside this key
		return named("disks.flush", choice(theCluster.At("disks.flush"), flush.String(), "before_ack"))
	}
	return x.brokerSetting(recorder.NoHost, "log.flush.interval.messages", every, 1)
}

// lostSegments is the kind of the finding that __remote_log_metadata has lost the entry of an uploaded segment.
const lostSegments = "invariant: " + invariant.CatalogKept

// lostSegmentsCause explains remote segments that the brokers have forgotten. It counts the records that no reader reaches for that.
func (x *explainer) lostSegmentsCause() (c reports.Cause, records int64) {
	for _, at := range x.allPartitions() {
		name := x.History.Name(at)
		if slices.ContainsFunc(x.result.Anomalies, func(a reports.Finding) bool { return a.Kind == lostSegments && a.Partition == name }) {
			o := x.History.Partition(at).Unreached
			records += o.To - o.From - x.History.Checkers.Transactions.Markers(at, o.From, o.To)
			c.Partition = cmp.Or(c.Partition, name)
		}
	}
	c.Kind, c.Count, c.ToSeconds = reports.CauseDiskDamage, 1, seconds(x.History.Now())
	c.Setting, _ = x.replicationFactor(meta.RemoteLogTopic)
	what := "The faults destroyed the newest records"
	losesPower := func(f *simfault.Fault) bool { return f.Event.Has(spec.LosesPower) }
	if i := slices.IndexFunc(x.Faults, losesPower); i >= 0 && x.flushSetting(nil) != nil {
		c.Kind, c.Setting, c.FromSeconds = reports.CauseUnsyncedData, x.flushSetting(nil), seconds(x.Faults[i].From)
		what = "The power loss at " + clockText(x.Faults[i].From) + " took the unsynced records"
	}
	if records > 0 {
		c.Effect = "No reader can reach " + plural.Of(records, "acknowledged record") + " of tiered topics."
	}
	c.Text = fmt.Sprintf("%s of %s, the brokers' only list of the uploaded segments. The local copies of some of those segments "+
		"were already deleted, so readers of %s stop at a segment that no broker can find.", what, meta.RemoteLogTopic, c.Partition)
	return c, records
}

// ownISR names the ISR that the broker which acknowledged lost records believed in, as a clause; "" if it is unknown.
func (x *explainer) ownISR(l *simcluster.Loss, since history.Span) string {
	crash := x.milestone(l.Partition, since, func(m *recorder.Milestone) bool { return m.Crash && m.Broker == l.AckedBy })
	if crash == nil || slices.Contains(crash.ISR, l.Election.Leader) {
		return ""
	}
	return " and an ISR that the controller had not confirmed (" + strings.Join(x.brokerNames(crash.ISR), ", ") + ")"
}

func (x *explainer) brokerNames(ids []int32) (names []string) {
	for _, id := range ids {
		names = append(names, x.brokerName(id))
	}
	return names
}

// describeLostTail describes a leader that had the records before its process ended.
func (x *explainer) describeLostTail(l *simcluster.Loss, topic *topic, leader netsim.HostID, crash *recorder.Milestone) description {
	name, elected := x.name(leader), l.Election.At
	alone := len(crash.ISR) == 1 && topic.ReplicationFactor > 1 && topic.Settings.MinInsyncReplicas == 1
	minISR := topic.setting("min.insync.replicas", 1, 2)
	if f := x.faultOn(leader, l.Acked.From, elected, plan.With(spec.ReplacesDisk|spec.DamagesData|spec.FailsSyncs)); f != nil {
		s, _ := x.replicationFactor(topic.Name)
		if alone {
			s = minISR
		}
		return say(reports.CauseDiskDamage, "", s,
			"%s had the records until its disk lost data at %s (%s). No replica that still had the records could be elected, "+
				"so %s became the leader again at %s",
			name, clockText(f.From), f.Event.Verb(), name, clockText(elected))
	}
	power, lost := x.Recording.Hosts[leader].Next(crash.At, elected, recorder.PowerLoss)
	if !lost {
		return say(reports.CauseUnknown, "", nil,
			"%s had the records when it stopped at %s, but not when it became the leader again at %s. No cause was found for their loss",
			name, clockText(crash.At), clockText(elected))
	}
	if alone {
		return say(reports.CauseUnsyncedData, "", minISR,
			"%s lost power at %s, while the records were only in its page cache. That broker was the only in-sync replica",
			name, clockText(power.At))
	}
	d := say(reports.CauseUnsyncedData, "", x.flushSetting(topic),
		"%s lost power at %s, while the records were only in the page cache. %s became the leader again at %s without the records",
		strings.Join(x.withoutPower(crash.ISR, leader, history.Span{From: l.Acked.From, To: elected}), ", "),
		clockText(power.At), name, clockText(elected))
	if topic.ReplicationFactor == 1 {
		d.sentence += " That broker was the only replica."
	}
	if every, check := topic.Settings.FlushMillis, x.settingsOf(leader).LogFlushSchedulerIntervalMillis; every < check && x.settingsOf(leader).Behavior.IsKafka() {
		d.setting = x.brokerSetting(leader, "log.flush.scheduler.interval.ms", check, max(every/2, 1))
	}
	return d
}

// withoutPower names a host and those of some brokers that lost power within a time.
func (x *explainer) withoutPower(brokers []int32, first netsim.HostID, within history.Span) []string {
	names := []string{x.name(first)}
	for _, broker := range brokers {
		if id, known := x.Broker(broker); known && id != first {
			if _, lost := x.Recording.Hosts[id].Next(within.From, within.To, recorder.PowerLoss); lost {
				names = append(names, x.name(id))
			}
		}
	}
	slices.Sort(names)
	return names
}

// explainSkippedRecords explains records that a group never received.
func (x *explainer) explainSkippedRecords() {
	for _, g := range x.History.Groups {
		if c, found := x.skippedCause(g); found && !g.Moves {
			x.add(c, reports.Symptom{Kind: reports.SymptomLoss, Name: g.Name})
		}
	}
}

// skippedCause explains the records that a group will never receive.
func (x *explainer) skippedCause(g *history.Group) (reports.Cause, bool) {
	overtaken, skipped := x.Recording.Groups[g.Number].Overtaken, x.History.Skipped(g)
	if unfinished, _ := x.History.NeverFinished(g); unfinished > skipped.Records {
		return x.unfinishedCause(g), true
	}
	if overtaken == nil || skipped.Records == 0 {
		return x.passedOverCause(g)
	}
	topic := x.topicAt(x.History.Topics[overtaken.Partition.Topic].Name, overtaken.At)
	settings := &topic.Settings
	s := topic.setting("retention.ms", settings.RetentionMillis, 10*settings.RetentionMillis)
	if settings.RetentionBytes >= 0 && (settings.RetentionMillis < 0 || overtaken.Behind < millis(settings.RetentionMillis)*3/4) {
		s = topic.setting("retention.bytes", settings.RetentionBytes, 10*settings.RetentionBytes)
	}
	c := reports.Cause{
		Kind: reports.CauseRetention, Group: g.Name, Partition: x.History.Name(overtaken.Partition), Setting: s, Count: 1,
		FromSeconds: history.Seconds(overtaken.At), ToSeconds: history.Seconds(x.History.Now()),
	}
	c.Effect = fmt.Sprintf("Group %s never received %s.", g.Name, plural.Of(skipped.Records, "record"))
	c.Text = fmt.Sprintf("From %s on, retention deleted records of %s that the group had not read.", clockText(overtaken.At), c.Partition)
	if in := x.lagIncident([]*history.Group{g}, allPhases); in != nil {
		if in.normalize(); in.parts[0].Reason != recorder.Unknown {
			c.Text += " " + x.describe(&in.parts[0]).sentence
		}
	}
	return c, true
}

// explainFullDisks explains the nodes that ran out of space.
func (x *explainer) explainFullDisks() {
	nodes := slices.DeleteFunc(slices.Concat(x.Brokers, x.Controllers), func(id netsim.HostID) bool { return x.Recording.Hosts[id].FullDisk == nil })
	fullAt := func(id netsim.HostID) clock.Instant { return x.Recording.Hosts[id].FullDisk.At }
	slices.SortStableFunc(nodes, func(a, b netsim.HostID) int { return cmp.Compare(fullAt(a), fullAt(b)) })
	for _, id := range nodes {
		d := x.describeFullDisk(id)
		x.add(reports.Cause{
			Effect: x.fullDiskEffect(id),
			Kind:   d.kind, Text: d.sentence, Node: x.name(id), Setting: d.setting, With: d.with, Count: 1,
			FromSeconds: history.Seconds(fullAt(id)), ToSeconds: history.Seconds(x.History.Now()),
		}, reports.Symptom{Kind: reports.SymptomHalt, Name: x.name(id)})
	}
}

// quickRetentionCheck is the log.retention.check.interval.ms of a hint.
const quickRetentionCheck = 5000

// describeFullDisk names the topic that filled a disk, and hints at what kept retention from freeing it.
func (x *explainer) describeFullDisk(id netsim.HostID) description {
	name, full, scale := x.name(id), *x.Recording.Hosts[id].FullDisk, max(int64(x.Plan.Scale), 1)
	full.TopicBytes, full.ReplicaBytes, full.ActiveBytes = scale*full.TopicBytes, scale*full.ReplicaBytes, scale*full.ActiveBytes
	label := "full disk of " + name
	if f := x.faultOn(id, full.At, full.At, func(e *plan.Event) bool { return spec.As[spec.DiskFault](e.Action).Full }); f != nil {
		return say(reports.CauseDiskFull, label, nil, "A fault filled the disk of %s at %s", name, clockText(f.From))
	}
	capacity := int64(x.machine(id).Disks.Capacity)
	s := x.diskSetting(id, "capacity", capacity, 10*capacity, size, func(o *spec.DiskOverride) bool { return o.Capacity != nil })
	if capacity == int64(x.machine(id).Size.DiskCapacity) {
		s = x.largerMachine(id)
	}
	d := say(reports.CauseDiskFull, label, s, "The disk of %s (%s) was full at %s", name, reports.BytesText(capacity), clockText(full.At))
	topic := x.topicAt(full.Topic, full.At)
	if full.Topic != "" {
		d.sentence += fmt.Sprintf(" The topic %s took %s of that disk.", full.Topic, reports.BytesText(full.TopicBytes))
	}
	if topic == nil || topic.Compacted() && 2*full.ActiveBytes < full.ReplicaBytes {
		return d
	}
	if blamed, found := x.blameUploads(d, x.Recording.Hosts[id].FullDisk); found {
		return blamed
	}
	return x.hintAtRetention(d, id, topic, &full)
}

// hintAtRetention replaces the hint for a full disk by the settings that would have freed the disk.
func (x *explainer) hintAtRetention(d description, id netsim.HostID, topic *topic, full *recorder.FullDisk) description {
	settings, interval := &topic.Settings, x.settingsOf(id).LogRetentionCheckIntervalMillis
	fitting := max(int64(float64(full.ReplicaBytes)/4/(1<<20))<<20, 1<<20) // a quarter of what one replica could take
	kept, limit := settings.LocalRetention().Bytes, topic.setting("retention.bytes", settings.RetentionBytes, fitting)
	if settings.Uploads() {
		limit = topic.setting("local.retention.bytes", settings.Tiering.LocalRetentionBytes, fitting)
	}
	segment := topic.setting("segment.bytes", settings.SegmentBytes, min(settings.SegmentBytes, max(fitting/2, 1<<20)))
	check := x.brokerSetting(id, "log.retention.check.interval.ms", interval, min(interval, quickRetentionCheck))
	switch exceeded := kept >= 0 && full.ReplicaBytes > kept; {
	case topic.Compacted(): // compaction works only on closed segments
		d.setting = segment
		limit, check = segment, x.brokerSetting(id, "log.cleaner.backoff.ms", x.settingsOf(id).LogCleanerBackoffMillis, min(x.settingsOf(id).LogCleanerBackoffMillis, quickRetentionCheck))
	case !exceeded:
		d.setting = limit
	case full.ReplicaBytes-full.ActiveBytes <= kept: // retention deletes only closed segments
		d.setting = segment
	default:
		d.setting = check
	}
	// Space is freed only if segments close, retention wants them gone and looks in time, and their files are deleted.
	delay := topic.setting("file.delete.delay.ms", settings.FileDeleteDelayMillis, min(settings.FileDeleteDelayMillis, 1000))
	for _, other := range []*reports.Setting{segment, limit, check, delay} {
		if other != d.setting && len(other.Try) > 0 && (other != limit || kept > fitting) {
			d.with = append(d.with, *other)
		}
	}
	return d
}

// goneCause explains the loss of partitions whose replicas are all down for good, if there are any.
func (x *explainer) goneCause(records int64) (reports.Cause, bool) {
	for t := range x.History.Topics {
		p := slices.IndexFunc(x.History.Topics[t].Partitions, func(p history.Partition) bool { return p.Gone && p.Retained() > 0 })
		if p < 0 || x.Joint != nil {
			continue
		}
		var holders []string
		for _, id := range x.replicasOf(history.At(t, p)) {
			holders = append(holders, x.brokerName(id))
		}
		acked, name := x.GoneAcked(), x.History.Name(history.At(t, p))
		return reports.Cause{
			Kind: reports.CauseReplicasGone, Partition: name, Count: 1, FromSeconds: seconds(acked.From), ToSeconds: seconds(acked.To),
			Effect: fmt.Sprintf("The cluster lost %s that had been acknowledged %s.", plural.Of(records, "record"), spanText(acked)),
			Text:   fmt.Sprintf("The replicas of %s were on %s, and none of them returns.", name, strings.Join(holders, ", ")),
		}, true
	}
	return reports.Cause{}, false
}

func (x *explainer) ofLoss(*miss) []reports.Cause { return x.lossCauses() }

func (x *explainer) ofSkippedRecords(m *miss) (causes []reports.Cause) {
	for _, g := range x.History.Groups {
		if c, found := x.skippedCause(g); found && cmp.Or(m.Series, g.Name) == g.Name {
			causes = append(causes, c)
		}
	}
	return causes
}
