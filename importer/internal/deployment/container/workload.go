package container

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/kube"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/kubernetes"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// workloads reads the StatefulSets, Deployments, Jobs and Pods that run Kafka's images.
type workloads struct {
	Reader
	configMaps map[string][]*tree.Node // by name
	// used are the entries of ConfigMaps that a container has read.
	used map[*tree.Node]bool
}

func (r Reader) ReadWorkloads() (usedEntries map[*tree.Node]bool) {
	w := workloads{Reader: r, configMaps: map[string][]*tree.Node{}, used: map[*tree.Node]bool{}}
	for _, d := range r.Resources {
		if kubernetes.KindOf(d) == "ConfigMap" {
			w.configMaps[kubernetes.NameOf(d)] = append(w.configMaps[kubernetes.NameOf(d)], d)
		}
	}
	var members, zooKeepers []inventory.Member
	for _, d := range r.Resources {
		pod := d.Get("spec", "template", "spec")
		if kubernetes.KindOf(d) == "Pod" {
			pod = d.Get("spec")
		}
		if d.Get("metadata", "ownerReferences") != nil { // kubectl lists the owner too
			continue
		}
		for _, spec := range tree.Listed(pod, "containers", "initContainers") {
			c := w.containerOf(d, spec)
			if slices.Index(pod.Get("containers").Items(), spec) == 0 { // the others are sidecars
				c.name = kubernetes.NameOf(d)
			}
			isServer := kubernetes.KindOf(d) != "Job" && slices.Contains(pod.Get("containers").Items(), spec)
			if isServer && (c.isNode() || spec == pod.Get("containers").Items()[0] && (c.mayBeKafka() || c.isNamedAsBroker())) {
				c.Mounted = w.mountedProperties(d, pod)
				w.placeMounted(&c, d, pod, spec)
			}
			h := inventory.Home{Path: d.At.File, Tool: inventory.ByStatefulSet}
			switch {
			case isServer && c.isNode():
				members = append(members, w.brokerOf(c, d, pod, spec))
				r.readTopicsVariable(c, h)
			case isServer && c.isZooKeeper():
				m := w.memberOfPods(d, pod)
				m.Like.Controller = true
				zooKeepers = append(zooKeepers, m)
			default:
				c.replicas = kube.StatedNumber(d.Get("spec", "replicas"))
				c.graceSeconds = kube.StatedNumber(pod.Get("terminationGracePeriodSeconds"))
				r.readApplication(c, h)
			}
		}
	}
	r.addContainerClusters(members, zooKeepers, inventory.Home{Tool: inventory.ByStatefulSet})
	return w.used
}

func (w workloads) memberOfPods(workload, pod *tree.Node) inventory.Member {
	m := inventory.Member{Name: kubernetes.NameOf(workload),
		Like: inventory.Node{At: workload.At, Ephemeral: kube.EphemeralVolumes(workload, pod)}}
	m.Replicas = cmp.Or(w.Number(workload.Get("spec", "replicas"), "replicas", 0), fact.Of(1, workload.At.DefaultOf("Kubernetes")))
	m.Like.HasNoClaimTemplates = kubernetes.KindOf(workload) != "StatefulSet"
	w.Schedule(&m.Like, pod, pod.Get("nodeSelector"))
	return m
}

func (w workloads) brokerOf(c Container, workload, pod, spec *tree.Node) inventory.Member {
	m := w.memberOfPods(workload, pod)
	m.Like.GraceSeconds = w.GracePeriodOf(pod)
	m.Like.ProbeSeconds = w.ProbeLimitOf(spec.Get("startupProbe"), spec.Get("livenessProbe"))
	var diskSize *tree.Node
	if claims := workload.Get("spec", "volumeClaimTemplates").Items(); len(claims) > 0 {
		diskSize = claims[0].Get("spec", "resources", "requests", "storage")
	}
	m.Like.Machine = w.MachineOf(spec.Get("resources"), diskSize)
	// Charts let an init container write the node's zone into the configuration.
	for _, init := range pod.Get("initContainers").Items() {
		if strings.Contains(init.Inline(), "broker.rack") {
			c.Mounted = append(c.Mounted, fact.Property{Name: "broker.rack", At: init.At.UnresolvedBy("an init container sets broker.rack.")})
		}
	}
	m = w.memberOf(c, m)
	w.PlaceLogs(&m, c, MountsOf(spec.Get("volumeMounts"), pod.Get("volumes"), workload.Get("spec", "volumeClaimTemplates")))
	return m
}

