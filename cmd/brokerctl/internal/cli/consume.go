package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

// formatTail prints a line for each record, with long values cut, as
// heroku kafka:topics:tail does.
const formatTail = "tail"

const (
	offsetStart = "start"
	// shareRecordsMax is how many records a member of a share group asks for at once.
	shareRecordsMax = 500
)

// consumeFlags say what is read and how it is printed.
type consumeFlags struct {
	offset        string
	partitions    string
	count         int64
	untilEnd      bool
	group         string
	protocol      choiceFlag
	layout        string
	null          string
	cut           int
	readCommitted bool

	// What check has read of them.
	from   ops.Position
	wanted []int32
}

func (f *consumeFlags) check(now time.Time) (err error) {
	switch {
	case f.count < 0 || f.cut < 0:
		return problem.Input("--num %d and --max-length %d: neither may be negative; 0 is no limit", f.count, f.cut)
	case f.group != "" && f.partitions != "":
		return problem.Input("--group assigns the partitions itself; leave out --partitions")
	case f.protocol.value == survey.TypeShare && (f.group == "" || f.untilEnd || f.offset != offsetStart || f.readCommitted):
		return problem.Input("--group-protocol share needs --group, and the group's configuration decides where it starts and " +
			"what it reads; leave out --offset, --until-end and --read-committed")
	}
	if f.wanted, err = ops.PartitionNumbers(f.partitions); err != nil {
		return err
	}
	f.from, err = ops.ParsePosition(f.offset, now)
	return err
}

func (f *consumeFlags) addTo(cmd *cobra.Command) {
	set := cmd.Flags()
	set.SortFlags = false
	set.StringVarP(&f.offset, "offset", "o", offsetStart, "where to start: `offset` start, end, N, +N after the start, -N "+
		"before the end, @time (2026-01-31, 2026-01-31T15:04:05Z, milliseconds, -36h)")
	set.StringVarP(&f.partitions, "partitions", "p", "", "only these `partitions`, such as 0,3,5-7")
	set.Int64VarP(&f.count, "num", "n", 0, "stop after this `number` of records; 0 is no limit")
	set.BoolVarP(&f.untilEnd, "until-end", "e", false, "stop at the current end offsets")
	set.StringVarP(&f.group, "group", "g", "", "read as a member of this `group` and commit what was printed; --offset "+
		"applies where the group has no committed offset")
	f.protocol = choiceFlag{"classic", []string{"classic", survey.TypeConsumer, survey.TypeShare}}
	set.Var(&f.protocol, "group-protocol", "the protocol of --group: classic, consumer (KIP-848), or share (KIP-932), "+
		"which accepts every printed record")
	set.StringVarP(&f.layout, "layout", "f", "", "print each record in this `format`, see above")
	set.StringVar(&f.null, "null", "NULL", "the `text` to print for a null key or value")
	set.IntVar(&f.cut, "max-length", 0, "truncate keys and values to this `number` of characters; 0 is no limit, or 80 with --format tail")
	set.BoolVar(&f.readCommitted, "read-committed", false, "skip records of aborted or open transactions")
	addConfirmFlag(cmd)
}

const consumeHelp = `Read records from the start, or from where --offset says, until Ctrl-C, -n or -e.
With -n or -e, the exit status is 0 only if all those records were printed.

--format text prints topic, partition, offset, length and value of each record;
tail does the same with long values truncated, wide adds time, key and headers, json
prints one object a line and yaml one document each. A tombstone prints as 0 NULL.

-f sets a custom layout: %t topic, %p partition, %o offset, %k key, %v or %s value,
%K %V %S their lengths, %h headers, %H their number, %T timestamp in milliseconds,
%d{strftime[%F %T]} or %d{go#RFC3339#} timestamp, %e leader epoch, %a{compression},
%x producer id, %i number of the record, %% percent; %k{hex}, %v{base64} and
%h{%k=%v } as in rpk; \n \t \\ \xNN.`

