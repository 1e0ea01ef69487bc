package cli

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/show"
	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

func (a *App) clusterCommand() *cobra.Command {
	return group("cluster", "Inspect the cluster",
		a.shows(a.clusterInfoCommand(), "cluster info", clusterInfo{}),
		a.shows(a.clusterHealthCommand(), "cluster health", clusterHealth{}))
}

type brokerRow struct {
	ID         int32       `json:"id" head:"BROKER" doc:"id of the broker"`
	Host       string      `json:"host" head:"HOST" doc:"host that it advertises"`
	Port       int32       `json:"port" head:"PORT" doc:"port that it advertises"`
	Rack       *string     `json:"rack" head:"RACK" doc:"its rack or zone"`
	Leaders    show.Share  `json:"leaders" head:"LEADS" doc:"partitions that it leads, out of all partitions"`
	Replicas   int         `json:"replicas" head:"REPLICAS" wide:"yes" doc:"how many replicas it has"`
	Controller bool        `json:"controller" head:"CONTROLLER" wide:"yes" doc:"whether it is also the active controller"`
	Size       *show.Bytes `json:"size" head:"SIZE" wide:"yes" doc:"bytes of its logs; null if it does not report them"`
}

type clusterInfo struct {
	Cluster    string      `json:"clusterId" head:"Cluster" doc:"id of the cluster"`
	Status     string      `json:"status" head:"Status" doc:"healthy or unhealthy; brokerctl cluster health says why"`
	Version    string      `json:"version" head:"Version" doc:"the Kafka release that the responding broker's APIs match"`
	Controller int32       `json:"controller" head:"Controller" doc:"id of the active controller, -1 when there is none"`
	Topics     int         `json:"topics" head:"Topics" doc:"number of topics, internal ones not counted"`
	Partitions int         `json:"partitions" head:"Partitions" doc:"number of partitions, of internal topics too"`
	InSync     show.Share  `json:"inSync" head:"In sync" doc:"in-sync replicas, out of all replicas"`
	Messages   show.Total  `json:"messages" head:"Messages" doc:"sum of end minus start offsets of all partitions; null when a leader does not respond"`
	PerSecond  *show.Total `json:"messagesPerSecond" head:"Messages/s" doc:"records written per second during --sample; null without it"`
	Size       *show.Bytes `json:"size" head:"Size" doc:"bytes of all replicas; null if no broker reports them"`
	Brokers    []brokerRow `json:"brokers" doc:"the brokers by id"`
}

func (v clusterInfo) Text(t *show.Text) {
	t.Fields(v)
	t.Gap()
	t.Table(v.Brokers, "no broker")
}

// sampleFlag is how long to watch the end offsets.
type sampleFlag struct{ durationFlag }

func (f *sampleFlag) addTo(cmd *cobra.Command) {
	cmd.Flags().Var(f, "sample", "sample for this long, such as 2s, and report the records per second")
}

func (f *sampleFlag) Set(text string) error {
	if err := f.durationFlag.Set(text); err != nil {
		return err
	}
	if f.duration > sampleMax {
		return fmt.Errorf("%s is more than %s", text, sampleMax)
	}
	return nil
}

// sampleMax keeps a sample something that one waits for.
const sampleMax = 10 * time.Minute

func (a *App) clusterInfoCommand() *cobra.Command {
	var sample sampleFlag
	cmd := &cobra.Command{
		Use: "info", Short: "Show brokers, topics, records and sizes", Args: exactly(),
		Example: "  brokerctl cluster info\n  brokerctl cluster info --sample 2s --format wide",
		RunE: a.connected(func(s *session, _ []string) error {
			view, err := s.clusterInfo(&sample)
			if err != nil {
				return err
			}
			return s.show(view)
		}),
	}
	sample.addTo(cmd)
	return cmd
}

func (s *session) clusterInfo(sample *sampleFlag) (*clusterInfo, error) {
	metadata, err := s.admin.Metadata(s.ctx)
	if err != nil {
		return nil, err
	}
	view := &clusterInfo{Cluster: metadata.Cluster, Status: "healthy", Brokers: []brokerRow{}}
	if view.Version, err = s.version(); err != nil {
		return nil, err
	}
	sizes := s.sizes()
	counts, rate, err := s.messages(metadata.Topics, sample)
	if err != nil {
		return nil, err
	}
	view.Messages, view.PerSecond = counts.sum(), rate.total()
	view.Size = sizes.total()
	_, findings, limited := s.AssessQuorum(&metadata) // last, since the connection waits for the answer
	view.Controller = metadata.Controller
	if findings = append(findings, ops.Assess(metadata, nil)...); len(findings) > 0 {
		view.Status = fmt.Sprintf("unhealthy: %s", findings[0].Problem)
	} else if limited {
		view.Status = "healthy, as far as this user can see"
	}
	leaders, replicas := map[int32]int64{}, map[int32]int{}
	for _, topic := range metadata.Topics {
		if !topic.IsInternal {
			view.Topics++
		}
		for _, p := range topic.Partitions {
			view.Partitions++
			view.InSync.Count += int64(len(p.ISR))
			view.InSync.Of += int64(len(p.Replicas))
			leaders[p.Leader]++
			for _, id := range p.Replicas {
				replicas[id]++
			}
		}
	}
	for _, b := range metadata.Brokers {
		view.Brokers = append(view.Brokers, brokerRow{
			ID: b.NodeID, Host: b.Host, Port: b.Port, Rack: b.Rack, Controller: b.NodeID == metadata.Controller,
			Leaders: show.Share{Count: leaders[b.NodeID], Of: int64(view.Partitions)}, Replicas: replicas[b.NodeID], Size: sizes.ofBroker(b.NodeID),
		})
	}
	return view, nil
}

