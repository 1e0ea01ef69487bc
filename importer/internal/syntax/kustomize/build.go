package kustomize

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/kubernetes"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// kustomizeBuild builds one overlay, with its steps in the order of kustomize build.
type kustomizeBuild struct {
	kustomizations
	top     *kustomizeFile
	dir     string
	objects []*object
	// declarations are the places of all resources, also of those that a patch deletes.
	declarations []fact.Origin
	// building are the kustomizations from the top to the present one.
	building  []*kustomizeFile
	unapplied fact.Notes
	needsHelm bool
	// standsForAll is set if the overlay is read in place of equal ones of other environments.
	standsForAll bool
	// charts are the entries of helmCharts that a platform reads. changesResources is set if a step could change what they render.
	charts           []chart
	changesResources bool
}

// chart is an entry of helmCharts, with the counts that scale its workloads to zero, by their names.
type chart struct {
	entry   *tree.Node
	stopped map[string]fact.Origin
}

// object is a resource during a build. Its tree is nil once a patch has deleted it.
type object struct {
	*tree.Node
	// ids are the names that the resource has had, the present name last. A patch may use an earlier name.
	ids []objectID
}

type objectID struct{ name, namespace string }

func idOf(resource *tree.Node) objectID {
	return objectID{kubernetes.NameOf(resource), cmp.Or(kubernetes.NamespaceOf(resource), "default")}
}

func (o *object) id() objectID { return o.ids[len(o.ids)-1] }

// reach is what a change of the resource could set.
func (o *object) reach() fact.Reach {
	switch {
	case kubernetes.KindOf(o.Node) == "KafkaTopic":
		return fact.OfTopics
	case kubernetes.IsOfOperator(o.Node):
		return fact.OfCluster
	case kubernetes.KindOf(o.Node) == "ConfigMap" || isWorkload(o.Node):
		return reachOfProgram(o.Node)
	case !isCustom(o.Node):
		return 0
	case userfile.MentionsKafka(kubernetes.KindOf(o.Node)+o.Get("apiVersion").String()) || releasesKafka.MatchString(o.Get("spec").Inline()):
		return fact.OfCluster | fact.OfApplications
	case userfile.Monitoring.MatchString(o.Get("spec", "json").String()):
		return 0
	}
	return userfile.SettingsIn(o.Get("spec"))
}

var (
	releasesKafka = regexp.MustCompile(`"(chart|name)": "([^"]*/)?kafka"`)
	nodeName      = regexp.MustCompile(`kafka|broker|zookeeper`)
	// namesNodes matches a name that ends with such a word, unlike that of a program such as kafka-load-test.
	namesNodes = regexp.MustCompile(`(kafka|brokers?|zookeeper|kafka-(server|controller|node|cluster)s?)(-?\d+)?$`)
	runsNode   = regexp.MustCompile(`"image": "[^"]*(kafka|cp-server|zookeeper)|LISTENERS|listeners=|"containerPort": "?9092`)
)

// reachOfProgram takes a workload or a ConfigMap. One that only mentions Kafka is a client.
func reachOfProgram(resource *tree.Node) fact.Reach {
	name, content := kubernetes.NameOf(resource), cmp.Or(resource.Get("data"), resource.Get("spec"))
	isForPrograms := isWorkload(resource) && kubernetes.KindOf(resource) != "StatefulSet"
	switch {
	case !userfile.MentionsKafka(name + content.Inline()):
		return 0
	case nodeName.MatchString(name) && !isForPrograms, namesNodes.MatchString(name), runsNode.MatchString(content.Inline()):
		return fact.OfCluster | fact.OfApplications
	}
	return userfile.SettingsIn(content) | fact.OfApplications
}

func groupOf(resource *tree.Node) string {
	group, _, _ := strings.Cut(resource.Get("apiVersion").String(), "/")
	return group
}

func isCustom(resource *tree.Node) bool {
	return strings.Contains(groupOf(resource), ".") && !strings.HasSuffix(groupOf(resource), ".k8s.io")
}

func isWorkload(resource *tree.Node) bool {
	hasPods := cmp.Or(resource.Get("spec", "template"), resource.Get("spec", "containers")) != nil
	return hasPods || groupOf(resource) == "apps" || groupOf(resource) == "batch"
}

func reachOf(objects []*object) (reach fact.Reach) {
	for _, o := range objects {
		reach |= o.reach()
	}
	return reach
}

func reachOfText(text string) fact.Reach {
	if userfile.MentionsKafka(text) {
		return fact.OfCluster | fact.OfApplications
	}
	return 0
}

// leave names a step that is not applied, if the step can reach Kafka.
func (b *kustomizeBuild) leave(at fact.Origin, reach fact.Reach, why string) {
	if reach != 0 {
		b.unapplied.Gap(at, reach|fact.Overrides, "%s", why)
	}
}

