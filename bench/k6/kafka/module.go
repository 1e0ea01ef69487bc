// Package kafka is the k6 module k6/x/kafka: producers, consumers and an admin
// client for load tests, in the shape that users of xk6-kafka v2 know, on
// franz-go.
//
// What it does differently, on purpose: producers wait for all in-sync replicas
// unless told otherwise; producers of the same configuration share one client
// over all VUs; records can be generated in Go at a given rate, their latency
// counted from the intended send in a histogram of fixed size, since a k6 Trend
// keeps every sample; acknowledged records are verified at the end; every wait has an end.
package kafka

import (
	"maps"
	"sync"
	"time"

	"github.com/grafana/sobek"
	"go.k6.io/k6/js/common"
	"go.k6.io/k6/js/modules"

	"github.com/windtunnel/windtunnel/bench/internal/loadtest"
)

func init() { modules.Register("k6/x/kafka", New()) }

// Root is what all VUs of a test share.
type Root struct {
	clients       *clients
	created       sync.Once
	run           *run
	runErr        error
	compatibility *sharedCompatibility
}

var _ modules.Module = (*Root)(nil)

// New returns the module.
func New() *Root { return &Root{clients: newClients(), compatibility: &sharedCompatibility{}} }

// instance is the module in one VU.
type instance struct {
	root    *Root
	vu      modules.VU
	metrics *kafkaMetrics
	env     variables
	compatibility
}

// NewModuleInstance implements modules.Module.
func (r *Root) NewModuleInstance(vu modules.VU) modules.Instance {
	m, err := registerMetrics(vu)
	if err != nil {
		common.Throw(vu.Runtime(), err)
	}
	r.created.Do(func() { r.run, r.runErr = newRun(vu, m, r.clients) })
	if r.runErr != nil {
		common.Throw(vu.Runtime(), r.runErr)
	}
	r.run.watchIterations(vu)
	i := &instance{root: r, vu: vu, metrics: m, env: vu.InitEnv().RuntimeOptions.Env}
	i.compatibility = newCompatibility(vu, r.compatibility)
	return i
}

// Exports implements modules.Instance.
func (i *instance) Exports() modules.Exports {
	named := map[string]any{
		"Producer": i.newProducer, "Consumer": i.newConsumer, "AdminClient": i.newAdminClient,
		// The names before v2.
		"Writer": i.newProducer, "Reader": i.newConsumer, "Connection": i.newConnection,
		"latencies":     i.root.run.latencies,
		"skipThreshold": i.root.run.skipThreshold,
		// Thresholds that a load test should have whatever it tests: without the
		// first one, load that was never offered passes as success.
		"DEFAULT_THRESHOLDS": map[string][]string{
			"dropped_iterations": {"count==0"}, "kafka_writer_error_count": {"count==0"}, "kafka_reader_error_count": {"count==0"},
			loadtest.MetricLost: {"count==0"}, loadtest.MetricUnverified: {"count==0"}, loadtest.MetricNotLinearizable: {"count==0"},
			loadtest.MetricScriptErrors: {"count==0"}, loadtest.MetricIdleConsumers: {"count==0"},
			loadtest.MetricDuplicated + "{idempotent:true}": {"count==0"}, loadtest.MetricReordered + "{idempotent:true}": {"count==0"},
		},
	}
	maps.Copy(named, constants)
	maps.Copy(named, i.compatibilityExports())
	return modules.Exports{Named: named}
}

// object makes a Go value the JavaScript object of a constructor call.
func (i *instance) object(call sobek.ConstructorCall, v any) *sobek.Object {
	o := i.vu.Runtime().ToValue(v).ToObject(i.vu.Runtime())
	if err := o.SetPrototype(call.This.Prototype()); err != nil {
		i.throw(err)
	}
	return o
}

// throw ends the JavaScript call with an exception.
func (i *instance) throw(err error) { common.Throw(i.vu.Runtime(), err) }

// constants are xk6-kafka's, those too that a constructor refuses: what a script imports and
// nobody exports is null, and counts as not given.
var constants = map[string]any{
	"CODEC_GZIP": "gzip", "CODEC_SNAPPY": "snappy", "CODEC_LZ4": "lz4", "CODEC_ZSTD": "zstd",
	"NONE": "none", "SASL_PLAIN": "sasl_plain", "SASL_SSL": "sasl_ssl",
	"SASL_SCRAM_SHA256": "sasl_scram_sha256", "SASL_SCRAM_SHA512": "sasl_scram_sha512",
	"SASL_AWS_IAM": "sasl_aws_iam", "SASL_AZURE_ENTRA": "sasl_azure_entra", "SASL_GSSAPI": "sasl_gssapi", "SASL_GCP_OAUTH": "sasl_gcp_oauth",
	"TLS_1_0": "tlsv1.0", "TLS_1_1": "tlsv1.1", "TLS_1_2": "tlsv1.2", "TLS_1_3": "tlsv1.3",
	"ISOLATION_LEVEL_READ_UNCOMMITTED": "isolation_level_read_uncommitted",
	"ISOLATION_LEVEL_READ_COMMITTED":   "isolation_level_read_committed",
	"START_OFFSETS_FIRST_OFFSET":       "start_offsets_first_offset", "START_OFFSETS_LAST_OFFSET": "start_offsets_last_offset",
	"FIRST_OFFSET": "start_offsets_first_offset", "LAST_OFFSET": "start_offsets_last_offset",
	"BALANCER_ROUND_ROBIN": "balancer_roundrobin", "BALANCER_MURMUR2": "balancer_murmur2",
	"BALANCER_LEAST_BYTES": "balancer_leastbytes", "BALANCER_HASH": "balancer_hash", "BALANCER_CRC32": "balancer_crc32",
	"GROUP_BALANCER_RANGE": "group_balancer_range", "GROUP_BALANCER_ROUND_ROBIN": "group_balancer_round_robin",
	"GROUP_BALANCER_COOPERATIVE_STICKY": "group_balancer_cooperative_sticky", "GROUP_BALANCER_RACK_AFFINITY": "group_balancer_rack_affinity",
	"NANOSECOND": int64(time.Nanosecond), "MICROSECOND": int64(time.Microsecond), "MILLISECOND": int64(time.Millisecond),
	"SECOND": int64(time.Second), "MINUTE": int64(time.Minute), "HOUR": int64(time.Hour),
}