// version guesses from the APIs of any broker what release it is like.
func (s *session) version() (string, error) {
	versions, err := s.admin.ApiVersions(s.ctx)
	if err != nil {
		return "", err
	}
	for _, v := range versions.Sorted() {
		if v.Err == nil {
			return versionText(v.VersionGuess(notEverywhere)), nil
		}
	}
	return "unknown", nil
}

// notEverywhere leaves out the APIs for clients' metrics, which Apache Kafka has where a
// plug-in receives them, those that change voters, which older releases of brokerd lack, and those for
// what brokerd does without: registered controllers, and descriptions of topologies.
var notEverywhere = kversion.SkipKeys(int16(kmsg.GetTelemetrySubscriptions), int16(kmsg.PushTelemetry),
	int16(kmsg.AddRaftVoter), int16(kmsg.RemoveRaftVoter), int16(kmsg.UnregisterController), int16(kmsg.StreamsGroupTopologyDescriptionUpdate))

// versionText turns a guess such as "v4.1" or "between v3.8 and v3.9" into words.
func versionText(guess string) string {
	if strings.Contains(guess, "unknown") {
		return "its APIs match no Kafka release"
	}
	return "Kafka " + strings.ReplaceAll(guess, "v", "")
}

// topicCounts are records, or records per second, by topic. Without a sample the rates are nil.
type topicCounts map[string]show.Count

func (c topicCounts) sum() show.Total {
	var sum show.Count
	for _, count := range c {
		sum.Add(count)
	}
	return sum.Total()
}

func (c topicCounts) total() *show.Total {
	if c == nil {
		return nil
	}
	return new(c.sum())
}

func (c topicCounts) of(topic string) *show.Total {
	if c == nil {
		return nil
	}
	return new(c[topic].Total())
}

// between counts the records from one set of offsets to another.
func between(topics kadm.TopicDetails, from, to kadm.ListedOffsets) topicCounts {
	counts := topicCounts{}
	for name, topic := range topics {
		count := show.Count{Unknown: topic.Err != nil}
		for partition := range topic.Partitions {
			if first, last := offsetOf(from, name, partition), offsetOf(to, name, partition); first != nil && last != nil {
				count.Sum += *last - *first
			} else {
				count.Unknown = true
			}
		}
		counts[name] = count
	}
	return counts
}

// messages counts the records of topics from their offsets, and with a sample how many arrive in a second.
func (s *session) messages(topics kadm.TopicDetails, sample *sampleFlag) (counts, rates topicCounts, err error) {
	if len(topics) == 0 {
		return nil, nil, nil
	}
	starts, err := s.listOffsets(s.admin.ListStartOffsets, topics)
	if err != nil {
		return nil, nil, err
	}
	ends, err := s.listOffsets(s.admin.ListEndOffsets, topics)
	if err != nil {
		return nil, nil, err
	}
	asked := s.Now()
	counts = between(topics, starts, ends)
	if sample.duration == 0 {
		return counts, nil, nil
	}
	select {
	case <-time.After(sample.duration):
	case <-s.ctx.Done():
		return nil, nil, s.ctx.Err()
	}
	later, err := s.listOffsets(s.admin.ListEndOffsets, topics)
	if err != nil {
		return nil, nil, err
	}
	elapsed := max(s.Now().Sub(asked), time.Millisecond)
	rates = between(topics, ends, later)
	for topic, grown := range rates {
		grown.Sum = grown.Sum * int64(time.Second) / int64(elapsed)
		rates[topic] = grown
	}
	return counts, rates, nil
}

// offsetLister is one of kadm's methods that list an offset of each partition.
type offsetLister func(ctx context.Context, topics ...string) (kadm.ListedOffsets, error)

// sizes are the bytes of logs that brokers told; nil when none did.
type sizes struct {
	byBroker map[int32]int64
	byTopic  map[string]int64
}

// sizes asks for the sizes of all logs. They are an ornament: an old broker or
// a missing right leaves them out.
func (s *session) sizes() *sizes {
	described, err := s.admin.DescribeAllLogDirs(s.ctx, nil)
	if s.partly("the sizes", err) != nil {
		return nil
	}
	out := &sizes{map[int32]int64{}, map[string]int64{}}
	described.Each(func(d kadm.DescribedLogDir) {
		if d.Err != nil {
			s.incomplete(fmt.Sprintf("the size of %s on broker %d", d.Dir, d.Broker), d.Err)
			return
		}
		out.byBroker[d.Broker] += d.Size()
		d.Topics.Each(func(p kadm.DescribedLogDirPartition) { out.byTopic[p.Topic] += p.Size })
	})
	return out
}

func (z *sizes) ofBroker(id int32) *show.Bytes {
	if z == nil {
		return nil
	}
	return known(z.byBroker, id)
}

func (z *sizes) ofTopic(name string) *show.Bytes {
	if z == nil {
		return nil
	}
	return known(z.byTopic, name)
}

func known[K comparable](sizes map[K]int64, key K) *show.Bytes {
	if size, ok := sizes[key]; ok {
		return new(show.Bytes(size))
	}
	return nil
}

func (z *sizes) total() *show.Bytes {
	if z == nil || len(z.byBroker) == 0 {
		return nil
	}
	sum := int64(0)
	for _, size := range z.byBroker {
		sum += size
	}
	return new(show.Bytes(sum))
}
