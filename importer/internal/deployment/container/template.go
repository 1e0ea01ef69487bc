package container

import (
	"path/filepath"
	"regexp"
	"slices"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/helm"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Only Helm can render the workloads of a chart. But a single broker is a risk whatever the rest of its template says.

var (
	configuresNode = regexp.MustCompile(`(?i:advertised[._]listeners)|KAFKA_(CFG_)?(BROKER_ID|NODE_ID|PROCESS_ROLES|ADVERTISED_HOST_NAME)`)
	usesZooKeeper  = regexp.MustCompile(`(?i)zookeeper[._]connect`)
	usesKRaft      = regexp.MustCompile(`(?i)process[._]roles`)
	listens        = regexp.MustCompile(`containerPort: *"?[12]?9092\b`)
	mayListen      = regexp.MustCompile(`containerPort: *"?([12]?9092\b|\{\{)`)
)

// brokerImageOf returns nil if no image of a workload may be that of a broker.
func brokerImageOf(o helm.Outline) *tree.Node {
	return lists.First(o.Images, func(image *tree.Node) bool {
		c := Container{Image: image}
		return c.mayBeKafka() || c.isNamedAsBroker()
	})
}

// ReadLoneBrokers offers a cluster for each template that has one pod of Kafka, unless another template may add nodes to that cluster.
func (r Reader) ReadLoneBrokers(charts *helm.Reader, files []userfile.File) {
	var outlines []helm.Outline
	for _, f := range files {
		if !charts.IsTemplateOfChart(f) {
			continue
		}
		configures := configuresNode.MatchString(f.Text)
		if !configures && !mayListen.MatchString(f.Text) {
			continue
		}
		o, isFound := charts.OutlineOf(f)
		if !isFound {
			continue
		}
		isBroker := listens.MatchString(o.Text) && brokerImageOf(o) != nil
		if isBroker && !configures {
			charts.NoteBrokersOf(o)
		}
		if configures || isBroker {
			outlines = append(outlines, o)
		}
	}
	for _, o := range outlines {
		mayJoin := func(other helm.Outline) bool {
			a, b := o.Template.Name, other.Template.Name
			return a != b && fact.MayEqual(r.EnvironmentOf(a), r.EnvironmentOf(b)) && !r.AreApart(a, b)
		}
		image := brokerImageOf(o)
		if image == nil || o.Replicas.String() != "1" || slices.ContainsFunc(outlines, mayJoin) {
			continue
		}
		charts.NoteVariantsOf(o)
		at := o.Template.At(0)
		r.Offer(inventory.Candidate{
			Name: filepath.Base(userfile.Absolute(userfile.ChartOf(at.File))), At: at, Home: inventory.Home{Tool: inventory.ByStatefulSet},
			Build: func() inventory.Cluster { return r.loneBroker(o, image) },
		})
	}
}

func (r Reader) loneBroker(o helm.Outline, image *tree.Node) inventory.Cluster {
	at, text := o.Template.At(0), o.Template.Text
	c := inventory.Cluster{At: at, ManagedBy: inventory.ByStatefulSet}
	c.ZooKeeper = usesZooKeeper.MatchString(text) && !usesKRaft.MatchString(text)
	m := r.memberOf(Container{At: at, Image: image}, inventory.Member{Like: inventory.Node{At: at}})
	m.Properties = []fact.Property{fact.AnyAt(at.UnresolvedBy("this template may set any property. Check the output of helm template."))}
	c.Release, c.IsMarkedLocal = m.Release, m.IsMarkedLocal
	c.AddNodes(r.NodeOf(&c, m), r.Number(o.Replicas, "replicas", 0))
	return c
}
