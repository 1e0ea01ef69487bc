package spec

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/windtunnel/windtunnel/internal/text/yamltree"
)

// LivenessProbe is Kubernetes' check that a broker which it has started comes to serve.
type LivenessProbe struct {
	KillUnlessServingAfter time.Duration `key:"kill_unless_serving_after" need:"yes" min:"1s" max:"720h" doc:"A broker that does not serve this long after its launch is killed and launched again: at once the first time, then after 10s, 20s and so on up to 5m (CrashLoopBackOff). In a pod's terms it is initialDelaySeconds + failureThreshold × periodSeconds."`
}

// DefaultDNSCache is the default of cluster.network.dns_cache, which is a JVM's.
const DefaultDNSCache = 30 * time.Second

const advertisedListeners = "advertised.listeners"

// readAdvertisedListeners notes whether brokers advertise addresses or names, and returns their other properties.
// The simulator chooses the names and ports itself.
func (l *loader) readAdvertisedListeners(b *Brokers) (others []KV, problem *yamltree.Error) {
	at := slices.IndexFunc(b.Config, func(kv KV) bool { return kv.Name == advertisedListeners })
	if at < 0 {
		return b.Config, nil
	}
	for listener := range strings.SplitSeq(b.Config[at].Value, ",") {
		_, endpoint, _ := strings.Cut(strings.TrimSpace(listener), "://")
		colon := strings.LastIndexByte(endpoint, ':')
		if colon < 0 {
			return nil, l.Refuse("cluster/brokers/config//"+advertisedListeners,
				"write each listener as NAME://HOST:PORT; the host POD_IP stands for the broker's own IP address")
		}
		host := strings.Trim(endpoint[:colon], "[]")
		_, err := netip.ParseAddr(host)
		b.AdvertiseAddresses = b.AdvertiseAddresses || err == nil || strings.Contains(strings.ToUpper(host), "POD_IP")
	}
	return slices.Delete(slices.Clone(b.Config), at, at+1), nil
}
