package check

import (
	"os"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/advisor/internal/setting"
	"github.com/windtunnel/windtunnel/reports"
)

// The loss of a cluster's only zone is a risk. For Compose it is a gap, because no drill loses the host.
func TestOneZone(t *testing.T) {
	o := optionsFor(1, "zone-cut-off", "noise-disk")
	c := findRisks(small("cluster.zones=1"), o)
	wantReport(t, c, reports.Fail, "zones:cluster")
	if cure := c.Report.Findings[0].Cure.Text; !strings.Contains(cure, "Spread the controllers") {
		t.Error(cure)
	}
	c = findRisks(small("cluster.zones=1", "cluster.managed_by=compose"), o)
	wantReport(t, c, reports.Inconclusive)
	if !strings.Contains(strings.Join(c.Report.NotRead, " "), "one host") || c.Report.Cluster != "3 brokers on one host" {
		t.Error(textOf(&c.Report))
	}
}

// MSK in two zones passes if each zone has enough replicas, since the quorum is the provider's.
func TestManagedQuorum(t *testing.T) {
	weakness{file: terraformFile, sound: `, "subnet-c"`}.plant(t)
	s := imported("terraform")
	s.Topics[0].ReplicationFactor = 4
	s.Workload.Consumers = nil
	o := optionsFor(1, "zone-power-loss")
	o.Given = map[string]string{"acks": "all"}
	wantReport(t, findRisks(s, o), reports.Pass)
}

// Goal: the first screen names the line of a value that keeps the check from passing.
func TestUnknownValueHasItsPlace(t *testing.T) {
	place := setting.Place{File: springFile, Line: weakness{file: springFile, sound: "acks: all", weak: "acks: ${ACKS}"}.plant(t)}
	c := findRisks(imported("helm", "spring"), optionsFor(1, "broker-crash"))
	wantReport(t, c, reports.Inconclusive)
	if text := NewScreen(Terminal{}).Rest(&c.Report); !strings.Contains(text, place.Location()+" is unknown") {
		t.Error(text)
	}
}

// A property whose value is not known keeps the check from passing, if that property can decide a drill.
func TestUnresolvedSettings(t *testing.T) {
	for property, want := range map[string]reports.Verdict{
		"enable.idempotence: ${SAFE}": reports.Inconclusive,
		"max.block.ms: ${WAIT:60000}": reports.Inconclusive,
		"linger.ms: ${LINGER}":        reports.Pass,
	} {
		t.Run(property[:strings.Index(property, ":")], func(t *testing.T) {
			place := setting.Place{File: springFile, Line: weakness{file: springFile, sound: "linger.ms: 5", weak: property}.plant(t)}
			s, o := imported("helm", "spring"), optionsFor(1, "noise-disk")
			c := findRisks(s, o)
			wantReport(t, c, want)
			if text := textOf(&c.Report); want != reports.Pass && !strings.Contains(text, place.Location()) {
				t.Error(text)
			}
			o.Given = map[string]string{unresolvedSettings.key: "harmless"}
			wantReport(t, findRisks(s, o), reports.Pass)
		})
	}
}

// A release that ignores unclean elections shows no loss, so a note warns about the upgrade.
func TestDormantUncleanElections(t *testing.T) {
	for release, want := range map[string]bool{"3.7": true, "3.9": false} {
		r := must(New(small("cluster.release="+release, "cluster.brokers.config."+setting.Unclean+"=true"), optionsFor(1, "stale-broker"))).Report
		if strings.Contains(strings.Join(r.Notes, " "), "after an upgrade") != want {
			t.Errorf("%s: %q", release, r.Notes)
		}
	}
}

// One bootstrap broker is a risk for a producer alone, and for a consumer alone.
func TestOneBootstrapBroker(t *testing.T) {
	o := optionsFor(1, "bootstrap-down")
	wantReport(t, findRisks(small("workload.producers.shop.one_bootstrap=true"), o), reports.Fail, "bootstrap-servers:shop")
	wantReport(t, findRisks(small("workload.consumers.billing.one_bootstrap=true"), o), reports.Fail, "bootstrap-servers:billing")
}

// An assumption names its topics. The brokers' stated default is no assumption for a topic that they create.
func TestScopeOfAssumptions(t *testing.T) {
	t.Chdir(t.TempDir())
	must(0, os.WriteFile("application.properties", []byte("mp.messaging.incoming.orders.topic=orders"), 0o600))
	for creates, isAssumed := range map[string]bool{"true": false, "false": true} {
		must(0, os.WriteFile("values.yaml", []byte("kraft: { enabled: true }\n"+
			"overrideConfiguration: { default.replication.factor: 3, auto.create.topics.enable: "+creates+" }"), 0o600))
		text := textOf(&findRisks(imported("."), optionsFor(1, "noise-disk")).Report)
		if strings.Contains(text, "factor is 3 for topic orders.") != isAssumed || !strings.Contains(text, "acks=all for topic orders.") {
			t.Error(text)
		}
	}
}
