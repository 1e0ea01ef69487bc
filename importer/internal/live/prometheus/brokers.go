package prometheus

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// unevenFactor times the mean is the load of a broker that an even placement understates.
const unevenFactor = 1.3

// readBrokers reads their number and their usage.
func (r *reader) readBrokers(ctx context.Context) (err error) {
	value := func(expression string, at time.Time) (v float64) {
		if err == nil {
			v, err = r.value(ctx, expression, at)
		}
		return v
	}
	if !r.naming.hasMBeans() {
		r.Brokers = count(value("max("+r.selector(brokerCount)+")", r.To))
		return err
	}
	r.Brokers = count(value("count("+r.once(r.selector(r.naming.brokerGauge("PartitionCount")))+")", r.To))
	// Bitnami's rules leave the version in the label of the request.
	produce := func(m metric) metric { return m.where("request", "=~", "Produce(, version=.*)?") }
	u, total := &r.Usage, r.Total()
	u.ProduceRequests = value("sum("+r.once(r.rate(produce(r.naming.counter(requestBean, "Requests"))), "request", "version")+")", r.Peak)
	u.ProduceMillis = value("avg("+r.once(r.selector(produce(r.naming.median(requestBean, "TotalTimeMs"))))+" > 0)", r.Peak)
	u.Cores = value("max("+r.coresInUse()+")", r.Peak)
	copied := r.naming.brokerCounter("ReplicationBytesIn")
	copiedBytes := value("sum("+r.once(r.rate(copied))+")", r.Peak)
	isCopied := slices.ContainsFunc(r.Topics, func(t Topic) bool { return t.Replicas != 1 })
	if r.HasBytesOut && (copiedBytes > 0 || !isCopied) {
		u.NetworkBytes = total.BytesIn + total.BytesOut + copiedBytes
	}
	busiest := value("max(sum without (topic) ("+r.once(r.rate(r.naming.written()), "topic")+"))", r.Peak)
	if mean := total.BytesIn / float64(r.Brokers); busiest > unevenFactor*mean {
		r.Warn(fact.Origin{}, "At the peak, one broker received %.1f times the mean of all brokers. Unless --brokers or a file places the "+
			"partitions, the scenario spreads them evenly, which is kinder.", busiest/mean)
	}
	return err
}

// coresInUse has a series for each broker.
func (r *reader) coresInUse() string {
	var machines []string
	for _, t := range r.targets {
		if address := string(t["instance"]); mskAddress.MatchString(address) {
			machines = lists.AppendNew(machines, regexp.QuoteMeta(strings.TrimSuffix(address, "11001")+"11002"))
		}
	}
	if len(machines) > 0 { // MSK has a node exporter beside each broker, in a job of its own
		busy := matchers{{"instance", "=~", strings.Join(machines, "|")}, {"mode", "!~", "idle|iowait|steal"}}
		return "sum by (instance) (max by (instance, cpu, mode) (rate(node_cpu_seconds_total" + busy.String() + r.window(1) + ")))"
	}
	// An exporter that is no agent in the broker's JVM reports its own processor time.
	separate := metric{name: "jmx_exporter_build_info"}.where("name", "=~", ".*(httpserver|standalone).*")
	return r.rate(metric{name: "process_cpu_seconds_total"}) + " and ignoring (topic, name) " + r.selector(r.naming.written()) +
		" unless on (instance) " + r.selector(separate)
}
