package live

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

var errNoResponse = errors.New("no response in time")

// UnreadReasons returns a sentence for each reason why partitions could not be read, with their names.
func (r *Recorder) UnreadReasons() (sentences []string) {
	byReason := map[string][]string{}
	for p, err := range r.unread {
		reason := "Failed with " + err.Error()
		switch known, listed := r.snapshot.Metadata.Topics[p.topic].Partitions[p.number]; {
		case errors.Is(err, kerr.TopicAuthorizationFailed):
			reason = "Denied, because --record needs Read permission"
		case errors.Is(err, kerr.LeaderNotAvailable) || listed && known.Leader < 0:
			reason = "Offline, without a leader"
		}
		byReason[reason] = append(byReason[reason], fmt.Sprintf("%s-%d", p.topic, p.number))
	}
	for _, reason := range slices.Sorted(maps.Keys(byReason)) {
		sentences = append(sentences, strings.TrimSuffix(reason, ".")+": "+yamltree.ListNames(slices.Sorted(slices.Values(byReason[reason]))))
	}
	return sentences
}

// emptyError says why a recording has no record: partitions that could not be read, an empty time range, or both.
func (r *Recorder) emptyError(topics []Topic) error {
	partitions := 0
	for _, t := range topics {
		partitions += t.Partitions
	}
	const cure = "choose another range with --since and --until"
	span := fmt.Sprintf("from %s to %s", r.From.Format(time.RFC3339), r.To.Format(time.RFC3339))
	reasons := strings.Join(r.UnreadReasons(), ". ")
	switch len(r.unread) {
	case 0:
		return fmt.Errorf("no record has a timestamp %s; %s", span, cure)
	case partitions:
		return fmt.Errorf("no partition could be read. %s", reasons)
	}
	return fmt.Errorf("no record of the readable partitions has a timestamp %s; %s. %d of %d partitions could not be read. %s",
		span, cure, len(r.unread), partitions, reasons)
}