// spend counts work against the limit of values, because overlays multiply their bases.
func (b *kustomizeBuild) spend(values int, at fact.Origin) bool {
	b.Values += values
	if b.Values > userfile.ValuesMax {
		b.Failed = cmp.Or(b.Failed, userfile.TooManyValues(at))
	}
	return b.Failed == nil
}

// build returns the resources of a kustomization. A component begins with the resources of its parent.
func (b *kustomizeBuild) build(f *kustomizeFile, objects []*object) []*object {
	b.Failed = cmp.Or(b.Failed, f.err)
	if slices.Contains(b.building, f) || len(b.building) > userfile.DepthMax {
		b.Failed = cmp.Or(b.Failed, f.At(0).Errorf("this kustomization includes itself. Remove the cycle from its resources."))
	}
	if !b.spend(len(f.Text)/4+len(objects), f.At(0)) {
		return nil
	}
	b.building = append(b.building, f)
	defer func() { b.building = b.building[:len(b.building)-1] }()
	root := cmp.Or(f.documents...)
	firstChart := len(b.charts)
	for _, entry := range tree.Listed(root, "resources", "bases") {
		objects = append(objects, b.resourcesOf(entry)...)
	}
	for _, entry := range tree.Listed(root, "components") {
		if part := b.openPart(entry); part != nil && userfile.IsKustomization(part.Name) {
			part.isPart = true
			objects = b.build(part, objects)
		} else {
			b.leave(entry.At, reachOf(objects)|reachOfText(entry.Text), "this component is not on this disk")
		}
	}
	for _, entry := range tree.Listed(root, "patchesStrategicMerge", "patches") {
		objects = b.applyPatch(entry, objects)
	}
	for _, o := range objects {
		o.setMetadata(root)
	}
	for _, entry := range tree.Listed(root, "patchesJson6902") {
		objects = b.applyPatch(entry, objects)
	}
	for _, entry := range tree.Listed(root, "replicas") {
		b.setReplicas(entry, objects)
	}
	b.leaveOtherKeys(root, objects)
	b.scaleCharts(root, firstChart)
	b.leaveTwins(objects)
	return objects
}

func (b *kustomizeBuild) resourcesOf(entry *tree.Node) (objects []*object) {
	if entry.Text == "" {
		b.Failed = cmp.Or(b.Failed, entry.At.Errorf("an entry of resources must be a path. A key above this line may be missing."))
		return nil
	}
	part := b.openPart(entry)
	switch {
	case part == nil:
		if userfile.MentionsKafka(entry.Text) {
			b.unapplied.Gap(entry.At, fact.OfCluster, "this resource is not on this disk")
		}
		return nil
	case userfile.IsKustomization(part.Name):
		part.isPart = true
		return b.build(part, nil)
	case part.err != nil && userfile.StrimziKind.MatchString(part.Text):
		b.Failed = cmp.Or(b.Failed, part.err)
	case part.err != nil:
		b.leave(entry.At, reachOfText(part.Text), "this resource is not valid YAML")
	}
	if !b.spend(len(part.Text)/64, entry.At) {
		return nil
	}
	for _, d := range kubernetes.WithoutLists(part.documents) {
		objects = append(objects, &object{d, []objectID{idOf(d)}})
		b.declarations = append(b.declarations, d.At)
	}
	return objects
}

func (o *object) setMetadata(root *tree.Node) {
	id := o.id()
	if namespace := root.Get("namespace"); namespace.String() != "" {
		id.namespace = namespace.Text
		o.ids = append(o.ids, id)
		o.Node = o.WithValue(namespace, "metadata", "namespace")
	}
	if affix := cmp.Or(root.Get("namePrefix"), root.Get("nameSuffix")); affix != nil {
		id.name = root.Get("namePrefix").String() + id.name + root.Get("nameSuffix").String()
		o.ids = append(o.ids, id)
		if kubernetes.KindOf(o.Node) != "ConfigMap" { // a ConfigMap keeps the name by which pods refer to it
			o.Node = o.WithValue(&tree.Node{At: affix.At, Kind: yaml.ScalarNode, Text: id.name}, "metadata", "name")
		}
	}
	add := func(section string, pairs *tree.Node) {
		for key, value := range pairs.Entries() {
			o.Node = o.WithValue(value, "metadata", section, key)
		}
	}
	for _, entry := range tree.Listed(root, "labels") {
		add("labels", entry.Get("pairs"))
	}
	add("labels", root.Get("commonLabels"))
	add("annotations", root.Get("commonAnnotations"))
}

var scalableKinds = strings.Fields("Deployment StatefulSet ReplicaSet ReplicationController")

func (b *kustomizeBuild) setReplicas(entry *tree.Node, objects []*object) {
	hasName := func(id objectID) bool { return id.name == entry.Get("name").String() }
	applied := false
	for _, o := range objects {
		if slices.Contains(scalableKinds, kubernetes.KindOf(o.Node)) && slices.ContainsFunc(o.ids, hasName) && entry.Get("count") != nil {
			o.Node = o.WithValue(entry.Get("count"), "spec", "replicas")
			applied = true
		}
	}
	if !applied {
		b.leave(entry.At, reachOf(objects), "this count is for no Deployment or StatefulSet on this disk")
	}
}

