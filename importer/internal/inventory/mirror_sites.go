package inventory

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Site is a cluster at one end of a mirror.
type Site struct {
	// Name comes from an alias. It is distinct, and valid in a scenario.
	Name string
	// At is the first mirror that names the site. It is an assumption if a declared cluster was matched without an address.
	At fact.Origin
	// Cluster is zero if no file describes the site. It is also zero for the first site, which is Description.Cluster.
	Cluster Cluster
}

// The limits of a scenario.
const (
	sitesMax   = 4
	mirrorsMax = 16
)

// Endpoint is a cluster as one mirror names it.
type Endpoint struct {
	Alias     string
	Addresses []string
	// Namespace is the mirror's, in which a short host name is resolved.
	Namespace string
	// declared is nil if no declared cluster matches.
	declared  *Candidate
	byAddress bool
}

// isSame prefers addresses to aliases, because two resources may both call their clusters source and target.
func (e Endpoint) isSame(other Endpoint) bool {
	switch {
	case e.declared != nil || other.declared != nil:
		return e.declared == other.declared
	case len(e.Addresses) == 0 || len(other.Addresses) == 0:
		return e.Alias == other.Alias
	}
	return slices.ContainsFunc(e.Addresses, func(address string) bool { return slices.Contains(other.Addresses, address) })
}

var (
	// serviceHost matches a service of Kubernetes, or a pod below a headless service, and the namespace.
	serviceHost = regexp.MustCompile(`^(?:[\w-]+-\d+\.)?([\w-]+)(?:\.([\w-]+)(?:\.svc(?:\..*)?)?)?$`)
	// serviceSuffix matches what operators and charts add to the name of a cluster.
	serviceSuffix = regexp.MustCompile(`^(-kafka(-[a-z0-9]+)?-bootstrap|-kafka-brokers|(-controller|-broker)?-headless)?$`)
)

func (e Endpoint) reaches(c *Candidate) bool {
	return slices.ContainsFunc(e.Addresses, func(address string) bool {
		host, _, _ := strings.Cut(address, ":")
		if slices.Contains(c.Addresses, address) || slices.Contains(c.Addresses, host) {
			return true
		}
		parts := serviceHost.FindStringSubmatch(host)
		if parts == nil || c.Name == "" {
			return false
		}
		suffix, isNamed := strings.CutPrefix(parts[1], c.Name)
		return isNamed && serviceSuffix.MatchString(suffix) && fact.MayEqual(cmp.Or(parts[2], e.Namespace), c.Namespace)
	})
}

func AddressesOf(members []Member) (addresses []string) {
	for _, m := range members {
		addresses = slices.Concat(addresses, m.Like.Addresses, advertisedAddresses(m.Properties))
	}
	return addresses
}

// matchEndpoints finds the declared cluster of each alias: by its address, and else by its name.
func (r *Reader) matchEndpoints() {
	for _, m := range r.Flows {
		for _, e := range []*Endpoint{&m.SourceEnd, &m.TargetEnd} {
			found := r.Nearest(m.At.File, e.reaches)
			e.byAddress = len(found) == 1
			if !e.byAddress {
				found = r.Nearest(m.At.File, func(c *Candidate) bool { return strings.EqualFold(c.Name, e.Alias) })
			}
			if len(found) == 1 {
				e.declared = found[0]
			}
		}
		switch {
		case m.SourceEnd.declared != m.TargetEnd.declared:
		case m.TargetEnd.byAddress && !m.SourceEnd.byAddress:
			m.SourceEnd.declared = nil
		default:
			m.SourceEnd.byAddress = m.SourceEnd.byAddress && !m.TargetEnd.byAddress
			m.TargetEnd.declared = nil
		}
	}
}

func (r *Reader) flowsIn(environment string) []*Mirror {
	return slices.DeleteFunc(slices.Clone(r.Flows), func(m *Mirror) bool { return !fact.MayEqual(r.EnvironmentOf(m.At.File), environment) })
}

// downstream returns a cluster, and then those to which mirrors carry its records.
func downstream(first Endpoint, flows []*Mirror) []Endpoint {
	ends := []Endpoint{first}
	for i := 0; i < len(ends); i++ {
		for _, m := range flows {
			if m.SourceEnd.isSame(ends[i]) && len(ends) < sitesMax && !slices.ContainsFunc(ends, m.TargetEnd.isSame) {
				ends = append(ends, m.TargetEnd)
			}
		}
	}
	return ends
}

// sourceAmong returns the source whose mirrors reach all of some clusters, or nil. It prefers a source with declared topics.
func (r *Reader) sourceAmong(clusters []*Candidate, flows []*Mirror) (source *Endpoint) {
	for _, m := range flows {
		ends := downstream(m.SourceEnd, flows)
		isMissed := func(c *Candidate) bool { return !slices.ContainsFunc(ends, Endpoint{declared: c}.isSame) }
		switch declared := m.SourceEnd.declared; {
		case slices.ContainsFunc(clusters, isMissed):
		case declared == nil:
			// A cluster with topics of its own is more than a standby, and must not give way to an assumed cluster.
			if !slices.ContainsFunc(clusters, r.hasTopics) {
				source = cmp.Or(source, &m.SourceEnd)
			}
		case !slices.Contains(clusters, declared):
		case r.hasTopics(declared):
			return &m.SourceEnd
		case source == nil || source.declared == nil:
			source = &m.SourceEnd
		}
	}
	return source
}

