package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/kafka/problem"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

type clusterHealth struct {
	Healthy      bool          `json:"healthy" head:"Healthy" doc:"whether no problem was found"`
	Brokers      show.Share    `json:"brokers" head:"Brokers" doc:"brokers that responded, out of those that the cluster lists"`
	Controller   int32         `json:"controller" head:"Controller" doc:"id of the active controller, -1 when there is none"`
	Controllers  *show.Share   `json:"controllers" head:"Controllers" doc:"controllers in contact with the active one, out of all; null if the cluster does not report them"`
	Leaders      show.Share    `json:"leaders" head:"With leader" doc:"partitions with a leader, out of all"`
	InSync       show.Share    `json:"inSync" head:"In sync" doc:"in-sync replicas, out of all replicas"`
	Preferred    show.Share    `json:"preferredLeaders" head:"Preferred" doc:"partitions led by their preferred replica, out of all; fewer is not a problem"`
	Limited      bool          `json:"limited" doc:"whether the user lacks DESCRIBE on the cluster, so that topics may be missing"`
	Findings     []ops.Finding `json:"findings" doc:"the problems, worst first"`
	FindingCount int           `json:"findingCount" doc:"the number of problems; findings holds the first 1000"`
}

// findingsMax bounds what is printed; the count is told.
const findingsMax = 1000

func (v clusterHealth) Text(t *show.Text) {
	t.Fields(v)
	if len(v.Findings) > 0 {
		t.Gap()
		t.Table(v.Findings, "")
	}
	if more := v.FindingCount - len(v.Findings); more > 0 {
		t.Line("and %d more", more)
	}
	if v.Limited {
		t.Gap()
		t.Line("The user lacks DESCRIBE on the cluster: only the topics that it can see were checked.")
	}
}

func (a *App) clusterHealthCommand() *cobra.Command {
	return &cobra.Command{
		Use: "health", Short: "Check brokers, leaders and replicas; exit with 1 if there is a problem", Args: exactly(),
		Long: "Check that every broker responds, that there is an active controller, and that every\npartition has a leader " +
			"and all its replicas in sync. Each broker with tiered records must\nreturn one of them. The exit status is 1 " +
			"if there is a problem, so a script can wait:\nuntil brokerctl " +
			"cluster health; do sleep 1; done",
		RunE: a.connected(func(s *session, _ []string) error {
			view, err := s.clusterHealth()
			if err != nil {
				return err
			}
			if err := s.show(view); err != nil {
				return err
			}
			if !view.Healthy {
				return &problem.Problem{Status: problem.StatusRefused, Err: errSaid}
			}
			return nil
		}),
	}
}

func (s *session) clusterHealth() (*clusterHealth, error) {
	metadata, err := s.admin.Metadata(s.ctx)
	if err != nil {
		return nil, err
	}
	view := &clusterHealth{Findings: []ops.Finding{}}
	findings := ops.DownBrokers(metadata)
	view.Brokers.Of = int64(len(findings))
	for _, b := range metadata.Brokers {
		view.Brokers.Of++
		if err := s.reach(b.NodeID); err != nil {
			findings = append(findings, ops.Finding{Problem: "broker unreachable", Where: fmt.Sprintf("broker %d", b.NodeID), Detail: fmt.Sprintf("%s:%d: %s", b.Host, b.Port, s.client.Reason(err))})
			continue
		}
		view.Brokers.Count++
	}
	minimums, err := s.minimumsInSync(metadata.Topics)
	if err != nil {
		return nil, err
	}
	controllers, silent, limited := s.AssessQuorum(&metadata) // last, since the connection waits for the answer
	view.Controller, view.Controllers, view.Limited = metadata.Controller, controllers, limited
	findings = slices.Concat(findings, silent, ops.Assess(metadata, minimums))
	if len(findings) == 0 { // a partition without a leader would keep the requests waiting
		findings = s.assessObjectStore(metadata.Topics)
	}
	for _, topic := range metadata.Topics {
		for _, p := range topic.Partitions {
			view.Leaders.Of++
			view.Preferred.Of++
			if p.Leader >= 0 {
				view.Leaders.Count++
			}
			if len(p.Replicas) > 0 && p.Leader == p.Replicas[0] {
				view.Preferred.Count++
			}
			view.InSync.Count += int64(len(p.ISR))
			view.InSync.Of += int64(len(p.Replicas))
		}
	}
	view.FindingCount = len(findings)
	view.Healthy = len(findings) == 0
	view.Findings = append(view.Findings, findings[:min(len(findings), findingsMax)]...)
	return view, nil
}

// assessObjectStore checks the tiered topics that the user may describe and read.
func (s *session) assessObjectStore(topics kadm.TopicDetails) []ops.Finding {
	configs, _ := survey.Configs(s.ctx, s.client.Client, kmsg.ConfigResourceTypeTopic, topics.Names(), ops.RemoteStorage)
	tiered := lists.Filter(topics.Names(), func(name string) bool { return configs[name][ops.RemoteStorage].Value == "true" })
	if len(tiered) == 0 {
		return nil
	}
	starts, startsErr := s.admin.ListStartOffsets(s.ctx, tiered...)
	localStarts, localErr := s.admin.ListLocalLogStartOffsets(s.ctx, tiered...)
	if err := cmp.Or(startsErr, localErr); err != nil {
		s.incomplete("the check of the object store", err)
	}
	return s.AssessObjectStore(topics, ops.TieredOffsets{Starts: starts, LocalStarts: localStarts})
}

// reach asks one broker for its APIs, which every user may.
func (s *session) reach(id int32) error {
	ctx, cancel := context.WithTimeout(s.ctx, s.client.Timeout())
	defer cancel()
	_, err := s.client.Broker(int(id)).Request(ctx, askVersions())
	return err
}

// askVersions is a request for a broker's APIs and features.
func askVersions() *kmsg.ApiVersionsRequest {
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName, req.ClientSoftwareVersion = "brokerctl", "1" // Kafka refuses a client without a name
	return req
}

// minimumsInSync reads min.insync.replicas of the topics that miss a replica;
// nobody else can be below it.
func (s *session) minimumsInSync(topics kadm.TopicDetails) (map[string]int, error) {
	var names []string
	for _, topic := range topics.Sorted() {
		for _, p := range topic.Partitions {
			if len(p.ISR) < len(p.Replicas) {
				names = append(names, topic.Topic)
				break
			}
		}
	}
	out := map[string]int{}
	if len(names) == 0 {
		return out, nil
	}
	configs, err := s.admin.DescribeTopicConfigs(s.ctx, names...)
	if err != nil {
		return nil, err
	}
	for _, resource := range configs {
		for _, entry := range resource.Configs {
			if minimum, err := strconv.Atoi(entry.MaybeValue()); entry.Key == "min.insync.replicas" && err == nil {
				out[resource.Name] = minimum
			}
		}
	}
	return out, nil
}
