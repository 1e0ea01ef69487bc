package size

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/windtunnel/windtunnel/importer"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// Goal: no edit leaves a running cluster with less capacity than both today's and the recommended one have.
func TestPatchIsSafeOnTheWay(t *testing.T) {
	const cluster = `resource "aws_msk_cluster" "shop" {
  cluster_name           = "shop"
  number_of_broker_nodes = %d
  broker_node_group_info {
    instance_type  = "kafka.%s"
    client_subnets = ["a", "b", "c"]
    storage_info {
      ebs_storage_info { volume_size = 10 }
    }
  }
}
`
	for _, c := range []struct {
		brokers            int
		machine            string
		options            Options
		edited, not, words string
	}{
		{3, "m5.large", Options{Machines: []string{"m7g.2xlarge"}}, `+    instance_type  = "kafka.m7g.2xlarge"`, "broker_nodes = 6", "restarts"},
		{3, "m5.xlarge", Options{Machines: []string{"m7g.large"}}, "+  number_of_broker_nodes = 9", "+    instance_type", "once the new brokers"},
		{6, "m5.large", Options{Machines: []string{"m7g.2xlarge"}}, "+    instance_type", "+  number_of_broker_nodes", "without partitions"},
		{3, "m5.large", Options{Service: "ec2"}, "", "+  ", "Another service needs a new cluster"},
	} {
		t.Chdir(t.TempDir())
		must(0, os.WriteFile("main.tf", fmt.Appendf(nil, cluster, c.brokers, c.machine), 0o600))
		imported := must(importer.ReadEach([]string{"."}, importer.Options{})).Deployments[0].Scenario
		text, _, err := Load{Bytes: 1e4}.Scenario(imported, "imported")
		s := must(spec.Load(must(text, err), "imported"))
		r := must(find(&toy{cores: 18}, s, quickly(c.options)))
		r.MakePatch(importer.PatchSource{Scenario: s, Root: must(os.Getwd())})
		if patch := string(r.Patch.Text()); !strings.Contains(patch, c.edited) || strings.Contains(patch, "\n"+c.not) {
			t.Errorf("%+v:\n%s", c, patch)
		}
		wantText(t, r.String(), c.words)
	}
}

// Goal: a scenario's own file gets the new size.
func TestPatchOfAScenario(t *testing.T) {
	t.Chdir(t.TempDir())
	must(0, os.WriteFile("small.yaml", []byte(small), 0o600))
	s := smallWith()
	r := must(find(&toy{cores: 18}, s, quickly(Options{})))
	r.MakePatch(importer.PatchSource{Scenario: s, Root: must(os.Getwd())})
	wantText(t, string(r.Patch.Text()), "+ brokers: { per_zone: 3, machine: kafka.m7g.large }", "+ disks: { capacity: 40GiB }")
}
