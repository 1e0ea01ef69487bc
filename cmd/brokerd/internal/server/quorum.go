package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/broker/caller"
	"github.com/windtunnel/windtunnel/broker/controller"
	"github.com/windtunnel/windtunnel/broker/meta"
	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
)

const (
	votersProperty    = "controller.quorum.voters"
	bootstrapProperty = "controller.quorum.bootstrap.servers"
	// standalone stands for the voters of a quorum of one in meta.properties, so that its
	// address may change.
	standalone = "standalone"
)

// quorum is how a node finds the controllers.
type quorum struct {
	voters    []controller.Voter
	bootstrap []caller.Address // where else the node looks for the voters
	// first is what meta.properties keeps of --standalone and --initial-controllers.
	first string
	// startsDynamic is set if one of those flags is given. A new directory then gets kraft.version 1, as with kafka-storage format.
	startsDynamic bool
}

// quorumInput is everything that says who the voters are.
type quorumInput struct {
	isController bool
	self         controller.Voter // with its advertised address
	bindHost     string           // of its controller listener; empty for every address
	bindPort     int32

	voters, bootstrap string // the two properties
	standalone        bool
	initial           string      // --initial-controllers
	noInitial         bool        // --no-initial-controllers
	stored            string      // quorum.first of an earlier start
	isNew             bool        // the data directory is
	recorded          meta.Quorum // by the metadata log
	isAdvertised      bool        // advertised.listeners has the controller listener
}

// resolve decides the voters. Its one rule: a controller never forms a quorum that leaves
// out a controller which its configuration names.
func (in *quorumInput) resolve() (quorum, error) {
	flagged := in.standalone || in.initial != ""
	switch {
	case in.standalone && in.initial != "":
		return quorum{}, errors.New("--standalone and --initial-controllers exclude each other: give one")
	case flagged && in.noInitial:
		return quorum{}, errors.New("--no-initial-controllers excludes --standalone and --initial-controllers: give one")
	case in.isController && in.recorded.IsDynamic():
		return in.resolveRecorded()
	case flagged && in.voters != "":
		return quorum{}, wrong(votersProperty, in.voters, "already names the voters: leave out --standalone and --initial-controllers")
	case in.voters != "":
		voters, err := in.parseVoters(in.voters)
		if err == nil {
			err = in.sameAsStored(voters)
		}
		if err != nil {
			return quorum{}, wrong(votersProperty, in.voters, err.Error())
		}
		return quorum{voters: voters, first: in.stored}, nil
	}
	bootstrap, err := parseAddresses(in.bootstrap)
	switch {
	case err != nil:
		return quorum{}, wrong(bootstrapProperty, in.bootstrap, err.Error())
	case in.isController && (in.stored == joinsLater || in.noInitial && in.isNew):
		return in.resolveJoining(bootstrap)
	case in.isController:
		return in.firstVoters(bootstrap)
	case in.standalone:
		return quorum{}, errors.New("--standalone is for a controller, and process.roles does not include controller")
	case in.initial != "": // one command line may serve every node
		voters, err := in.parseVoters(in.initial)
		if err != nil {
			return quorum{}, fmt.Errorf("--initial-controllers %w", err)
		}
		return quorum{voters: voters}, nil
	case len(bootstrap) == 0:
		return quorum{}, wrong(votersProperty, "", "must name the controllers as id@host:port,..., unless "+bootstrapProperty+" is set")
	}
	return quorum{bootstrap: bootstrap}, nil
}

// firstVoters is resolve for a controller without controller.quorum.voters.
func (in *quorumInput) firstVoters(bootstrap []caller.Address) (quorum, error) {
	obviouslyAlone := in.isObviouslyAlone(bootstrap)
	q := quorum{first: in.stored, bootstrap: bootstrap, startsDynamic: in.standalone || in.initial != ""}
	source := "the data directory's " + propertiesFile
	switch {
	case in.standalone:
		q.first, source = standalone, "--standalone"
	case in.initial != "":
		q.first, source = in.initial, "--initial-controllers"
	case in.stored != "":
	case obviouslyAlone:
		q.first = standalone
	case len(bootstrap) == 0:
		return quorum{voters: []controller.Voter{in.self}}, nil
	default:
		return q, wrong(bootstrapProperty, in.bootstrap, "does not name the initial voters: start every controller once with the same "+
			"--initial-controllers "+exampleVoters(bootstrap)+" (each ID is that controller's node.id), or the only controller with --standalone. "+
			"To join a running cluster, pass --no-initial-controllers")
	}
	var err error
	if q.voters, err = in.votersOf(q.first); err == nil {
		err = in.sameAsStored(q.voters)
	}
	if err != nil {
		return q, fmt.Errorf("%s %w", source, err)
	}
	switch alone := len(q.voters) == 1; {
	case alone && slices.ContainsFunc(bootstrap, func(a caller.Address) bool { return a != addressOf(q.voters[0]) && !in.isSelf(a) }),
		!alone && len(bootstrap) > len(q.voters):
		return q, wrong(bootstrapProperty, in.bootstrap, "names controllers that "+source+" leaves out, which would split the cluster: "+
			"start every controller of a new cluster with the same --initial-controllers "+exampleVoters(bootstrap)+". "+
			"To add a voter to a running cluster, start the new controller with --no-initial-controllers")
	case !alone && obviouslyAlone: // with an empty disk, it would found a cluster of its own
		return q, wrong(bootstrapProperty, in.bootstrap, "names only this node, and "+source+" names others too: list every controller")
	}
	return q, nil
}

// isObviouslyAlone reports whether a node names only its own loopback address, as Kafka's sample files do. It can have no peers elsewhere.
func (in *quorumInput) isObviouslyAlone(bootstrap []caller.Address) bool {
	return len(bootstrap) == 1 && loopback.IsHost(bootstrap[0].Host) && in.isSelf(bootstrap[0])
}

