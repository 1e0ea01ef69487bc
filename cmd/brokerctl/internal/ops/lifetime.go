package ops

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/text/quantity"
)

// The topic properties that say how long records live.
const (
	CleanupPolicy   = "cleanup.policy"
	RetentionMillis = "retention.ms"
	RetentionBytes  = "retention.bytes"
)

// Policy is a cleanup.policy.
type Policy struct{ Compact, Delete bool }

// PolicyOf reads the value of cleanup.policy.
func PolicyOf(text string) Policy {
	return Policy{Compact: strings.Contains(text, "compact"), Delete: strings.Contains(text, "delete")}
}

func (p Policy) String() string {
	switch {
	case p.Compact && p.Delete:
		return "compact,delete"
	case p.Compact:
		return "compact"
	}
	return "delete"
}

// Lifetime is how long a topic keeps its records.
type Lifetime struct {
	policy Policy
	millis int64 // retention.ms; below 0 is for ever
	bytes  int64 // retention.bytes of a partition; below 0 is no limit
}

func (l Lifetime) String() string {
	var parts []string
	if l.policy.Compact {
		parts = append(parts, "the last record of each key is kept")
	}
	switch {
	case !l.policy.Delete, l.millis < 0 && l.bytes < 0:
		parts = append(parts, "nothing is deleted by age or size")
	case l.bytes < 0:
		parts = append(parts, "records are deleted after "+show.Millis(l.millis).String())
	case l.millis < 0:
		parts = append(parts, "the oldest records are deleted above "+show.Bytes(l.bytes).String()+" a partition")
	default:
		parts = append(parts, fmt.Sprintf("records are deleted after %s, or above %s a partition", show.Millis(l.millis), show.Bytes(l.bytes)))
	}
	return strings.Join(parts, "; ")
}

// LifetimeOf reads how long a topic keeps its records.
func (s *Session) LifetimeOf(topic string) (Lifetime, error) {
	if _, err := s.LookupTopics([]string{topic}); err != nil {
		return Lifetime{}, err
	}
	rows, err := s.DescribeConfig(kmsg.ConfigResourceTypeTopic, topic)
	if err != nil {
		return Lifetime{}, err
	}
	return LifetimeFrom(topic, rows)
}

// Policy is the topic's cleanup.policy.
func (l Lifetime) Policy() Policy { return l.policy }

// LifetimeFrom finds in a topic's properties how long it keeps its records.
func LifetimeFrom(topic string, rows []ConfigRow) (Lifetime, error) {
	out := Lifetime{millis: -1, bytes: -1}
	for _, row := range rows {
		var err error
		switch row.Name {
		case CleanupPolicy:
			out.policy = PolicyOf(row.Value)
		case RetentionMillis:
			out.millis, err = strconv.ParseInt(row.Value, 10, 64)
		case RetentionBytes:
			out.bytes, err = strconv.ParseInt(row.Value, 10, 64)
		}
		if err != nil {
			return Lifetime{}, problem.Refused("topic %q: the cluster reports %s=%q, which is not a number", topic, row.Name, row.Value)
		}
	}
	return out, nil
}

// SetLifetime changes the properties that differ between before and after.
func (s *Session) SetLifetime(topic string, before, after Lifetime, dry bool) error {
	var changes []kadm.AlterConfig
	set := func(name, value string) {
		changes = append(changes, kadm.AlterConfig{Op: kadm.SetConfig, Name: name, Value: &value})
	}
	if before.policy != after.policy {
		set(CleanupPolicy, after.policy.String())
	}
	if before.millis != after.millis {
		set(RetentionMillis, strconv.FormatInt(after.millis, 10))
	}
	if before.bytes != after.bytes {
		set(RetentionBytes, strconv.FormatInt(after.bytes, 10))
	}
	if len(changes) == 0 {
		return nil
	}
	return s.AlterTopic(topic, changes, dry)
}

// ErrNeedsRetention ends the error of a change that needs a retention. The caller may add where to give it.
var ErrNeedsRetention = errors.New("give a retention such as 10d, or disable to keep all")

// WithCompaction turns compaction on or off (word is enable or disable), with an optional new retention.
func (l Lifetime) WithCompaction(topic, word, retention string) (Lifetime, error) {
	after := l
	switch word {
	case "enable":
		after.policy.Compact = true
	case WordDisable:
		if l.policy.Compact && !l.policy.Delete && retention == "" {
			return l, problem.Input("topic %q is only compacted, and without compaction records older than %s would be deleted; %w",
				topic, show.Millis(l.millis), ErrNeedsRetention)
		}
		after.policy = Policy{Delete: true}
	default:
		return l, problem.Input("compaction: expected enable or disable, got %q", word)
	}
	if retention != "" {
		return after.withAge(retention)
	}
	return after, nil
}

// withAge sets or ends deletion by age.
func (l Lifetime) withAge(text string) (Lifetime, error) {
	millis, err := retentionText(text)
	if err != nil {
		return l, problem.Input("retention: %w", err)
	}
	if l.millis, err = strconv.ParseInt(millis, 10, 64); err != nil {
		return l, problem.Input("retention: %w", err)
	}
	if l.millis >= 0 {
		l.policy.Delete = true
	}
	return l, nil
}

// WithRetention sets a limit of age or size, such as 36h or 1GiB, or removes both (disable).
func (l Lifetime) WithRetention(text string) (Lifetime, error) {
	if strings.EqualFold(text, WordDisable) {
		l.millis, l.bytes = -1, -1
		l.policy.Delete = !l.policy.Compact
		return l, nil
	}
	if _, err := parseMillis(text); err == nil { // first, because 30m is also a size
		return l.withAge(text)
	}
	size, err := quantity.ParseSize(text)
	if err != nil || size <= 0 || strings.HasSuffix(text, "M") { // M may be months
		return l, problem.Input("retention %q: write a time such as 36h or 10d, a size such as 1GiB, or disable", text)
	}
	l.bytes, l.policy.Delete = size, true
	return l, nil
}

// WordDisable says "no limit" where a duration or a size is expected.
const WordDisable = "disable"

// retentionText turns 36h or disable into Kafka's number: milliseconds,
// and -1 for no limit.
func retentionText(text string) (string, error) {
	if strings.EqualFold(text, WordDisable) {
		return "-1", nil
	}
	value, err := parseMillis(text)
	if err != nil {
		return "", fmt.Errorf("%w; or %s for no limit", err, WordDisable)
	}
	if value <= 0 {
		return "", fmt.Errorf("%q would keep nothing; %s is no limit", text, WordDisable)
	}
	return fmt.Sprint(value), nil
}

func parseMillis(text string) (int64, error) {
	duration, err := quantity.ParseDuration(text)
	return duration.Milliseconds(), err
}