func (a *App) consumeCommand() *cobra.Command {
	var f consumeFlags
	cmd := &cobra.Command{
		Use: "consume TOPIC...", Short: "Read records and print them", Long: consumeHelp,
		Args: atLeastOne("TOPIC"), ValidArgsFunction: a.completeTopics,
		Example: "  brokerctl consume orders --offset end --format tail\n  brokerctl consume orders -o -10 -e -f '%p@%o %k=%v\\n'\n  brokerctl consume orders -o @-1h --format json | jq .value",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.consume(cmd, args, &f)
		},
	}
	a.shows(cmd, "consume", recordView{})
	f.addTo(cmd)
	completeFlag(cmd, "group", a.completeGroups)
	completeFlag(cmd, "group-protocol", words(f.protocol.choices...))
	completeFlag(cmd, "offset", words("start", "end", "-10", "@-1h"))
	return cmd
}

func (a *App) consume(cmd *cobra.Command, topics []string, f *consumeFlags) error {
	if err := f.check(a.Now()); err != nil {
		return err
	}
	printer, err := a.recordPrinter(f)
	if err != nil {
		return err
	}
	s, err := a.open(cmd)
	if err != nil {
		return err
	}
	defer s.client.Close()
	plan, err := s.planConsume(topics, f)
	if err != nil {
		return s.client.Explain(err)
	}
	reader, err := a.open(cmd, plan.options...)
	if err != nil {
		return err
	}
	defer reader.client.Close()
	out := bufio.NewWriter(a.Stdout)
	err = reader.readRecords(plan, f, func(r *kgo.Record) error { return printer(out, r) }, out.Flush)
	if flushErr := out.Flush(); err == nil && flushErr != nil {
		err = fmt.Errorf("print to stdout: %w", flushErr)
	}
	isTail := !f.untilEnd && f.count == 0
	if isTail && errors.Is(err, context.Canceled) { // Ctrl-C is how one leaves a tail
		return nil
	}
	return reader.client.Explain(err)
}

// consumePlan is where to read and where to stop.
type consumePlan struct {
	options []kgo.Opt
	// planner has connections of its own. On the reader's, a request would wait behind the reader's fetch.
	planner *session
	// unread has the partitions that --until-end has not read to their end yet. It is nil without that flag.
	unread map[ops.TopicPartition]unreadRange
}

