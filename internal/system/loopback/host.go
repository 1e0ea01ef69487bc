package loopback

import (
	"net/netip"
	"strings"
)

// IsHost reports whether a host name is localhost or a loopback address.
func IsHost(name string) bool {
	address, err := netip.ParseAddr(name)
	return strings.EqualFold(name, "localhost") || err == nil && address.IsLoopback()
}
