package cli

import (
	"encoding/base64"
	"slices"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
)

func (a *App) topicCommand() *cobra.Command {
	return group("topic", "Create, inspect, change and delete topics",
		a.shows(a.topicListCommand(), "topic list", topicList{}),
		a.shows(a.topicDescribeCommand(), "topic describe", topicDescriptions{}),
		a.shows(a.topicCreateCommand(), "topic create", topicResults{}),
		a.shows(a.topicDeleteCommand(), "topic delete", topicResults{}),
		a.shows(a.topicAlterConfigCommand(), "topic alter-config", topicResults{}),
		a.shows(a.topicAddPartitionsCommand(), "topic add-partitions", topicResults{}),
		a.shows(a.topicCompactionCommand(), "topic compaction", topicResults{}),
		a.shows(a.topicRetentionCommand(), "topic retention", topicResults{}),
		a.shows(a.topicReplicationFactorCommand(), "topic replication-factor", reassignPlan{}),
		a.shows(a.topicDeleteRecordsCommand(), "topic delete-records", deletedRecords{}))
}

type topicRow struct {
	Name       string      `json:"name" head:"TOPIC" doc:"name of the topic"`
	Partitions int         `json:"partitions" head:"PARTITIONS" doc:"number of partitions"`
	Replicas   int         `json:"replicationFactor" head:"REPLICAS" doc:"replicas of its first partition"`
	InSync     show.Share  `json:"inSync" head:"IN SYNC" doc:"in-sync replicas, out of all its replicas"`
	Messages   show.Total  `json:"messages" head:"MESSAGES" doc:"sum of end minus start offsets; null when a leader does not respond"`
	PerSecond  *show.Total `json:"messagesPerSecond" head:"PER SECOND" doc:"records written per second during --sample; null without it"`
	Size       *show.Bytes `json:"size" head:"SIZE" wide:"yes" doc:"bytes of all its replicas; null if no broker reports them"`
	Internal   bool        `json:"internal" head:"INTERNAL" wide:"yes" doc:"whether it is an internal topic"`
	ID         string      `json:"id" head:"ID" wide:"yes" doc:"its UUID in Kafka's notation; empty for old brokers"`
}

type topicList struct {
	Topics []topicRow `json:"topics" doc:"the topics by name"`
}

func (l topicList) Text(t *show.Text) {
	t.Table(l.Topics, "no topic that this user can see; brokerctl topic create NAME creates one")
}

func (a *App) topicListCommand() *cobra.Command {
	var sample sampleFlag
	var internal bool
	cmd := &cobra.Command{
		Use: "list [TOPIC...]", Short: "List topics with partitions, replicas and records", ValidArgsFunction: a.completeTopics,
		Example: "  brokerctl topic list --sample 2s\n  brokerctl topic list --format json | jq -r '.topics[].name'",
		RunE: a.connected(func(s *session, args []string) error {
			topics, err := s.LookupTopics(args)
			if err != nil {
				return err
			}
			if !internal && len(args) == 0 {
				topics = slices.DeleteFunc(topics, func(t kadm.TopicDetail) bool { return t.IsInternal })
			}
			rows, err := s.topicRows(topics, &sample)
			if err != nil {
				return err
			}
			return s.show(topicList{rows})
		}),
	}
	sample.addTo(cmd)
	cmd.Flags().BoolVar(&internal, "internal", false, "also list internal topics")
	return cmd
}

func (s *session) topicRows(topics []kadm.TopicDetail, sample *sampleFlag) ([]topicRow, error) {
	details := kadm.TopicDetails{}
	for _, t := range topics {
		details[t.Topic] = t
	}
	counts, rate, err := s.messages(details, sample)
	if err != nil {
		return nil, err
	}
	sizes := s.sizes()
	rows := make([]topicRow, 0, len(topics))
	for _, t := range topics {
		row := topicRow{
			Name: t.Topic, Partitions: len(t.Partitions), Replicas: t.Partitions.NumReplicas(), Internal: t.IsInternal,
			Messages: counts[t.Topic].Total(), PerSecond: rate.of(t.Topic), Size: sizes.ofTopic(t.Topic),
		}
		if t.ID != (kadm.TopicID{}) {
			// Kafka's notation is not that of the client.
			row.ID = base64.RawURLEncoding.EncodeToString(t.ID[:])
		}
		for _, p := range t.Partitions {
			row.InSync.Count += int64(len(p.ISR))
			row.InSync.Of += int64(len(p.Replicas))
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// topicResult is what became of a change to one topic.
type topicResult struct {
	Topic  string `json:"topic" head:"TOPIC" doc:"name of the topic"`
	Result string `json:"result" head:"RESULT" doc:"a description of what was done"`
}

type topicResults struct {
	Dry     bool          `json:"dryRun" doc:"whether nothing was changed"`
	Results []topicResult `json:"results" doc:"the result for each topic"`
}

func (r topicResults) Text(t *show.Text) {
	suffix := ""
	if r.Dry {
		suffix = " (dry run, nothing was changed)"
	}
	for _, result := range r.Results {
		t.Line("%s: %s%s", result.Topic, result.Result, suffix)
	}
}

// showResults prints what was done and then returns the first failure: half of a
// change must not go unsaid.
func (a *App) showResults(dry bool, results []topicResult, failed error) error {
	if len(results) > 0 {
		if err := a.show(topicResults{dry, results}); err != nil {
			return err
		}
	}
	return failed
}
