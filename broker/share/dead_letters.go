package share

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/internal/share/inflight"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/broker/step"
	"github.com/windtunnel/windtunnel/broker/timer"
)

const (
	// firstLettersBackoff doubles with each attempt. Kafka makes five, which take 15 s: a short outage of
	// the queue outlasts them, and the letter is lost. Here the record waits, and is one of those in
	// flight meanwhile.
	firstLettersBackoff = 100 * time.Millisecond
	maxLettersBackoff   = 2 * time.Second
	deadLettersVersion  = 2  // of config.ShareVersion
	produceVersion      = 13 // with the ids of topics, as every broker has it that knows of these queues
	acksAll             = -1
)

// Topics is who has topics created.
type Topics interface {
	// CreateTopic asks the controller for a topic; -1 partitions or replicas are the brokers' defaults.
	// It may be asked again and again.
	CreateTopic(c *step.Context, name string, partitions int32, replicationFactor int16, configs ...config.KV)
}

// letters are the records that a group has given up in a share-partition, but that are not in its
// dead-letter queue yet (KIP-1191). They go there one batch at a time, in the order in which they were
// given up, and maybe twice: the answer to a batch, or this broker, can be lost.
type letters struct {
	runs    []inflight.Run
	busy    bool          // a batch is under way, or waits for its next attempt
	last    int64         // offset of that batch, which begins with the first run
	backoff time.Duration // before the next attempt; 0 if there was none yet
}

// add takes those of runs that are for a dead-letter queue.
func (l *letters) add(runs []inflight.Run) {
	for i := range runs {
		if runs[i].State == inflight.Archiving {
			l.runs = append(l.runs, runs[i])
		}
	}
}

// post sends the next batch of letters, unless one is under way.
func (m *Manager) post(c *step.Context, k *part) {
	l := &k.letters
	for k.phase == active && len(l.runs) > 0 && !l.busy {
		set := &m.settings(k.group.name).DeadLetters
		queue, most, why := m.queue(set)
		if why != "" {
			m.posted(c, k, l.runs[0].Last, why)
			continue
		}
		if queue == nil {
			m.topics.CreateTopic(c, string(set.Topic), -1, -1,
				config.KV{Name: "errors.deadletterqueue.group.enable", Value: "true"}, config.KV{Name: "message.timestamp.type", Value: "CreateTime"})
			m.postAgain(c, k, "the topic could not be created")
			return
		}
		index := k.key.Partition % int32(len(queue.Partitions))
		leader := queue.Partitions[index].Leader
		if leader == meta.NoLeader {
			m.postAgain(c, k, fmt.Sprintf("%s-%d has no leader", queue.Name, index))
			return
		}
		m.writer.most, m.writer.now = most, int64(c.Wall)
		batch, last := m.writer.write(c, k, &l.runs[0], set.CopyRecordEnable)
		switch {
		case last < l.runs[0].First:
			m.await(k.replica) // the log has to be read from disk
			return
		case batch == nil:
			m.posted(c, k, last, "")
			continue
		}
		req := kmsg.NewPtrProduceRequest()
		req.SetVersion(produceVersion)
		req.Acks, req.TimeoutMillis = acksAll, int32(m.cfg.RequestTimeoutMillis)
		req.Topics = []kmsg.ProduceRequestTopic{{TopicID: queue.ID, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: index, Records: batch}}}}
		l.busy, l.last = true, last
		m.sender.Send(c, caller.EncodeCall(leader, caller.ChannelDeadLetters, req, m.token(tokenLetters, k)))
	}
}

// queue finds a group's dead-letter queue and how large its batches may be, or says why it has none. A
// queue that is to be created is nil.
func (m *Manager) queue(set *config.DeadLetters) (t *meta.Topic, most int, why string) {
	name := string(set.Topic)
	if name == "" {
		return nil, 0, "the group no longer has one (errors.deadletterqueue.topic.name)"
	}
	t = m.image.Topic(name)
	if t == nil && !set.AutoCreateTopicsEnable {
		return nil, 0, fmt.Sprintf("there is no topic %s, and errors.deadletterqueue.auto.create.topics.enable is false", name)
	}
	if !strings.HasPrefix(name, set.TopicPrefix) {
		return nil, 0, fmt.Sprintf("%s does not begin with %s (errors.deadletterqueue.topic.name.prefix)", name, set.TopicPrefix)
	}
	if t == nil {
		return nil, 0, ""
	}
	cfg, _ := config.StoredTopic(m.image.TopicConfig(name), m.cfg.TopicDefaults) // package partition logs the error
	if !cfg.DeadLetterQueue {
		return nil, 0, fmt.Sprintf("topic %s does not allow it (errors.deadletterqueue.group.enable)", name)
	}
	return t, int(cfg.MaxMessageBytes), ""
}

// postAgain has a batch wait for its next attempt.
func (m *Manager) postAgain(c *step.Context, k *part, why string) {
	l := &k.letters
	if l.backoff == 8*firstLettersBackoff {
		c.Logf(edge.Warn, "group %s: records of %v wait for their dead-letter queue: %s", k.key.Group, k.replica.Key(), why)
	}
	l.busy, l.backoff = true, min(max(2*l.backoff, firstLettersBackoff), maxLettersBackoff)
	c.Timers.Set(lettersTimer(k), c.Now.Add(l.backoff))
}

func lettersTimer(k *part) timer.ID {
	return timer.ID{Owner: step.OwnerShare, Kind: timerLetters, B: k.serial}
}

// answered takes the answer to a batch.
func (m *Manager) answered(c *step.Context, r *caller.Reply) {
	k := m.serials[r.Token.B]
	if k == nil || k.phase == gone {
		return // whoever leads now sends it again
	}
	k.letters.busy = false
	switch err := produced(r); {
	case err == nil:
		m.posted(c, k, k.letters.last, "")
	case kerr.IsRetriable(err):
		m.postAgain(c, k, err.Error())
	default:
		m.posted(c, k, k.letters.runs[0].Last, err.Error())
	}
	m.wake(c, k)
	m.idle(c, k.group)
}

// produced says what has become of the only batch of a Produce request.
func produced(r *caller.Reply) error {
	resp := kmsg.NewPtrProduceResponse()
	resp.SetVersion(r.Version)
	switch {
	case r.Status == caller.TimedOut:
		return kerr.RequestTimedOut
	case r.Status != caller.OK:
		return kerr.NetworkException
	case resp.ReadFrom(r.Body) != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1:
		return kerr.UnknownServerError
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

// posted ends with the first letters, up to an offset. They are in the queue or, if why says so, never will be.
func (m *Manager) posted(c *step.Context, k *part, last int64, why string) {
	l := &k.letters
	r := l.runs[0]
	r.Last, r.State = last, inflight.Archived
	if why != "" {
		c.Logf(edge.Error, "group %s: records %d to %d of %v were not written to a dead-letter queue: %s", k.key.Group, r.First, r.Last, k.replica.Key(), why)
	}
	if l.backoff, l.runs[0].First = 0, last+1; last >= l.runs[0].Last {
		l.runs = slices.Delete(l.runs, 0, 1)
	}
	k.records.Archive(r.First, r.Last)
	k.unsent.changed = append(k.unsent.changed, r)
	m.send(c, k)
}
