package real

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	lin "github.com/windtunnel/windtunnel/linearizability"
	"github.com/windtunnel/windtunnel/scenarios"
	"github.com/windtunnel/windtunnel/scenarios/runner"
	"github.com/windtunnel/windtunnel/sim/client/clientconfig"
	"github.com/twmb/franz-go/pkg/kgo"
)

// reader is who is given records.
type reader struct {
	number    int32
	group     string // empty: it belongs to none
	committed bool   // it wants no records but those of committed transactions
	earliest  bool   // its group begins at the first record
	copies    bool   // what it is given is copied
	shares    bool   // it is of a share group, and has no position
	auditor   bool   // it reads everything, in the end

	mu sync.Mutex
	at map[lin.Partition]int64 // where it goes on; a partition that is not there has been assigned anew
}

func (r *reader) forget(w *workload, revoked map[string][]int32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for topic, partitions := range revoked {
		for _, index := range partitions {
			delete(r.at, lin.Partition{Topic: w.topic(topic), Index: index})
		}
	}
}

// rewinds has the reader go on where its group has committed, wherever that is.
func (r *reader) rewinds() {
	r.mu.Lock()
	defer r.mu.Unlock()
	clear(r.at)
}

// moves puts the reader behind a record, and returns where it has been; -1 is unknown.
func (r *reader) moves(p lin.Partition, offset int64) (from int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	from, known := r.at[p]
	if !known {
		from = -1
	}
	r.at[p] = offset + 1
	return from
}

func (w *workload) topic(name string) int32 { return int32(w.scenario.TopicIndex(name)) }

// consumes is one consumer of a group, through its stops and starts.
func (w *workload) consumes(ctx context.Context, app *application) {
	group := app.group
	from := group.StartAt
	if from == 0 {
		from = -warmUp
	}
	for _, pause := range group.Pauses {
		w.memberUntil(ctx, app, from, pause.At)
		from = pause.At + pause.For
	}
	stop := group.StopAt
	if stop == 0 {
		stop = w.scenario.Duration + 2*settleTime + finalReadWait // the context ends it before
	}
	w.memberUntil(ctx, app, from, stop)
}

// memberUntil is the time between two stops, in which a consumer may leave its group
// and join it again.
func (w *workload) memberUntil(ctx context.Context, app *application, from, to time.Duration) {
	for from < to && ctx.Err() == nil {
		if w.java != nil && inJava(app.group) {
			from = w.javaMember(ctx, app, from, to)
		} else {
			from = w.member(ctx, app, from, to)
		}
	}
}

// member is one membership: from joining to leaving. It returns when the consumer is
// there again: at the end, or earlier if it did not poll for max.poll.interval.ms.
// Java's consumer leaves its group then; franz-go knows no such property, and has to
// be told to.
func (w *workload) member(ctx context.Context, app *application, from, to time.Duration) time.Duration {
	if !sleep(ctx, from-w.recorder.now()) {
		return to
	}
	group := app.group
	app.reader.rewinds()
	life := w.lives.begin(ctx, app.name)
	defer w.lives.leave(app.name)
	cl, err := app.join(app.name, append(slices.Clip(app.options), kgo.WithContext(life))...)
	if err != nil {
		w.recorder.callFailed("consume", err)
		return to
	}
	leave := sync.OnceFunc(cl.CloseAllowingRebalance)
	defer leave()
	defer context.AfterFunc(life, leave)()
	over := ctx
	ctx, cancel := context.WithTimeout(life, max(0, to-w.recorder.now()))
	defer cancel()
	defer context.AfterFunc(over, cancel)()
	limit := time.Duration(group.Settings.MaxPollIntervalMillis) * time.Millisecond
	for ctx.Err() == nil {
		if back := w.rest(ctx, limit, stallOf(group, w.recorder.now())); back > 0 {
			return back
		}
		poll, end := context.WithTimeout(ctx, untilStall(group, w.recorder.now()))
		fetches := cl.PollRecords(poll, int(group.Settings.MaxPollRecords))
		end()
		for _, e := range fetches.Errors() {
			if ctx.Err() == nil && !errors.Is(e.Err, context.DeadlineExceeded) {
				w.recorder.callFailed("consume", e.Err)
			}
		}
		pill := w.stumbles(group, fetches)
		n := w.hand(app.reader, fetches)
		working, worked := context.WithCancel(ctx)
		if app.keep != nil {
			go app.keep(working, cl, fetches)
		}
		back := w.rest(ctx, limit, time.Duration(n)*group.ProcessingTime)
		if worked(); back > 0 {
			return back
		}
		if len(pill) > 0 {
			if err := cl.CommitRecords(ctx, fetches.Records()...); err != nil && ctx.Err() == nil {
				w.recorder.callFailed("commit", err)
			}
			cl.SetOffsets(pill)
			return w.recorder.now() + runner.RestartAfterExit
		}
		if app.conclude != nil {
			if err := app.conclude(ctx, cl, fetches); err != nil && ctx.Err() == nil {
				w.recorder.callFailed("commit", err)
				if group.CopyTo != "" { // what was not copied must come again
					return w.recorder.now() + beginPause
				}
			}
		}
		cl.AllowRebalance()
	}
	if life.Err() != nil {
		return w.recorder.now() // another process takes its place
	}
	return to
}

