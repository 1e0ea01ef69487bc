package cli

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Goal: a loss names the brokers whose files cause it, and is unknown for a broker that cannot be asked.
// Method: the file of broker 1 has a retention of 1 s, which the topic or all brokers override. Broker 7 is fenced.
func TestLossThatDependsOnOneBroker(t *testing.T) {
	const unset, unknown = "config set brokers --delete log.retention.ms", " the loss is unknown"
	for _, tc := range []struct{ state, command, want string }{
		{"up", unset, "On broker 1: Records older than 1 s will be deleted"},
		{"up", "config set topic/orders --delete retention.ms", "On broker 1: Records older than 1 s will be deleted"},
		{"failing", unset, "On broker 1" + unknown},
		{"fenced", unset, "On broker 7" + unknown},
		{"fenced", "config set brokers log.retention.bytes=5", "On broker 7" + unknown},
		{"fenced", "config set topic/orders --delete retention.ms", "On broker 7" + unknown},
		{"fenced", "config set brokers log.retention.ms=-1", ""},
	} {
		t.Run(tc.state+" "+tc.command, func(t *testing.T) {
			app, cluster, out := newApp(t)
			if _, _, err := cluster.AddNode(1, 0); err != nil {
				t.Fatal(err)
			}
			runAll(t, app, "config set topic/orders retention.ms=-1")
			mockBrokers(cluster, tc.state, strings.Contains(tc.command, "brokers"))
			out.Reset()
			status := app.Main(t.Context(), strings.Fields(tc.command))
			if (status == 2) != (tc.want != "") || !strings.Contains(out.String(), tc.want) {
				t.Errorf("status %d, want %q in:\n%s", status, tc.want, out)
			}
		})
	}
}

func mockBrokers(cluster *kfake.Cluster, state string, hasDynamicRetention bool) {
	cluster.ControlKey(kmsg.DescribeCluster.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		response := request.ResponseKind().(*kmsg.DescribeClusterResponse)
		if state == "fenced" && request.(*kmsg.DescribeClusterRequest).IncludeFencedBrokers {
			response.Brokers = []kmsg.DescribeClusterResponseBroker{{NodeID: 7, IsFenced: true}}
		}
		return response, nil, true
	})
	cluster.ControlKey(kmsg.DescribeConfigs.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		asked := request.(*kmsg.DescribeConfigsRequest).Resources[0]
		if asked.ResourceType != kmsg.ConfigResourceTypeBroker {
			return nil, nil, false
		}
		resource := kmsg.DescribeConfigsResponseResource{ResourceType: asked.ResourceType, ResourceName: asked.ResourceName}
		add := func(value string, source kmsg.ConfigSource) {
			row := kmsg.DescribeConfigsResponseResourceConfig{Name: "log.retention.ms", Value: &value, Source: source}
			resource.Configs = append(resource.Configs, row)
		}
		if hasDynamicRetention {
			add("2592000000", kmsg.ConfigSourceDynamicDefaultBrokerConfig)
		}
		if asked.ResourceName == "1" {
			add("1000", kmsg.ConfigSourceStaticBrokerConfig)
			if state == "failing" {
				resource.ErrorCode = kerr.UnknownServerError.Code
			}
		}
		response := request.ResponseKind().(*kmsg.DescribeConfigsResponse)
		response.Resources = append(response.Resources, resource)
		return response, nil, true
	})
}
