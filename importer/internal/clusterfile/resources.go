package clusterfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/kube"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/helm"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/kubernetes"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/text/spelling"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

var (
	configMapFile = regexp.MustCompile(`\.(properties|ya?ml)"?\s*:`)
)

// readKubernetes keeps the resources that may concern Kafka. They refer to each other, so readResources reads them later.
func (r *reading) readKubernetes(f userfile.File) (recognised bool, err error) {
	var documents []*tree.Node
	if userfile.IsTemplate(f) || r.helm.IsTemplateOfChart(f) {
		documents, err = r.helm.RenderHelm(f)
	} else {
		documents, err = r.ParseYAML(f, kubernetes.MayConcernKafka)
	}
	if err != nil && f.Found && r.Values <= userfile.ValuesMax && !userfile.StrimziKind.MatchString(f.Text) {
		return false, nil // the caller names the file if it has Kafka's settings
	}
	var resources []*tree.Node
	for _, d := range documents {
		resources = append(resources, kubernetes.WithParameters(d, r.Options.Variables))
	}
	resources = kubernetes.WithoutLists(resources)
	r.Resources = append(r.Resources, resources...)
	return len(resources) > 0, err
}

var kindName = regexp.MustCompile(`^[A-Z]\w+$`)

var foreignKind = regexp.MustCompile(`^(Kafka|KafkaCluster|Cluster|Configuration|(Kafka)?Topic)$`)

// clientKind matches the kinds that run clients of Kafka, whichever operator has them.
var clientKind = regexp.MustCompile(`Connect(or)?$|Mirror|Replicator|ClusterLink|^Kafka(Source|Sink|Channel)$`)

func (r *reading) readResources() error {
	for _, o := range r.operators {
		o.Read()
	}
	used := r.ReadWorkloads()
	for _, d := range r.Resources {
		d.Walk(r.namePatches)
		switch kind := kubernetes.KindOf(d); {
		case kind == "ConfigMap":
			if err := r.readConfigMap(d, used); err != nil {
				return err
			}
		case !helm.IsRelease(d):
			r.nameUnreadResource(d)
		}
	}
	return nil
}

// namePatches names the patches with which a tool such as Argo CD or Flux changes Kafka's resources as it deploys them.
func (r *reading) namePatches(n *tree.Node) {
	for _, patch := range tree.Listed(n, "patches", "patchesStrategicMerge", "patchesJson6902") {
		if text := textOf(patch); userfile.HasStrimziKind(patch.Inline()+text) || userfile.SettingsInText(text) != 0 {
			r.Gap(patch.At, fact.OfCluster|fact.OfApplications|fact.Overrides, "this patch is not applied. "+
				"Put the patch into a kustomization.yaml, or check the resources that the tool has rendered.")
		}
	}
}

// nameUnreadResource names a resource that concerns Kafka, and that no operator has read.
func (r *reading) nameUnreadResource(d *tree.Node) {
	kind := kubernetes.KindOf(d)
	owner := lists.First(r.operators, func(o *kube.Operator) bool { return o.Owns(d) })
	switch {
	case owner != nil && slices.Contains(owner.Kinds, kind):
	case foreignKind.MatchString(kind) && userfile.MentionsKafka(kind+d.Get("apiVersion").String()) &&
		(owner == nil || spelling.Nearest(kind, owner.Kinds) == ""):
		r.Gap(d.At, fact.OfCluster, "this %s is of an operator whose resources are not read. Use --brokers.", kind)
	case owner == nil && clientKind.MatchString(kind) && userfile.MentionsKafka(kind+d.Get("apiVersion").String()):
		r.Gap(d.At, 0, userfile.ClientsLeftOut, kind)
	case owner == nil && len(topicsIn(d)) > 0:
		r.Gap(d.At, fact.OfTopics, "the topics of this %s are not read: %s. Add the output of kafka-topics --describe, or use --brokers.",
			kind, yamltree.ListNames(topicsIn(d)))
	case owner == nil && d.Get("spec", "template", "spec", "containers") == nil && kind != "Pod":
		r.NameSettings(d.At, userfile.SettingsIn(cmp.Or(d.Get("spec"), d.Get("stringData"))))
	case owner == nil:
	case slices.Contains(owner.ClientKinds, kind):
		r.Gap(d.At, 0, userfile.ClientsLeftOut, kind)
	case slices.Contains(owner.ToolKinds, kind):
		r.Warn(d.At, userfile.ToolLeftOut, kind)
	case !kindName.MatchString(kind) || spelling.Nearest(kind, owner.Kinds) != "":
		r.Gap(d.At, fact.OfCluster, "the operator has no such kind. Write one of %s.", strings.Join(owner.Kinds, ", "))
	}
}

// topicsIn returns the names of the mappings that have partitions, at any depth of a resource that mentions Kafka.
func topicsIn(resource *tree.Node) (names []string) {
	resource.Walk(func(n *tree.Node) {
		name := cmp.Or(n.Get("topicName"), n.Get("topic"), n.Get("name"), resource.Get("metadata", "name")).String()
		if cmp.Or(n.Get("partitions"), n.Get("partitionCount"), n.Get("topicName")).String() != "" && name != "" {
			names = lists.AppendNew(names, name)
		}
	})
	if len(names) == 0 || !userfile.MentionsKafka(resource.Inline()) {
		return nil
	}
	return names
}

// readConfigMap reads the configuration files that a ConfigMap holds, and names its other settings of Kafka.
func (r *reading) readConfigMap(configMap *tree.Node, used map[*tree.Node]bool) error {
	for key, content := range configMap.Get("data").Entries() {
		if used[content] {
			continue
		}
		recognised := false
		if configMapFile.MatchString(key+":") && !userfile.IsKubernetes(content.Text) && len(content.Text) > 0 {
			f := userfile.FileOf(content)
			f.Key = key
			r.Values += content.At.Line / 4 // each file is as long as all that precedes it
			if r.Values > userfile.ValuesMax {
				return userfile.TooManyValues(content.At)
			}
			var err error
			if recognised, err = r.readFile(f); err != nil && userfile.MentionsKafka(content.Text) {
				return err
			}
		}
		if recognised {
			continue
		}
		at, reach := r.SettingsOf(userfile.File{Key: content.At.String(), Text: key + ": " + content.Text})
		if reach != 0 && !userfile.Monitoring.MatchString(content.Text) {
			r.NameSettings(fact.Origin{File: content.At.File, Line: content.At.Line + at.Line - 1}, reach)
		}
	}
	return nil
}