// application is a consumer of the scenario: how it joins its group, and what it does with what it
// was given while it works on it, and before it polls again; nil is nothing.
type application struct {
	group    *scenarios.Consumer
	name     string
	zone     string
	reader   *reader
	options  []kgo.Opt
	join     func(name string, opts ...kgo.Opt) (*kgo.Client, error)
	keep     func(ctx context.Context, cl *kgo.Client, fetches kgo.Fetches)
	conclude func(ctx context.Context, cl *kgo.Client, fetches kgo.Fetches) error
}

func (w *workload) newApplication(group *scenarios.Consumer, name, zone string, number int32) *application {
	app := &application{group: group, name: name, zone: zone, reader: w.readerOf(group, number), join: w.reader}
	if group.Share {
		s := w.newSharer(group, app.reader)
		app.options, app.join, app.conclude = shareOptions(group), s.join, s.acknowledge
		if group.Renew {
			app.keep = s.renew
		}
		return app
	}
	app.options = w.memberOptions(group, name, zone, app.reader)
	if group.CopyTo != "" {
		c := w.newCopier(group, name, app.reader)
		app.join, app.conclude = c.join, c.copy
	} else if !group.Settings.EnableAutoCommit {
		app.conclude = commitOffsets
	}
	return app
}

// commitOffsets commits what a member has been given.
func commitOffsets(ctx context.Context, cl *kgo.Client, fetches kgo.Fetches) error {
	if fetches.NumRecords() == 0 {
		return nil
	}
	return cl.CommitUncommittedOffsets(ctx)
}

// untilStall is how long a poll may take: until the next stall, or for pollTime.
func untilStall(group *scenarios.Consumer, now time.Duration) time.Duration {
	for _, stall := range group.Stalls {
		if stall.At > now {
			return min(stall.At-now, pollTime)
		}
	}
	return pollTime
}

// pollTime is what an application gives to poll.
const pollTime = time.Second

// rest passes time without a poll, up to the limit. It returns when a consumer that
// rests for longer will be back, or 0.
func (w *workload) rest(ctx context.Context, limit, d time.Duration) (back time.Duration) {
	sleep(ctx, min(d, limit))
	if d <= limit {
		return 0
	}
	return w.recorder.now() + d - limit
}

// stallOf is how much longer a consumer does not poll, 0 if it does.
func stallOf(group *scenarios.Consumer, now time.Duration) time.Duration {
	for _, stall := range group.Stalls {
		if end := stall.At + stall.For; now >= stall.At && now < end {
			return end - now
		}
	}
	return 0
}

// readerOf is a member of a group as the recorder knows it.
func (w *workload) readerOf(group *scenarios.Consumer, number int32) *reader {
	return &reader{number: number, group: group.Group, committed: group.Settings.Isolation != clientconfig.ReadUncommitted,
		earliest: w.scenario.FromTheStart(group), copies: group.CopyTo != "", shares: group.Share, at: map[lin.Partition]int64{}}
}

func isolationOf(s *clientconfig.Consumer) kgo.IsolationLevel {
	if s.Isolation == clientconfig.ReadUncommitted {
		return kgo.ReadUncommitted()
	}
	return kgo.ReadCommitted()
}