// candidatesOfSource returns the clusters that match the alias in --cluster, or else those that match no alias.
func (r *Reader) candidatesOfSource(clusters []*Candidate) []*Candidate {
	var matching, unmatched []*Candidate
	for _, c := range clusters {
		switch {
		case slices.ContainsFunc(r.Flows, func(m *Mirror) bool { return m.Source == r.sourceAlias && m.SourceEnd.declared == c }):
			matching = append(matching, c)
		case !slices.ContainsFunc(r.Flows, func(m *Mirror) bool { return m.SourceEnd.declared == c || m.TargetEnd.declared == c }):
			unmatched = append(unmatched, c)
		}
	}
	if len(matching) > 0 {
		return matching
	}
	return unmatched
}

func (r *Reader) hasTopics(c *Candidate) bool {
	return slices.ContainsFunc(r.Declared, func(t *Topic) bool { return slices.Contains(r.ownersOf(t), c) })
}

// endpointsFrom returns the chosen cluster and those downstream of it, or nil if that cluster is the source of no mirror.
// A cluster that matches no alias is taken for the first source that matches no cluster.
func (r *Reader) endpointsFrom(chosen *Candidate) []Endpoint {
	isTarget := chosen != nil && slices.ContainsFunc(r.Flows, func(m *Mirror) bool { return m.TargetEnd.declared == chosen })
	flows := lists.Filter(r.Flows, func(m *Mirror) bool { return fact.MayEqual(m.Source, r.sourceAlias) })
	i := slices.IndexFunc(flows, func(m *Mirror) bool { return m.SourceEnd.declared == chosen })
	if i < 0 && !isTarget {
		i = slices.IndexFunc(flows, func(m *Mirror) bool { return m.SourceEnd.declared == nil })
	}
	if i < 0 {
		return nil
	}
	return downstream(flows[i].SourceEnd, r.Flows)
}

// addMirrors keeps the mirrors that begin at the chosen cluster or downstream of it.
func (r *Reader) addMirrors(chosen *Candidate) {
	ends := r.endpointsFrom(chosen)
	names := Namer{}
	for _, e := range ends {
		r.addSite(e, names.Name(e.Alias))
	}
	for _, m := range r.Flows {
		from, to := slices.IndexFunc(ends, m.SourceEnd.isSame), slices.IndexFunc(ends, m.TargetEnd.isSame)
		switch {
		case from < 0:
			r.Warn(m.At, "the mirror from %s to %s is left out, because the scenario is of another cluster than its source. "+
				"To simulate the mirror, use --cluster %[1]s.", m.Source, m.Target)
		case to < 0 || len(r.Mirrors) == mirrorsMax:
			r.Gap(m.At, 0, "this mirror is left out: a scenario has at most %d clusters and %d mirrors.", sitesMax, mirrorsMax)
		default:
			kept := *m
			kept.From, kept.To = r.Sites[from].Name, r.Sites[to].Name
			kept.Name = names.Name(kept.From + "-to-" + kept.To)
			kept.SourceEnd, kept.TargetEnd = Endpoint{}, Endpoint{} // no address leaves this package
			r.Mirrors = append(r.Mirrors, kept)
		}
	}
	siteOf := func(m Mirror) int { return slices.IndexFunc(r.Sites, func(s Site) bool { return s.Name == m.From }) }
	slices.SortStableFunc(r.Mirrors, func(a, b Mirror) int { return siteOf(a) - siteOf(b) })
}

func (r *Reader) addSite(e Endpoint, name string) {
	i := slices.IndexFunc(r.Flows, func(m *Mirror) bool { return m.SourceEnd.isSame(e) || m.TargetEnd.isSame(e) })
	site := Site{Name: name, At: r.Flows[i].At}
	declaredAt := r.Cluster.At
	if len(r.Sites) > 0 {
		site.Cluster = r.buildTarget(e)
		declaredAt = site.Cluster.At
	}
	if declaredAt.File != "" && (e.declared == nil || !e.byAddress) {
		site.At = site.At.Assuming("%s is taken to be the cluster of %s, although no address shows that.", e.Alias, declaredAt)
	}
	r.Sites = append(r.Sites, site)
}

// buildTarget returns the nodes of a mirror's target, and names its topics and clients.
func (r *Reader) buildTarget(e Endpoint) Cluster {
	for _, c := range r.Clients {
		own := Endpoint{Addresses: AddressesIn(c.servers.Value)}
		if e.declared != nil && own.reaches(e.declared) || own.isSame(e) {
			r.Warn(c.servers.At, "this client connects to %s, but the scenario has all clients on %s.", e.Alias, r.Sites[0].Name)
		}
	}
	if e.declared == nil {
		return Cluster{}
	}
	if r.Cluster.At.File == "" {
		r.Warn(e.declared.At, "this cluster is only the target of a mirror whose source no file describes. "+
			"To test this cluster by itself, use --cluster %s.", fact.Quoted(cmp.Or(e.declared.Name, e.declared.Path())))
	}
	before := len(r.Declared)
	cluster := e.declared.Build()
	if e.declared.hasOmittedTopics || len(r.Declared) > before {
		r.Warn(e.declared.At, "the topics that are declared for %s are left out. It has only the mirror's copies.", e.Alias)
	}
	r.Declared = r.Declared[:before]
	return cluster
}
