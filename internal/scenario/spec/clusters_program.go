package spec

import (
	"cmp"
	"strings"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// checkProgramOfClusters writes every topic of the program as CLUSTER/TOPIC, and checks the program.
func (d *division) checkProgramOfClusters() *yamltree.Error {
	if p := d.file.Program; p != nil {
		for i := range p.Work {
			w := &p.Work[i]
			w.From = d.qualifiedTopic(w.From)
			results := w.Topics()
			d.qualifyTopics(results)
			w.To = strings.Join(results, ",")
		}
		r := &p.Roles
		for _, topics := range [][]string{r.Input, r.Result, r.Changelog, r.Retry, r.DeadLetters, r.Internal} {
			d.qualifyTopics(topics)
		}
	}
	return d.checkProgram(d.file)
}

func (d *division) qualifyTopics(names []string) {
	for i, name := range names {
		names[i] = d.qualifiedTopic(name)
	}
}

func (d *division) qualifiedTopic(name string) string {
	if strings.Contains(name, "/") {
		return name
	}
	return cmp.Or(d.clusterOfTopic(name), d.clusters[0]).Name + "/" + name
}

// Alone returns a copy of one of the scenarios of Parts that knows of no other cluster.
func Alone(part *Scenario) *Scenario {
	s := *part
	s.Part = Part{}
	s.Cluster.Name = ""
	return &s
}
