package container

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/deployment/kube"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/importer/internal/inventory"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/compose"
	"github.com/windtunnel/windtunnel/importer/internal/syntax/tree"
	"github.com/windtunnel/windtunnel/importer/internal/userfile"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// ReadCompose reads the services of Compose's files.
func (r Reader) ReadCompose(files []userfile.File) error {
	for _, p := range compose.LoadProjects(r.Set, files) {
		composeProject{p, r}.read()
	}
	return r.Failed
}

type composeProject struct {
	*compose.Project
	into Reader
}

var serverProperties = regexp.MustCompile(`(server|broker|controller|kafka)[\w-]*\.properties$`)

func (p composeProject) containerOf(service *tree.Node) Container {
	c := Container{At: service.At, Image: service.Get("image"), script: scriptOf(service.Get("entrypoint"), service.Get("command"))}
	c.spec = service
	for _, entry := range service.Get("env_file").Entries() {
		if f, ok := p.LoadBeside(service.At.File, cmp.Or(entry.Get("path"), entry).Text); ok {
			c.Environment = append(c.Environment, p.ParseEnvFile(f)...)
		} else {
			c.Environment = append(c.Environment, missing(entry))
		}
	}
	c.Environment = append(c.Environment, service.Get("environment").Flatten("")...)
	for _, volume := range service.Get("volumes").Entries() {
		parts := append(strings.Split(volume.Text, ":"), "")
		source := cmp.Or(volume.Get("source").String(), parts[0])
		target := cmp.Or(volume.Get("target").String(), parts[1])
		if serverProperties.MatchString(target) {
			p.mount(&c, volume, source, target)
			continue
		}
		for _, file := range configFiles {
			rest, isWithin := strings.CutPrefix(file, path.Clean(target)+"/")
			if isWithin && p.mayHold(service, source, rest) {
				p.mount(&c, volume, filepath.Join(source, rest), file)
				break
			}
		}
	}
	for _, config := range service.Get("configs").Items() {
		if target := config.Get("target").String(); serverProperties.MatchString(target) {
			unknown := config.At.UnresolvedBy("Compose's configs are not read, and this one may set any property. Mount the file as a volume.")
			c.Mounted, c.Mounts = append(c.Mounted, fact.AnyAt(unknown)), append(c.Mounts, target)
		}
	}
	return c
}

// configFiles are the paths that a mounted directory may supply.
var configFiles = []string{
	BitnamiMountedFile, bitnamiOwnFile, bitnamiOlderFile, apacheMountedFile, "/opt/kafka/config/server.properties",
	"/kafka/config/server.properties",
}

// mayHold reports whether a directory has a file. One that is not on this disk may have any, but only if it is for configuration.
func (p composeProject) mayHold(service *tree.Node, dir, file string) bool {
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(filepath.Dir(service.At.File), dir)
	}
	_, err := os.Stat(dir)
	return userfile.IsRegular(filepath.Join(dir, file)) || err != nil && file == "server.properties"
}

func (p composeProject) mount(c *Container, volume *tree.Node, source, target string) {
	f, ok := p.LoadBeside(c.At.File, source)
	list, err := fact.ParseProperties(f.Text, f.After(0))
	if !ok || err != nil {
		list = []fact.Property{missing(volume)}
	}
	c.Mounted, c.Mounts = append(c.Mounted, list...), append(c.Mounts, path.Clean(target))
}

func missing(file *tree.Node) fact.Property {
	return fact.AnyAt(file.At.UnresolvedBy("this file is missing, and may set any property. Add the file."))
}

func (p composeProject) memberOfService(name string, service *tree.Node) inventory.Member {
	m := inventory.Member{Name: name, Like: inventory.Node{At: service.At}}
	m.Like.Addresses = []string{name, service.Get("hostname").String(), service.Get("container_name").String()}
	replicas := p.Number(cmp.Or(service.Get("deploy", "replicas"), service.Get("scale")), "replicas", 0)
	m.Replicas = cmp.Or(replicas, fact.Of(1, service.At))
	if profiles := service.Get("profiles"); len(profiles.Words()) > 0 {
		m.Profiles = profiles.Words()
		m.ProfilesAt = profiles.At.Assuming("this service runs only in a profile, which is taken to be active. Otherwise run: %s", p.Command())
	}
	limits := service.Get("deploy", "resources", "limits")
	m.Like.Machine.MilliCores = p.into.Quantity(cmp.Or(limits.Get("cpus"), service.Get("cpus")), "cpus", 1000)
	m.Like.Machine.MemoryBytes = kube.BytesOf(p.Word(cmp.Or(limits.Get("memory"), service.Get("mem_limit")), "memory"))
	files := service.Get("ulimits", "nofile") // a JVM raises its soft limit to the hard one
	if limit := cmp.Or(files.Get("hard"), files); limit.String() != "-1" {
		m.Like.Machine.OpenFiles = p.into.Quantity(limit, "nofile", 1)
	}
	return m
}

