package ops

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/windtunnel/windtunnel/internal/base/lists"
)

// brokerDefaults holds the properties of the brokers that a resource covers. Only a broker itself knows those in its file.
type brokerDefaults struct {
	known  map[int32]layers
	silent []int32 // down, fenced or failing
}

// readBrokerDefaults asks one broker, or all. It fails if none responds.
func (s *Session) readBrokerDefaults(r Resource) (brokerDefaults, error) {
	live, all, err := s.brokersOf(r)
	if err != nil {
		return brokerDefaults{}, err
	}
	d := brokerDefaults{known: map[int32]layers{}}
	for _, id := range live {
		limited, cancel := s.counting()
		rows, failure := limited.DescribeConfig(kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(id)))
		cancel()
		if err = cmp.Or(err, failure); failure == nil {
			d.known[id] = layersOf(rows)
		}
	}
	if len(d.known) == 0 {
		return d, cmp.Or(err, fmt.Errorf("%s: no broker is running", r))
	}
	d.silent = lists.Filter(all, func(id int32) bool { return d.known[id] == nil })
	return d, nil
}

// brokersOf lists the live brokers of a resource, and all of them. A cluster before Kafka 4.0 shows a fenced broker only as a replica.
func (s *Session) brokersOf(r Resource) (live, all []int32, err error) {
	if r.Name != "" {
		id, err := strconv.ParseInt(r.Name, 10, 32)
		return []int32{int32(id)}, []int32{int32(id)}, err
	}
	metadata, err := s.admin.Metadata(s.ctx)
	if err != nil {
		return nil, nil, err
	}
	live = metadata.Brokers.NodeIDs()
	all = slices.Clone(live)
	metadata.Topics.EachPartition(func(p kadm.PartitionDetail) { all = lists.AppendNew(all, p.Replicas...) })
	request := kmsg.NewPtrDescribeClusterRequest()
	request.IncludeFencedBrokers = true
	limited, cancel := s.counting()
	defer cancel()
	if response, err := request.RequestWith(limited.ctx, s.client); err == nil {
		for _, b := range response.Brokers {
			all = lists.AppendNew(all, b.NodeID)
		}
	}
	slices.Sort(all)
	return live, all, nil
}

// harms collects what a change does on each broker. If it could do harm on a silent one, the last harm says so.
func (d brokerDefaults) harms(on func(broker layers) harmedTopics) (found harmedTopics) {
	brokers := map[string][]int32{}
	ids := slices.Sorted(maps.Keys(d.known))
	for _, id := range ids {
		for _, h := range on(d.known[id]) {
			found.add([]harm{h.harm}, h.topics...)
			brokers[h.what] = append(brokers[h.what], id)
		}
	}
	for i, h := range found {
		if where := brokers[h.what]; len(where) < len(d.known)+len(d.silent) {
			found[i].what = fmt.Sprintf("On %s: %s", brokerList(where), h.what)
		}
	}
	if len(d.silent) == 0 {
		return found
	}
	const what = "On %s the loss is unknown, and may be every record: it depends on the settings there, which could not be read."
	unknown := []harm{{what: fmt.Sprintf(what, brokerList(d.silent))}}
	for _, broker := range extremeBrokers(d.known[ids[0]]) {
		for _, h := range on(broker) {
			found.add(unknown, h.topics...)
		}
	}
	return found
}

// extremeBrokers returns brokers of the same cluster whose files keep the most and the least, with each cleanup policy.
// A change that harms none of them harms no broker.
func extremeBrokers(like layers) (brokers []layers) {
	shared := sourceName(kmsg.ConfigSourceDynamicDefaultBrokerConfig)
	for _, policy := range []string{"", "delete", "compact", "compact,delete"} {
		for _, extreme := range []struct{ limit, isUnclean string }{{"-1", "false"}, {"0", "true"}} {
			file := settings{}
			for _, property := range guarded {
				for _, name := range property.brokerNames {
					file[name] = extreme.limit
				}
			}
			file[guarded[CleanupPolicy].brokerNames[0]], file[UncleanElection] = policy, extreme.isUnclean
			brokers = append(brokers, layers{shared: like[shared], sourceName(kmsg.ConfigSourceStaticBrokerConfig): file})
		}
	}
	return brokers
}
