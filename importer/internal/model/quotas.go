package model

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/importer/internal/fact"
	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// byteRateMax is the loader's limit.
const byteRateMax = 1 << 40

// addQuotas copies the byte rates of the default client.id, and of a client.id that all members of one group have.
// The cluster does not say which user a client is, or which client.id writes a topic.
func (m *model) addQuotas() {
	if !m.QuotasRead {
		m.Inform("The scenario leaves out quotas, which were not read.")
		return
	}
	m.from("quotas", measured)
	var unplaced []string
	others := 0
	for _, q := range m.Quotas {
		if len(q.Entity) != 1 || q.Entity[0].Type != "client-id" {
			others++
			continue
		}
		id, client, keys := "<default>", "<default>", []string{"producer_byte_rate", "consumer_byte_rate"}
		if name := q.Entity[0].Name; name != nil {
			id, client, keys = *name, m.consumerWithClientID(*name), keys[1:]
		}
		entry := flow().Add("client", yamltree.Text(client))
		for _, v := range q.Values {
			if client == "" || !slices.Contains(keys, v.Key) {
				unplaced = append(unplaced, id+" "+v.Key)
			} else {
				entry.Add(v.Key, textf("%dB", int64(min(max(v.Value, 1), byteRateMax))))
			}
		}
		if len(entry.Keys) == 1 {
			continue
		}
		if m.quotaEntries = append(m.quotaEntries, entry); q.Entity[0].Name == nil {
			m.Inform("The default quota applies to each client.id, and each entry of producers or consumers is taken to have its own.")
		}
	}
	m.noteAbout(fact.Warning,
		"The scenario leaves out quotas that are no byte rate, or whose client.id is not that of exactly one group", unplaced)
	if others > 0 {
		m.Warn(origin{}, "The scenario leaves out the quotas of users and addresses: %d.", others)
	}
}

// consumerWithClientID returns the name of the one entry of consumers whose members all have a client.id, or "".
func (m *model) consumerWithClientID(id string) (name string) {
	for _, c := range m.consumers {
		members := m.After.Groups[c.group].Members
		if len(members) == 0 || slices.ContainsFunc(members, func(o kadm.DescribedGroupMember) bool { return o.ClientID != id }) {
			continue
		}
		if name != "" {
			return ""
		}
		name = c.name
		if at := slices.IndexFunc(c.client.config, func(kv config.KV) bool { return kv.Name == "client.id" }); at >= 0 {
			return "" // the scenario knows it by the file's client.id, which other entries may share
		}
	}
	return name
}
