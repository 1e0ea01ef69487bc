package prometheus

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Declared is what the files say about the identity of their cluster. What is unknown is empty.
type Declared struct {
	Name, Namespace string
	// Environment is that of the files' directory, such as prod.
	Environment string
	// ManagedBy is as in [inventory.Cluster].
	ManagedBy string
}

var (
	// nameLabels hold the name of a Kafka cluster. A label such as cluster often names the Kubernetes cluster instead.
	nameLabels      = []string{"strimzi_io_cluster", "kafka_cluster", "msk_cluster", "kafka_cluster_alias", "kafka_cluster_name"}
	namespaceLabels = []string{"namespace", "kubernetes_namespace", "exported_namespace", "k8s_namespace_name"}
)

// conflict is a label that contradicts the files.
type conflict struct {
	label matcher
	text  string
}

// isNamedBy reports whether a candidate has the declared name in a label, and no label that contradicts the files.
func (d Declared) isNamedBy(c *candidate) bool {
	hasName := func(t target) bool { return t.mskName() == d.mskName() || t.hasValue(clusterLabels, d.Name) }
	return d.Name != "" && slices.ContainsFunc(c.targets, hasName) && len(d.conflictsWith(c)) == 0
}

func (t target) hasValue(labels []string, value string) bool {
	return slices.ContainsFunc(t.matchersOf(labels), func(m matcher) bool { return m.value == value })
}

// mskName is the name as the hosts of MSK spell it.
func (d Declared) mskName() string { return strings.ToLower(strings.ReplaceAll(d.Name, "-", "")) }

// hasRealName is false for a name that the running cluster does not know, such as a Compose service or a Terraform address.
func (d Declared) hasRealName() bool {
	isResource := slices.Contains([]string{inventory.ByStrimzi, inventory.ByConfluent, inventory.ByMSK}, d.ManagedBy)
	return isResource && d.Name != "" && !strings.Contains(d.Name, ".")
}

func (d Declared) conflictsWith(c *candidate) (list []conflict) {
	for _, t := range c.targets {
		for _, label := range t.cluster() {
			stated := d.contradictedBy(label, t, c.naming)
			if stated == "" {
				continue
			}
			seen := label.String()
			if label.name == "instance" {
				seen = fmt.Sprintf("the MSK name %q", t.mskName())
			}
			list = lists.AppendNew(list, conflict{label, fmt.Sprintf("the series have %s, and the files have %s", seen, stated)})
		}
	}
	return list
}

// contradictedBy returns the statement of the files that one label of a target contradicts, or "".
func (d Declared) contradictedBy(label matcher, t target, n naming) string {
	isOtherHost := label.name == "instance" && t.mskName() != d.mskName()
	isOtherName := slices.Contains(nameLabels, label.name) && !t.hasValue(nameLabels, d.Name)
	if d.hasRealName() && (isOtherHost || isOtherName) {
		return "the cluster " + d.Name
	}
	// An exporter that is a client may run in any namespace, unless Strimzi runs it.
	isBesideBrokers := n.hasMBeans() || t["strimzi_io_cluster"] != ""
	isOtherNamespace := slices.Contains(namespaceLabels, label.name) && !t.hasValue(namespaceLabels, d.Namespace)
	if d.Namespace != "" && isBesideBrokers && isOtherNamespace {
		return "the namespace " + d.Namespace
	}
	if label.value == d.Name || label.value == d.Namespace {
		return ""
	}
	stated := cmp.Or(d.Environment, userfile.EnvironmentNamed(d.Name), userfile.EnvironmentNamed(d.Namespace))
	if seen := userfile.EnvironmentNamed(label.value); stated != "" && seen != "" && seen != stated {
		return "the environment " + stated
	}
	return ""
}