func (in *quorumInput) votersOf(first string) ([]controller.Voter, error) {
	if first == standalone {
		return []controller.Voter{in.self}, nil
	}
	return in.parseVoters(first)
}

// sameAsStored refuses other voters than the quorum was formed with. Their addresses may change.
func (in *quorumInput) sameAsStored(voters []controller.Voter) error {
	if in.stored == joinsLater {
		return errors.New("is for a static quorum, and this controller is joining a dynamic one: use " + bootstrapProperty)
	}
	if in.stored == "" || !in.isController {
		return nil
	}
	stored, err := in.votersOf(in.stored)
	if err == nil && !slices.Equal(idsOf(stored), idsOf(voters)) {
		err = fmt.Errorf("names the voters %v, but this quorum was formed with %v: change the voters with brokerctl quorum",
			idsOf(voters), idsOf(stored))
	}
	return err
}

func idsOf(voters []controller.Voter) (ids []int32) {
	for _, v := range voters {
		ids = append(ids, v.ID)
	}
	slices.Sort(ids)
	return ids
}

func addressOf(v controller.Voter) caller.Address { return caller.Address{Host: v.Host, Port: v.Port} }

// parseVoterList reads id@host:port,... Each may end in :directory-id, as Kafka's format tool takes them. The error continues a sentence.
func parseVoterList(list string) (voters []controller.Voter, err error) {
	for _, item := range lists.Split(list) {
		id, rest, _ := strings.Cut(item, "@")
		number, err := strconv.ParseInt(id, 10, 32)
		address, ok := parseAddress(rest)
		var directory meta.ReplicaDirectory
		if i := strings.LastIndexByte(rest, ':'); !ok && i >= 0 && err == nil {
			address, ok = parseAddress(rest[:i])
			directory, err = meta.ParseReplicaDirectory(rest[i+1:])
		}
		if !ok || err != nil || number < 0 {
			return nil, fmt.Errorf("has %q, which is not id@host:port", item)
		}
		if slices.Contains(idsOf(voters), int32(number)) {
			return nil, fmt.Errorf("names node %d twice", number)
		}
		voters = append(voters, controller.Voter{ID: int32(number), Host: address.Host, Port: address.Port, Directory: directory})
	}
	return voters, nil
}

// parseVoters is parseVoterList for a list that must have this node if, and only if, it is a controller.
func (in *quorumInput) parseVoters(list string) ([]controller.Voter, error) {
	voters, err := parseVoterList(list)
	if err != nil {
		return nil, err
	}
	switch listed := slices.Contains(idsOf(voters), in.self.ID); {
	case in.isController && !listed:
		return nil, fmt.Errorf("has no node %d, but its process.roles includes controller", in.self.ID)
	case !in.isController && listed:
		return nil, fmt.Errorf("has node %d, but its process.roles does not include controller", in.self.ID)
	case len(voters) == 0:
		return nil, errors.New("names no controller")
	}
	return voters, nil
}

func parseAddresses(list string) (addresses []caller.Address, err error) {
	for _, item := range lists.Split(list) {
		text := item
		if _, rest, named := strings.Cut(item, "://"); named { // Kafka allows a listener's name here
			text = rest
		}
		address, ok := parseAddress(text)
		if !ok || strings.Contains(text, "@") {
			return nil, fmt.Errorf("has %q, which is not host:port", item)
		}
		addresses = lists.AppendNew(addresses, address)
	}
	return addresses, nil
}

func parseAddress(text string) (caller.Address, bool) {
	host, port, err := net.SplitHostPort(text)
	number, portErr := strconv.ParseUint(port, 10, 16)
	return caller.Address{Host: host, Port: int32(number)}, err == nil && portErr == nil && host != "" && number != 0
}

func exampleVoters(bootstrap []caller.Address) string {
	var list []string
	for _, a := range bootstrap {
		list = append(list, "ID@"+net.JoinHostPort(a.Host, strconv.Itoa(int(a.Port))))
	}
	return strings.Join(list, ",")
}

// isSelf reports whether an address leads to this node's own controller listener.
func (in *quorumInput) isSelf(a caller.Address) bool {
	switch {
	case strings.EqualFold(a.Host, in.self.Host) && a.Port == in.self.Port:
		return true
	case a.Port != in.bindPort:
		return false
	case in.bindHost != "":
		own := lookup(in.bindHost)
		return slices.ContainsFunc(lookup(a.Host), func(ip netip.Addr) bool { return slices.Contains(own, ip) })
	}
	name, _ := os.Hostname() // without one, the addresses decide
	if loopback.IsHost(a.Host) || strings.EqualFold(a.Host, name) {
		return true
	}
	// A name with several addresses may stand for all controllers.
	ips := lookup(a.Host)
	return len(ips) > 0 && !slices.ContainsFunc(ips, func(ip netip.Addr) bool { return !isLocal(ip) })
}

// lookupTime bounds one DNS lookup at the start.
const lookupTime = 5 * time.Second

// lookup returns a host's addresses; none if it cannot be resolved.
func lookup(host string) []netip.Addr {
	ctx, cancel := context.WithTimeout(context.Background(), lookupTime)
	defer cancel()
	ips, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	for i := range ips {
		ips[i] = ips[i].Unmap()
	}
	return ips
}

func isLocal(ip netip.Addr) bool {
	own, _ := net.InterfaceAddrs() // without them, nothing is known to be local
	return ip.IsLoopback() || slices.ContainsFunc(own, func(a net.Addr) bool {
		prefix, err := netip.ParsePrefix(a.String())
		return err == nil && prefix.Addr() == ip
	})
}