func (w workloads) configMap(workload, reference *tree.Node) *tree.Node {
	if reference == nil {
		return nil
	}
	name := reference.Get("name").String()
	return kubernetes.Closest(workload, name, w.configMaps[name])
}

func (w workloads) containerOf(workload, spec *tree.Node) Container {
	c := Container{At: spec.At, spec: spec, Image: spec.Get("image"), script: scriptOf(spec.Get("command"), spec.Get("args"))}
	for _, source := range spec.Get("envFrom").Items() {
		configMap := w.configMap(workload, source.Get("configMapRef"))
		if configMap == nil && source != nil {
			at := source.At.UnresolvedBy("this Secret or missing ConfigMap may set any property. Add the ConfigMap, or use --brokers.")
			c.Environment = append(c.Environment, fact.Property{Name: fact.AnyProperty, At: at})
		}
		for name, value := range configMap.Get("data").Entries() {
			w.used[value] = !strings.Contains(name, ".") // a file is no variable
			c.Environment = append(c.Environment, fact.Prop(source.Get("prefix").String()+name, value.Text, value.At))
		}
	}
	for _, v := range spec.Get("env").Items() {
		name, value := v.Get("name").String(), v.Get("value")
		if reference := v.Get("valueFrom", "configMapKeyRef"); reference != nil {
			configMap := w.configMap(workload, reference)
			value = configMap.Get("data", reference.Get("key").String())
			w.used[value] = true
		}
		switch {
		case value != nil:
			c.Environment = append(c.Environment, fact.Prop(name, value.Text, value.At))
		case v.Get("valueFrom") != nil:
			c.Environment = append(c.Environment, fact.Prop(name, "${"+name+"}", v.At))
		}
	}
	return c
}

// mountedProperties returns the server.properties in the ConfigMaps of a pod's volumes.
func (w workloads) mountedProperties(workload, pod *tree.Node) (list []fact.Property) {
	for _, volume := range pod.Get("volumes").Items() {
		configMap := w.configMap(workload, volume.Get("configMap"))
		if configMap == nil && volume.Get("configMap") != nil {
			list = append(list, fact.AnyAt(volume.At.UnresolvedBy("this ConfigMap may set any property. Add its file.")))
		}
		for name, content := range configMap.Get("data").Entries() {
			if serverProperties.MatchString(name) {
				w.used[content] = true
				list = append(list, tree.ConfigOf(content)...)
			}
		}
	}
	return list
}

// placeMounted finds the paths at which a container sees a server.properties.
func (w workloads) placeMounted(c *Container, workload, pod, spec *tree.Node) {
	for _, mount := range tree.Listed(spec, "volumeMounts") {
		target := path.Clean(mount.Get("mountPath").String())
		volume := lists.First(pod.Get("volumes").Items(), func(v *tree.Node) bool { return v.Get("name").String() == mount.Get("name").String() })
		hasFile := w.configMap(workload, volume.Get("configMap")).Get("data", "server.properties") != nil
		switch isForConfig := slices.Contains(configFiles, target+"/server.properties"); {
		case serverProperties.MatchString(target):
		case hasFile && mount.Get("subPath") == nil, isForConfig && volume.Get("secret") != nil:
			target += "/server.properties"
		default:
			continue
		}
		c.Mounts = append(c.Mounts, target)
		if len(c.Mounted) == 0 {
			c.Mounted = []fact.Property{fact.AnyAt(mount.At.UnresolvedBy("this file may set any property. Use --brokers."))}
		}
	}
	if len(pod.Get("initContainers").Items()) > 0 && !c.mountsAt(configFiles...) { // they may copy the file
		c.Mounts = nil
	}
}