var (
	advertised = regexp.MustCompile(`ADVERTISED[^:]*: "([^"]*)`)
	loopback   = regexp.MustCompile(`localhost|127\.0\.0\.1|host\.docker\.internal`)
)

// servesOwnHost reports whether a broker is meant for the programs of a developer's machine. Without a published port, a listener
// on loopback beside other listeners serves only the container itself. A port that only the override file publishes does not count,
// because a server is started without that file.
func servesOwnHost(service *tree.Node) bool {
	var addresses []string
	for _, match := range advertised.FindAllStringSubmatch(service.Get("environment").Inline(), -1) {
		addresses = append(addresses, strings.Split(match[1], ",")...)
	}
	local := len(lists.Filter(addresses, loopback.MatchString))
	isPublished := slices.ContainsFunc(service.Get("ports").Items(), func(port *tree.Node) bool {
		return port != nil && !strings.Contains(filepath.Base(port.At.File), ".override.")
	})
	return local > 0 && (local == len(addresses) || isPublished || service.Get("network_mode") != nil)
}

func isUnattended(service *tree.Node) bool {
	restarts := slices.Contains([]string{"always", "unless-stopped"}, service.Get("restart").String())
	return restarts && len(composeMounts(service)) > 0 && !servesOwnHost(service)
}

// replicasAmong returns the replicas of a member. They are an assumption if another node of its role can run without the member.
func replicasAmong(m inventory.Member, all []inventory.Member) fact.Fact[int] {
	rolesOf := func(one inventory.Member) (isBroker, isController bool) {
		roles := fact.Last(one.Properties, "process.roles")
		return roles.Value != "controller", strings.Contains(roles.Value, "controller")
	}
	isBroker, isController := rolesOf(m)
	runsWithout := func(other inventory.Member) bool {
		otherIsBroker, otherIsController := rolesOf(other)
		sharesRole := isBroker && otherIsBroker || isController && otherIsController
		hasOwnProfile := slices.ContainsFunc(other.Profiles, func(name string) bool { return !slices.Contains(m.Profiles, name) })
		return sharesRole && (len(other.Profiles) == 0 || hasOwnProfile)
	}
	if len(m.Profiles) > 0 && slices.ContainsFunc(all, runsWithout) {
		m.Replicas.At = m.ProfilesAt
	}
	return m.Replicas
}

func (p composeProject) read() {
	h := inventory.Home{Path: p.Parts[0].Name, Tool: inventory.ByCompose}
	var members, zooKeepers []inventory.Member
	before := len(p.into.Declared)
	for name, service := range p.Services.Entries() {
		c := p.containerOf(service)
		c.name, c.isBuiltAsBroker = name, p.buildsBroker(c)
		m := p.memberOfService(name, service)
		switch {
		case c.Image == nil && service.Get("build") == nil:
			if userfile.MentionsKafka(name + service.Inline()) {
				p.Gap(service.At, fact.OfBrokers|fact.Overrides, "this changes a service of another Compose file. Name both files, this file last.")
			}
		case c.isNode():
			m.IsUnattended = isUnattended(service)
			m = p.into.memberOf(c, m)
			c.placeComposeLogs(&m, composeMounts(service))
			members = append(members, m)
			p.into.readTopicsVariable(c, h)
			p.into.readCreatedTopics(c, h)
		case c.isZooKeeper():
			m.Like.Controller = true
			zooKeepers = append(zooKeepers, m)
		case strings.Contains(c.Image.String(), "/redpanda:"):
			p.Gap(service.At, fact.OfBrokers, "Redpanda is not Apache Kafka, and is not modelled. Give the files of a Kafka cluster.")
		default:
			if build := service.Get("build"); build != nil {
				c.builtFrom = userfile.Absolute(filepath.Join(filepath.Dir(h.Path), cmp.Or(build.Get("context"), build).Text))
			}
			p.into.readApplication(c, h)
		}
	}
	p.into.addContainerClusters(members, zooKeepers, h)
	if len(members) == 0 && len(p.into.Declared) == before {
		p.NameUnread(p.Parts[0])
	}
}