func (s *session) planConsume(topics []string, f *consumeFlags) (*consumePlan, error) {
	bounds, err := s.Bounds(topics, f.wanted)
	if err != nil {
		return nil, err
	}
	starts, err := s.Resolve(bounds, f.from)
	if err != nil {
		return nil, err
	}
	if f.readCommitted {
		if err := s.endAtStable(bounds, topics); err != nil {
			return nil, err
		}
	}
	plan := &consumePlan{planner: s, options: []kgo.Opt{kgo.KeepControlRecords(), kgo.FetchMaxWait(time.Second)}}
	if f.readCommitted {
		plan.options = append(plan.options, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	if f.group != "" {
		options, err := s.asMember(topics, bounds, starts, f)
		if err != nil {
			return nil, err
		}
		plan.options = append(plan.options, options...)
	} else {
		assigned := map[string]map[int32]kgo.Offset{}
		for _, b := range bounds {
			if assigned[b.Topic] == nil {
				assigned[b.Topic] = map[int32]kgo.Offset{}
			}
			assigned[b.Topic][b.Partition] = kgo.NewOffset().At(starts[b.TopicPartition])
		}
		plan.options = append(plan.options, kgo.ConsumePartitions(assigned))
		if f.untilEnd || f.count > 0 { // the client would silently skip records that are deleted during the read
			plan.options = append(plan.options, kgo.ConsumeResetOffset(kgo.NoResetOffset()))
		}
	}
	if f.untilEnd {
		plan.unread = map[ops.TopicPartition]unreadRange{}
		for _, b := range bounds {
			if starts[b.TopicPartition] < b.End {
				plan.unread[b.TopicPartition] = unreadRange{starts[b.TopicPartition], b.End}
			}
		}
	}
	return plan, nil
}

// endAtStable moves the ends to where open transactions begin.
func (s *session) endAtStable(bounds []ops.Bounds, topics []string) error {
	stable, err := s.admin.ListCommittedOffsets(s.ctx, topics...)
	if err != nil {
		return err
	}
	for i, b := range bounds {
		if bounds[i].End, err = ops.ListedOffset(stable, b.TopicPartition); err != nil {
			return s.TopicProblem("read the last stable offsets of topic", b.Topic, err, "")
		}
	}
	return nil
}

// asMember has the reader join a group.
func (s *session) asMember(topics []string, bounds []ops.Bounds, starts map[ops.TopicPartition]int64, f *consumeFlags) ([]kgo.Opt, error) {
	lag, exists, err := s.ConfirmJoin(f.group, topics)
	if err != nil {
		return nil, err
	}
	shared := f.protocol.value == survey.TypeShare
	switch is := lag.ProtocolType == survey.TypeShare; {
	case is && !shared:
		return nil, problem.Input("group %q is a share group; add --group-protocol share", f.group)
	case exists && shared && !is:
		return nil, problem.Input("group %q is not a share group; leave out --group-protocol share", f.group)
	case shared:
		options := []kgo.Opt{kgo.ConsumeTopics(topics...), kgo.ShareGroup(f.group)}
		if f.count > 0 { // what is not printed is left to others
			options = append(options, kgo.ShareMaxRecords(int32(min(f.count, shareRecordsMax))), kgo.ShareMaxRecordsStrict())
		}
		return options, nil
	}
	options := []kgo.Opt{kgo.ConsumeTopics(topics...), kgo.ConsumerGroup(f.group), kgo.AutoCommitMarks()}
	options = append(options, kgo.WithContext(markingCommits(context.Background()))) // for the automatic commits
	if f.protocol.value == survey.TypeConsumer {
		options = append(options, kgo.ServerSideBalancer())
	}
	return options, s.startGroup(lag, bounds, starts, f)
}

// markingCommits returns a context whose commits have ops.ReaderMark as their metadata.
func markingCommits(ctx context.Context) context.Context {
	return kgo.PreCommitFnContext(ctx, func(request *kmsg.OffsetCommitRequest) error {
		for _, topic := range request.Topics {
			for i := range topic.Partitions {
				topic.Partitions[i].Metadata = new(ops.ReaderMark)
			}
		}
		return nil
	})
}

// startGroup commits the offsets of --offset for the partitions where the group
// has committed nothing, so that all its members begin there. A group that has
// members may not be told so; it goes on by itself.
func (s *session) startGroup(lag survey.Group, bounds []ops.Bounds, starts map[ops.TopicPartition]int64, f *consumeFlags) error {
	if len(lag.Members) > 0 {
		return nil
	}
	commits := kadm.Offsets{}
	for _, b := range bounds {
		if before, ok := lag.Committed(b.Topic, b.Partition); ok {
			starts[b.TopicPartition] = max(before, b.Start)
			continue
		}
		commits.Add(kadm.Offset{Topic: b.Topic, Partition: b.Partition, At: starts[b.TopicPartition], LeaderEpoch: -1, Metadata: ops.ReaderMark})
	}
	if len(commits) == 0 {
		return nil
	}
	return s.Commit("begin group", f.group, commits)
}

// done tells whether all ends are reached.
func (p *consumePlan) done() bool { return p.unread != nil && len(p.unread) == 0 }

// covers tells whether a record lies before the end of its partition, and notes that it has been read.
func (p *consumePlan) covers(r *kgo.Record) bool {
	at := ops.TopicPartition{Topic: r.Topic, Partition: r.Partition}
	rest, isUnread := p.unread[at]
	if !isUnread {
		return p.unread == nil
	}
	p.advance(at, r.Offset+1)
	return r.Offset < rest.end
}

// advance notes the next offset to read of an unread partition.
func (p *consumePlan) advance(at ops.TopicPartition, next int64) {
	if end := p.unread[at].end; next < end {
		p.unread[at] = unreadRange{next, end}
	} else {
		delete(p.unread, at)
	}
}

// readRecords prints until it is told to stop, -n records are printed, or all
// ends are reached. Control records are not printed, but an end may be one.
func (s *session) readRecords(plan *consumePlan, f *consumeFlags, print func(*kgo.Record) error, flush func() error) error {
	printed := int64(0)
	wantsMore := func() bool { return (f.count == 0 || printed < f.count) && !plan.done() }
	// Records behind the ends are no progress: a busy partition must not hide one that has stalled.
	progressAt := time.Now()
	for wantsMore() {
		fetches := s.poll(f, progressAt)
		var batch []*kgo.Record
		progressed := false
		for iterator := fetches.RecordIter(); !iterator.Done() && wantsMore(); {
			record := iterator.Next()
			isCovered := plan.covers(record)
			progressed = progressed || isCovered
			if isCovered && !record.Attrs.IsControl() {
				batch = append(batch, record)
				printed++
			}
		}
		if err := s.deliver(batch, f, print, flush); err != nil {
			s.client.MarkAcks(kgo.AckRelease)
			return fmt.Errorf("print to stdout: %w", err)
		}
		if progressed {
			progressAt = time.Now()
		}
		if err := s.fetchProblem(fetches, plan); err != nil && wantsMore() {
			return err
		}
		if f.untilEnd && time.Since(progressAt) >= s.client.Timeout() {
			plan.planner.checkEnds(plan, f)
			break
		}
	}
	switch {
	case f.group == "":
		return nil
	case f.protocol.value == survey.TypeShare:
		s.client.MarkAcks(kgo.AckRelease) // what came and was not printed
		return s.client.FlushAcks(s.ctx)
	}
	return s.GroupProblem("commit for group", f.group, s.client.CommitMarkedOffsets(markingCommits(s.ctx)))
}

// deliver prints records at once, because a tail is watched. A group commits them only after stdout has taken them.
func (s *session) deliver(records []*kgo.Record, f *consumeFlags, print func(*kgo.Record) error, flush func() error) error {
	for _, record := range records {
		if err := print(record); err != nil {
			return err
		}
	}
	if err := flush(); err != nil {
		return err
	}
	if f.protocol.value == survey.TypeShare {
		for _, record := range records {
			record.Ack(kgo.AckAccept)
		}
	} else if f.group != "" {
		s.client.MarkCommitRecords(records...)
	}
	return nil
}

// joinsAgain tells of an error that does not end a reader: its group's coordinator moves or cannot be
// reached, and the client joins again by itself.
func joinsAgain(e kgo.FetchError) bool {
	var session *kgo.ErrGroupSession
	var refusal *kerr.Error
	return errors.As(e.Err, &session) && (!errors.As(session.Err, &refusal) || refusal.Retriable)
}

// poll waits for records. With --until-end it waits only until the timeout has passed since the last progress.
func (s *session) poll(f *consumeFlags, progressAt time.Time) kgo.Fetches {
	if !f.untilEnd {
		return s.client.PollFetches(s.ctx)
	}
	ctx, cancel := context.WithDeadline(s.ctx, progressAt.Add(s.client.Timeout()))
	defer cancel()
	return s.client.PollFetches(ctx)
}

// fetchProblem returns the first error of a poll that ends the command.
func (s *session) fetchProblem(fetches kgo.Fetches, plan *consumePlan) error {
	for _, failed := range slices.DeleteFunc(fetches.Errors(), joinsAgain) {
		switch {
		case s.ctx.Err() != nil:
			return s.ctx.Err()
		case !errors.Is(failed.Err, context.DeadlineExceeded):
			return plan.stopped(ops.TopicPartition{Topic: failed.Topic, Partition: failed.Partition}, s.readProblem(failed.Topic, failed.Err))
		}
	}
	return nil
}
