package console

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/cmd/brokerctl/internal/ops"
	"github.com/windtunnel/windtunnel/internal/kafka/remotelog"
	"github.com/windtunnel/windtunnel/internal/kafka/survey"
)

// Goal: the page of a tiered topic counts the remote bytes of each partition once, and does not show 0 for brokers that report none.
func TestTieredTopicPage(t *testing.T) {
	f := newFixture(t, Options{})
	s := f.poll()
	if strings.Contains(f.get("/topics/orders"), "Remote") {
		t.Error("a topic that is not tiered has a remote size")
	}
	expect := func(want string) {
		f.monitor.readRemoteUsage(t.Context(), s)
		if page := f.get("/topics/orders"); !strings.Contains(page, "Remote size</span><b>"+want) {
			t.Errorf("the remote size is not %s:\n%s", want, page)
		}
	}
	s.configs["orders"] = survey.Config{ops.RemoteStorage: {Value: "true"}}
	expect("unknown")
	f.cluster.ControlKey(kmsg.DescribeLogDirs.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		f.cluster.KeepControl()
		topic := kmsg.DescribeLogDirsResponseDirTopic{Topic: "orders"}
		for number := range int32(3) {
			p := kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: number}
			p.UnknownTags.Set(remotelog.UsageTag, (&remotelog.Usage{RemoteBytes: 100, LagBytes: 7}).AppendTo(nil))
			topic.Partitions = append(topic.Partitions, p)
		}
		dir := kmsg.DescribeLogDirsResponseDir{Topics: []kmsg.DescribeLogDirsResponseDirTopic{topic}}
		return &kmsg.DescribeLogDirsResponse{Version: request.GetVersion(), Dirs: []kmsg.DescribeLogDirsResponseDir{dir}}, nil, true
	})
	expect("300 B <small>21 B to upload")
}