// The keys that build applies, and then the keys that change no value of Kafka's.
var (
	appliedLists = strings.Fields("resources bases components patches patchesStrategicMerge patchesJson6902 replicas labels")
	appliedKeys  = strings.Fields("namespace namePrefix nameSuffix commonLabels commonAnnotations")
	harmlessKeys = strings.Fields("apiVersion kind metadata generatorOptions secretGenerator buildMetadata sortOptions helmGlobals")
	// changingKeys can change a resource of a chart, which no build has.
	changingKeys = strings.Fields("patches patchesStrategicMerge patchesJson6902 replicas replacements transformers images")
)

// takeCharts returns the entries of helmCharts that no platform reads.
func (b *kustomizeBuild) takeCharts(entries *tree.Node) *tree.Node {
	others := *entries
	others.Values = slices.DeleteFunc(slices.Clone(entries.Values), b.helm.TakesKustomizeChart)
	for _, entry := range lists.Filter(entries.Values, b.helm.TakesKustomizeChart) {
		b.charts = append(b.charts, chart{entry, map[string]fact.Origin{}})
	}
	return &others
}

// scaleCharts applies a kustomization's counts of zero to its own charts, which begin at an index. Any later step that could
// scale a workload up again cancels such a count.
func (b *kustomizeBuild) scaleCharts(root *tree.Node, first int) {
	hasPatches := len(tree.Listed(root, "patches", "patchesStrategicMerge", "patchesJson6902")) > 0
	hasLaterSteps := len(tree.Listed(root, "replacements", "transformers")) > 0
	for i, c := range b.charts {
		if hasPatches || hasLaterSteps {
			clear(c.stopped)
		}
		for _, entry := range tree.Listed(root, "replicas") {
			name, count := entry.Get("name").String(), entry.Get("count")
			delete(c.stopped, name)
			if count.String() == "0" && i >= first && !hasLaterSteps {
				c.stopped[name] = count.At
			}
		}
	}
}

func (b *kustomizeBuild) leaveOtherKeys(root *tree.Node, objects []*object) {
	for key, value := range root.Entries() {
		b.changesResources = b.changesResources || slices.Contains(changingKeys, key)
		if key == "helmCharts" {
			b.needsHelm = true
			if value = b.takeCharts(value); len(value.Values) == 0 {
				continue
			}
		}
		if key == "images" && value.Kind == yaml.SequenceNode && !slices.ContainsFunc(value.Values, changesSoftware) {
			continue
		}
		isAppliedList := slices.Contains(appliedLists, key) && value.Kind == yaml.SequenceNode
		if isAppliedList || slices.Contains(appliedKeys, key) || slices.Contains(harmlessKeys, key) {
			continue
		}
		onlyAdds := key == "configMapGenerator" || key == "generators"
		reach := reachOfText(value.Inline())
		for _, entry := range lists.Filter(value.Items(), func(entry *tree.Node) bool { return entry != nil }) {
			if f, ok := b.LoadBeside(entry.At.File, cmp.Or(entry.Get("path"), entry.Get("valuesFile"), entry).Text); ok {
				if _, own := b.SettingsOf(f); !onlyAdds || own != 0 {
					reach |= reachOfText(f.Text)
				}
			}
			if entry.Get("behavior") != nil { // the generator changes a ConfigMap of a base
				reach |= reachOf(objects)
			}
		}
		if key != "images" && !onlyAdds {
			reach = cmp.Or(reachOf(objects), reach)
		}
		if onlyAdds && reachOf(objects)&fact.OfBrokers == 0 && userfile.SettingsIn(value)&fact.OfBrokers == 0 {
			reach &^= fact.OfCluster // the overlay has no broker that could read what is generated
		}
		b.leave(value.At, reach, "Kustomize's "+fact.Quoted(key)+" is not applied")
	}
}

// changesSoftware does not hold for an entry of images that only takes the same image from another registry.
func changesSoftware(image *tree.Node) bool {
	isMoved := image.Get("newName") != nil && path.Base(image.Get("newName").String()) == path.Base(image.Get("name").String())
	return !isMoved || image.Get("newTag") != nil || image.Get("digest") != nil
}

// leaveTwins names a resource that the readers could take for another.
func (b *kustomizeBuild) leaveTwins(objects []*object) {
	seen := map[[3]string]bool{}
	for _, o := range objects {
		key := [3]string{kubernetes.KindOf(o.Node), kubernetes.NamespaceOf(o.Node), kubernetes.NameOf(o.Node)}
		if seen[key] {
			b.leave(o.At, o.reach(), "the overlay has this resource twice")
		}
		seen[key] = true
	}
}
