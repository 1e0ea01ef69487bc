package realfault

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/base/lists"
	"github.com/windtunnel/windtunnel/internal/run/real/process"
	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/run/real/timeline"
	"github.com/windtunnel/windtunnel/internal/scenario/plan"
	"github.com/windtunnel/windtunnel/internal/scenario/spec"
)

// parties are those of a set of names: nodes, clients, or zones with all of both.
func (f *Injector) parties(set []string) (out []string) {
	for _, name := range set {
		for _, n := range f.Cluster.Nodes {
			if n.Name == name || n.Zone == name {
				out = append(out, n.Party())
			}
		}
		for _, client := range f.Clients {
			if client.IsCalled(name) || client.Zone == name {
				out = append(out, client.Name)
			}
		}
	}
	return out
}

const errNoPacket = timeline.NoEffect("no traffic crossed it")

// heals withdraws a fault that counts what it meets.
func heals(withdraw func() (met int), nothing timeline.NoEffect) func() error {
	return func() error {
		if withdraw() == 0 {
			return nothing
		}
		return nil
	}
}

func (f *Injector) cut(directions []proxy.Direction, target string) timeline.Action {
	return func(context.Context) (string, func() error, error) {
		return target, heals(f.Network.Cut(directions), errNoPacket), nil
	}
}

// isolate cuts a zone off from everybody else.
func (f *Injector) isolate(e *plan.Event) timeline.Action {
	inside := f.parties([]string{e.Target.Zone})
	return f.cut(proxy.Between(inside, f.outside(inside), "both"), e.Target.Zone)
}

func (f *Injector) outside(inside []string) []string {
	return slices.DeleteFunc(f.parties(f.Plan.Zones), func(p string) bool { return slices.Contains(inside, p) })
}

func (f *Injector) partition(e *plan.Event) (timeline.Action, error) {
	zones := f.Plan.Zones
	keys := spec.As[spec.Partition](e.Action)
	switch {
	case len(keys.Between) == 2:
		return f.cut(proxy.Between(f.parties(keys.Between[0]), f.parties(keys.Between[1]), keys.Direction), fmt.Sprint(keys.Between)), nil
	case keys.Shape == "isolate":
		return func(ctx context.Context) (string, func() error, error) {
			inside, err := f.hit(ctx, &e.Target)
			if err != nil {
				return "", nil, err
			}
			inside = lists.AppendNew(inside, f.Plan.WithPartners(inside...)...)
			return f.cut(proxy.Between(inside, f.outside(inside), keys.Direction), strings.Join(inside, ","))(ctx)
		}, nil
	case keys.Shape == "bridge" && len(zones) == 3:
		ends := [][]string{{zones[0]}, {zones[2]}}
		return f.cut(proxy.Between(f.parties(ends[0]), f.parties(ends[1]), "both"), fmt.Sprint(ends)), nil
	case (keys.Shape == "halves" || keys.Shape == "majority") && len(zones) > 1:
		order := shuffled(f.Outside, zones)
		small, large := order[:len(order)/2], order[len(order)/2:]
		return f.cut(proxy.Between(f.parties(small), f.parties(large), keys.Direction), fmt.Sprint(small, large)), nil
	}
	return nil, fmt.Errorf("a real run does not support the shape %s with %d zones", keys.Shape, len(zones))
}

func (f *Injector) slowLink(e *plan.Event) (timeline.Action, error) {
	keys := spec.As[spec.LinkFault](e.Action)
	sets := keys.Between
	if len(keys.Zones) == 2 {
		sets = [][]string{{keys.Zones[0]}, {keys.Zones[1]}}
	}
	if len(sets) != 2 {
		return nil, errors.New("link needs two sets")
	}
	if e.LostPackets() > 0 {
		f.Timeline.Note("Lost packets arrive 200 ms later, like a TCP retransmission.")
	}
	return func(context.Context) (string, func() error, error) {
		var ends []func() int
		for _, way := range []string{"to", "from"} { // each has the bandwidth for itself
			w := &proxy.Impairment{Latency: keys.Latency, Jitter: keys.Jitter, Loss: e.LostPackets(), Bandwidth: keys.Bandwidth}
			ends = append(ends, f.Network.Impair(proxy.Between(f.parties(sets[0]), f.parties(sets[1]), way), w))
		}
		return fmt.Sprint(sets), heals(func() int { return ends[0]() + ends[1]() }, errNoPacket), nil
	}, nil
}

// hang holds every request of the clients to some brokers, and those of the other brokers if the event says so.
func (f *Injector) hang(e *plan.Event) timeline.Action {
	return f.onNodes(e, func(_ context.Context, nodes []*process.Node) (func() error, error) {
		var callers, hung []string
		for _, c := range f.Clients {
			callers = append(callers, c.Name)
		}
		for _, n := range f.Cluster.Brokers() {
			if slices.Contains(nodes, n) {
				hung = append(hung, n.Party())
			}
			if e.Action.(*spec.Hang).Followers {
				callers = append(callers, n.Party())
			}
		}
		return heals(f.Network.Hold(proxy.AnyAPI, proxy.Between(callers, hung, "from")), errNoPacket), nil
	})
}