// addContainerClusters adds a candidate for each quorum. Without a path, a cluster's home is the file of its first node.
func (r Reader) addContainerClusters(members, zooKeepers []inventory.Member, h inventory.Home) {
	clusters := r.ByQuorum(members)
	for _, cluster := range clusters {
		first := cluster[0]
		own := slices.DeleteFunc(slices.Clone(zooKeepers), func(z inventory.Member) bool {
			host, _, _ := strings.Cut(first.Quorum().Value, ":")
			return len(clusters) > 1 && (host != z.Name || z.Like.At.File != first.Like.At.File)
		})
		build := func() inventory.Cluster {
			c := r.clusterOfContainers(cluster, h.Tool, own)
			for i := 0; i < len(zooKeepers) && len(own) == 0 && c.ZooKeeper && c.ControllersAt.InDoubt(); i++ {
				r.Gap(zooKeepers[i].Like.At, 0, "this ZooKeeper may serve the cluster, and is not counted. Leave out the other clusters' files.")
			}
			return c
		}
		r.Offer(inventory.Candidate{Name: first.Name, At: first.Like.At, Home: h, Build: build, Addresses: inventory.AddressesOf(cluster)})
	}
}

// readApplication keeps a container until the applications are known, and reads the topics that it creates.
func (r Reader) readApplication(c Container, h inventory.Home) {
	c.Environment = fact.Latest(c.Environment)
	r.Deployments = append(r.Deployments, inventory.ClientContainer{
		At: c.At, Spec: c.spec, Tool: cmp.Or(c.tool(), &tool{}).name, Command: cmp.Or(c.script...).Value,
		Name: c.name, Image: c.Image.String(), BuiltFrom: c.builtFrom, Environment: c.Environment,
		Replicas: c.replicas, GraceSeconds: c.graceSeconds, Home: h, Applied: map[string]bool{},
	})
	r.readCreatedTopics(c, h)
}

// clusterOfContainers returns a cluster whose members are all known. zooKeepers are the ZooKeeper nodes beside it, if any.
func (r Reader) clusterOfContainers(members []inventory.Member, managedBy string, zooKeepers []inventory.Member) inventory.Cluster {
	c := inventory.Cluster{At: members[0].Like.At, ManagedBy: managedBy, Release: members[0].Release, IsUnattended: members[0].IsUnattended}
	c.IsMarkedLocal = members[0].IsMarkedLocal
	for _, m := range members {
		if m.LosesLogsAtEdit {
			r.Gap(m.Like.At, 0, "this node's log directory is on no volume, so the node loses its data when Compose replaces its container. "+
				"Mount a volume there.")
		} else if m.HasUnknownLogDirectory {
			r.Gap(m.Like.At, 0, unknownLogDirectory)
		}
		if m.LosesLogsAtEdit && m.IsUnattended {
			c.Limits = unmountedLimits
		}
		n := r.NodeOf(&c, m)
		if n.ID.Known() && slices.ContainsFunc(c.Nodes, func(o inventory.Node) bool { return o.ID.Known() && o.ID.Value == n.ID.Value }) {
			c.BrokersAt = n.ID.At.Assuming(
				"two nodes have the id %d, so only one can start. The scenario leaves this node out. Give each node its own id.", n.ID.Value)
			continue
		}
		c.AddNodes(n, replicasAmong(m, members))
		if m.Release.Value != c.Release.Value && c.Release.Known() {
			c.Release.At = c.Release.At.Assuming("the nodes have different images. The scenario has the release of this image.")
		}
	}
	quorum := members[0].Quorum()
	listed := r.Resolve(quorum, nil)
	size := fact.Of(strings.Count(listed.Value, ",")+1, listed.At)
	c.ZooKeeper = quorum.Name == "zookeeper.connect"
	switch {
	case c.ControllersAt != fact.Origin{}:
		if quorum.Name == "controller.quorum.voters" && size.Known() {
			c.KeepVoters(size)
		}
	case c.ZooKeeper && len(zooKeepers) > 0 && size.Value == 1:
		for _, m := range zooKeepers {
			c.AddNodes(m.Like, replicasAmong(m, zooKeepers))
		}
	case size.Known():
		if size.Value == 1 && quorum.Name != "controller.quorum.voters" {
			size.At = size.At.Assuming("%s has one address, which may stand for several nodes. The scenario has one node.", quorum.Name)
		}
		c.AddNodes(inventory.Node{At: quorum.At, Controller: true}, size)
	}
	return c
}
