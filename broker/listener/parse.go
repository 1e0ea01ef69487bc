package listener

import (
	"slices"
	"strconv"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// Bind is an address on which a node listens. An empty host is every address,
// port 0 any free one.
type Bind struct {
	Number edge.Listener
	Host   string
	Port   int32
}

// listenersMax bounds the listeners of one node: edge.Listener is a byte, and
// nobody has more than a handful.
const listenersMax = 64

// Parse reads the listeners of a node from its properties. Where no port or
// host is advertised, it is left empty for the host to fill in once it has
// bound the socket. The error is a *config.Error.
func Parse(n *config.Node, isBroker, isController bool) (*Set, []Bind, error) {
	p := &parser{node: n, set: &Set{}, isBroker: isBroker}
	for _, step := range []func() error{p.controllers, p.listeners, p.protocols, p.advertised, p.interBroker} {
		if err := step(); err != nil {
			return nil, nil, err
		}
	}
	return p.set, p.binds, p.check(isBroker, isController)
}

type parser struct {
	node  *config.Node
	set   *Set
	binds []Bind
	names []string // of controller.listener.names

	isBroker bool
}

func wrong(name, value, problem string) *config.Error {
	return &config.Error{What: "node property", Name: name, Value: value, Problem: problem}
}

func (p *parser) controllers() error {
	p.names = lists.Split(strings.ToUpper(p.node.ControllerListenerNames))
	if len(p.names) == 0 {
		return wrong("controller.listener.names", p.node.ControllerListenerNames, "must name a listener")
	}
	return nil
}

func (p *parser) find(name string) (edge.Listener, bool) {
	i := slices.IndexFunc(p.set.All, func(l Listener) bool { return l.Name == name })
	return edge.Listener(max(i, 0)), i >= 0
}

func (p *parser) listeners() error {
	const property = "listeners"
	for _, item := range lists.Split(p.node.Listeners) {
		name, host, port, ok := splitEndpoint(item)
		if !ok {
			return wrong(property, item, "must be NAME://host:port")
		}
		if _, double := p.find(name); double {
			return wrong(property, item, "names "+name+" twice")
		}
		if len(p.set.All) == listenersMax {
			return wrong(property, p.node.Listeners, "has more than "+strconv.Itoa(listenersMax)+" listeners")
		}
		number := edge.Listener(len(p.set.All))
		p.set.All = append(p.set.All, Listener{Name: name, Controller: slices.Contains(p.names, name), Host: host, Port: port})
		p.binds = append(p.binds, Bind{Number: number, Host: host, Port: port})
	}
	if len(p.set.All) == 0 {
		return wrong(property, p.node.Listeners, "must have a listener")
	}
	// A broker that is no controller reaches the controllers by a listener that
	// it does not have.
	if _, ok := p.find(p.names[0]); !ok {
		p.set.All = append(p.set.All, Listener{Name: p.names[0], Controller: true})
	}
	p.set.Controllers, _ = p.find(p.names[0])
	return nil
}

// splitEndpoint takes NAME://host:port apart; the host may be empty or an IPv6
// address in brackets.
func splitEndpoint(item string) (name, host string, port int32, ok bool) {
	name, address, ok := strings.Cut(item, "://")
	i := strings.LastIndexByte(address, ':')
	if !ok || name == "" || i < 0 {
		return "", "", 0, false
	}
	n, err := strconv.ParseUint(address[i+1:], 10, 16)
	host = address[:i]
	if strings.HasPrefix(host, "[") && strings.HasSuffix(host, "]") {
		host = host[1 : len(host)-1]
	} else if strings.Contains(host, ":") {
		return "", "", 0, false
	}
	return strings.ToUpper(name), host, int32(n), err == nil
}

func (p *parser) protocols() error {
	const property = "listener.security.protocol.map"
	given := make(map[string]Protocol)
	for _, item := range lists.Split(p.node.ListenerSecurityProtocolMap) {
		name, word, ok := strings.Cut(item, ":")
		protocol := slices.Index(Protocols, strings.ToUpper(strings.TrimSpace(word)))
		if !ok || protocol < 0 {
			e := wrong(property, item, "must be NAME:PROTOCOL with one of "+strings.Join(Protocols, ", "))
			e.Suggestion = config.Nearest(word, Protocols)
			return e
		}
		given[strings.ToUpper(strings.TrimSpace(name))] = Protocol(protocol)
	}
	for i := range p.set.All {
		l := &p.set.All[i]
		protocol, ok := given[l.Name]
		if !ok {
			named := slices.Index(Protocols, l.Name)
			if named < 0 && !l.Controller {
				return wrong(property, p.node.ListenerSecurityProtocolMap, "has no entry for the listener "+l.Name+": add "+l.Name+":PROTOCOL")
			}
			protocol, l.Unmapped = Protocol(max(named, 0)), named < 0
		}
		l.Protocol = protocol
	}
	return nil
}

func (p *parser) advertised() error {
	const property = "advertised.listeners"
	for _, item := range lists.Split(p.node.AdvertisedListeners) {
		name, host, port, ok := splitEndpoint(item)
		if !ok || host == "0.0.0.0" || host == "::" || port == 0 {
			return wrong(property, item, "must be NAME://host:port with a host and a port that others can reach")
		}
		number, ok := p.find(name)
		if !ok || p.set.All[number].Port == 0 && p.set.All[number].Controller {
			return wrong(property, item, "is not among the listeners")
		}
		p.set.All[number].Host, p.set.All[number].Port = host, port
	}
	return nil
}

func (p *parser) interBroker() error {
	const byName, byProtocol = "inter.broker.listener.name", "security.inter.broker.protocol"
	property, name, protocol := byName, strings.ToUpper(strings.TrimSpace(p.node.InterBrokerListenerName)), p.node.InterBrokerProtocol
	if name == "" {
		property, name = byProtocol, protocol
	}
	for i := range p.set.All {
		l := &p.set.All[i]
		if l.Controller || name != "" && l.Name != name {
			continue
		}
		if protocol != "" && protocol != l.Protocol.String() {
			return wrong(byProtocol, protocol, "contradicts the listener "+l.Name+", which is "+l.Protocol.String()+": set only "+byName)
		}
		p.set.InterBroker = edge.Listener(i)
		return nil
	}
	if name == "" || !p.isBroker { // a controller never connects to brokers, and often shares their file
		p.set.InterBroker = p.set.Controllers
		return nil
	}
	return wrong(property, name, "is not the name of a broker listener: set "+byName+" to one of listeners")
}

func (p *parser) check(isBroker, isController bool) error {
	clients, quorum := false, false
	for _, b := range p.binds {
		if p.set.Of(b.Number).Controller {
			quorum = true
		} else {
			clients = true
		}
	}
	list := p.node.Listeners
	switch {
	case isBroker && !clients:
		return wrong("listeners", list, "has no listener for clients, but process.roles includes broker")
	case !isBroker && clients:
		return wrong("listeners", list, "has a listener for clients, but process.roles does not include broker")
	case isController && !quorum:
		return wrong("listeners", list, "has none of controller.listener.names ("+strings.Join(p.names, ",")+"), but process.roles includes controller")
	case !isController && quorum:
		return wrong("listeners", list, "has one of controller.listener.names, but process.roles does not include controller")
	}
	return nil
}
