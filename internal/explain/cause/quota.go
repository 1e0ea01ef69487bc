package cause

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/windtunnel/windtunnel/internal/explain/recorder"
	"github.com/windtunnel/windtunnel/netsim"
	"github.com/windtunnel/windtunnel/reports"
)

// largestClient returns the client that used most of the resource of a wait, or NoHost.
func (x *explainer) largestClient(w recorder.Wait) netsim.HostID {
	resource, _ := recorder.ResourceOf(w)
	largest, most := recorder.NoHost, int64(0)
	if shares := x.Recording.Users[resource]; shares != nil {
		for user, amount := range shares.Amounts {
			for _, id := range []netsim.HostID{user.From, user.To} {
				isClient := user.Topic == "" && (x.consumer(id) != nil || x.producer(id) != nil)
				if isClient && (amount > most || amount == most && id < largest) {
					largest, most = id, amount
				}
			}
		}
	}
	return largest
}

func (x *explainer) describeThrottled(p *recorder.Part) description {
	name, label := x.name(p.Client), "throttling of "+x.name(p.Client)
	hog := p.Client
	for _, id := range slices.Concat(x.Producers, x.Consumers) {
		shares := x.Hosts[id].Role == x.Hosts[p.Client].Role && x.clientID(id) == x.clientID(p.Client)
		if shares && x.clientsOf(id).Bytes.Total() > x.clientsOf(hog).Bytes.Total() {
			hog = id
		}
	}
	if hog == p.Client {
		return say(reports.CauseThrottle, label, x.quota(p.Client), "%s was over its quota, so brokers throttled it", name)
	}
	s := choice(x.clientAddress(p.Client).Config("client.id"), x.clientID(p.Client))
	s.Try = []string{s.Value + "-" + x.clientsOf(p.Client).Name}
	return say(reports.CauseThrottle, label, s,
		"Brokers throttled %s because %s used up the quota that all clients with the same client id share",
		name, x.clientsOf(hog).Name)
}

// clientID is the id by which quotas apply to a client; "" for another host.
func (x *explainer) clientID(id netsim.HostID) string {
	if c := x.consumer(id); c != nil {
		return cmp.Or(c.Settings.ClientID, c.Name)
	} else if p := x.producer(id); p != nil {
		return p.ClientID()
	}
	return ""
}

// newQuota suggests quotas that leave a client a tenth and a fiftieth of what it took; nil if it has one.
func (x *explainer) newQuota(id netsim.HostID) *reports.Setting {
	if x.quota(id) != nil {
		return nil
	}
	key, clientID := "producer_byte_rate", x.clientID(id)
	if x.consumer(id) != nil {
		key = "consumer_byte_rate"
	}
	var present []string
	for _, q := range x.Plan.Quotas {
		entry := fmt.Sprintf("client: %q", q.Client)
		for i, rate := range []int64{int64(q.ProducerByteRate), int64(q.ConsumerByteRate), q.ControllerMutationRate} {
			if rate > 0 {
				entry += fmt.Sprintf(", %s: %d", [...]string{"producer_byte_rate", "consumer_byte_rate", "controller_mutation_rate"}[i], rate)
			}
		}
		present = append(present, "{"+entry+"}")
	}
	list := func(more ...string) string {
		return "[" + strings.Join(append(present[:len(present):len(present)], more...), ", ") + "]"
	}
	s := named(key, choice(allQuotas, list()))
	taken := float64(x.clientsOf(id).Bytes.Total()*max(1, int64(x.Plan.Scale))) / x.Plan.Duration.Seconds() / float64(len(x.Brokers))
	for _, divisor := range []float64{10, 50} {
		s.Try = append(s.Try, list(fmt.Sprintf("{client: %q, %s: %s}", clientID, key, size(max(round(int64(taken/divisor)), 1000)))))
	}
	return s
}