func (w *workload) memberOptions(group *scenarios.Consumer, name, zone string, at *reader) []kgo.Opt {
	s := &group.Settings
	millis := func(n int64) time.Duration { return time.Duration(n) * time.Millisecond }
	opts := []kgo.Opt{
		kgo.FetchIsolationLevel(isolationOf(s)),
		kgo.ClientID(group.ClientID()), kgo.ConsumerGroup(group.Group), kgo.ConsumeTopics(group.Topics...), kgo.BlockRebalanceOnPoll(), kgo.Rack(s.ClientRack),
		kgo.SessionTimeout(millis(s.SessionTimeoutMillis)), kgo.HeartbeatInterval(millis(s.HeartbeatIntervalMillis)),
		kgo.RebalanceTimeout(millis(s.MaxPollIntervalMillis)), // as Java's JoinGroup says it
		kgo.MetadataMaxAge(metadataAge(&s.Common)), kgo.FetchMaxWait(millis(s.FetchMaxWaitMillis)), kgo.RequestTimeoutOverhead(millis(s.RequestTimeoutMillis)),
		kgo.OnPartitionsAssigned(func(_ context.Context, member *kgo.Client, added map[string][]int32) {
			at.forget(w, added) // a session that copies does not tell of every loss
			_, generation := member.GroupMetadata()
			w.recorder.rebalanced(group.Group, generation)
		}),
		kgo.OnPartitionsRevoked(func(_ context.Context, _ *kgo.Client, lost map[string][]int32) { at.forget(w, lost) }),
		kgo.OnPartitionsLost(func(_ context.Context, _ *kgo.Client, lost map[string][]int32) { at.forget(w, lost) }),
	}
	if !s.EnableAutoCommit {
		opts = append(opts, kgo.DisableAutoCommit())
	}
	switch s.AutoOffsetReset {
	case clientconfig.ResetEarliest:
		opts = append(opts, kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	case clientconfig.ResetByDuration:
		opts = append(opts, kgo.ConsumeResetOffset(kgo.NewOffset().AfterMilli(max(time.Now().UnixMilli()-s.AutoOffsetResetMillis, 0))))
	default:
		opts = append(opts, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	}
	if group.Racks {
		opts = append(opts, kgo.Rack(zone))
	}
	if group.InstanceIDs {
		opts = append(opts, kgo.InstanceID(name))
	}
	if s.GroupProtocol == clientconfig.ProtocolConsumer {
		balancer := kgo.StickyBalancer() // as which kgo knows the coordinator's uniform one
		if s.RemoteAssignor == "range" {
			balancer = kgo.RangeBalancer()
		}
		return append(opts, kgo.ServerSideBalancer(), kgo.Balancers(balancer))
	}
	var balancers []kgo.GroupBalancer
	for _, a := range s.Assignors.All() {
		balancers = append(balancers, [...]kgo.GroupBalancer{kgo.RangeBalancer(), kgo.RoundRobinBalancer(), kgo.StickyBalancer(),
			kgo.CooperativeStickyBalancer()}[a])
	}
	return append(opts, kgo.Balancers(balancers...))
}

// hand gives the recorder what a reader got, and returns how many records applications see
// of that. A partition is read on from where it was; only what has been assigned anew may
// begin elsewhere.
func (w *workload) hand(to *reader, fetches kgo.Fetches) (n int) {
	fetches.EachPartition(func(f kgo.FetchTopicPartition) {
		p := lin.Partition{Topic: w.topic(f.Topic), Index: f.Partition}
		if p.Topic < 0 {
			return // an error of the client itself
		}
		if int(p.Index) >= len(w.recorder.Topics[p.Topic].Partitions) {
			return // a guest has added it, and only he writes to it
		}
		w.recorder.logStart(p, f.LogStartOffset)
		for _, r := range f.Records {
			if r.Attrs.IsControl() {
				w.recorder.marked(to, p, to.moves(p, r.Offset), r)
				continue
			}
			i, err := readRecord(r, p)
			if err != nil && w.recorder.guest {
				w.recorder.foreign(to, p, r, to.moves(p, r.Offset))
				continue
			}
			if err != nil {
				w.recorder.broken(to, p, r.Offset, err.Error())
				continue
			}
			d := &delivery{identity: i, offset: r.Offset, from: to.moves(p, r.Offset), producer: -1, seen: seenOf(r)}
			if r.Attrs.IsTransactional() {
				d.producer = r.ProducerID
			}
			w.recorder.delivered(to, d)
			n++
		}
	})
	return n
}
