package config

import (
	"slices"
	"strings"
)

// Some properties are harmless in a simulation, and mostly harmless in a real node, but can ask for a protection that brokerd does
// not give. brokerd then refuses them, so that no operator relies on that protection.

// vendorProtections are words in the properties of vendors and plugins, such as rsm.config.encryption.enabled.
var vendorProtections = []struct{ words, what, instead string }{
	{"encrypt encryption sse kms cmek", "encryption of stored data", "encrypt the disks, and set the bucket's default encryption"},
	{"allowlist denylist whitelist blacklist", "a list of who may connect or what is allowed", "use ACLs or a firewall"},
}

// softwareRandoms are the Java generators that promise no more than the operating system's, which Go uses.
var softwareRandoms = []string{"sha1prng", "drbg", "nativeprng", "nativeprngblocking", "nativeprngnonblocking"}

// missingProtection says why the node must refuse a property that it would otherwise ignore. It is empty for any other property.
func (f nodeFile) missingProtection(kv KV) string {
	name, value := kv.Name, strings.ToLower(strings.TrimSpace(kv.Value))
	if _, own, ok := cutListener(name); ok {
		name = own
	}
	switch {
	case isOff(value):
	case name == "host.name" && value != "0.0.0.0" && f.get("listeners") == "":
		return "has no effect, so the node would listen on every address: put the host into listeners"
	case name == "ssl.secure.random.implementation" && !slices.Contains(softwareRandoms, value):
		return "is not supported (TLS is Go's, with the system's random numbers): remove it; for FIPS 140 run brokerd with GODEBUG=fips140=on"
	case ofVendor(kv):
		return missingVendorProtection(name)
	}
	return ""
}

func missingVendorProtection(name string) string {
	words := strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return r == '.' || r == '_' || r == '-' })
	if slices.Contains(words, "metrics") || slices.Contains(words, "telemetry") || slices.Contains(words, "prometheus") {
		return "" // their lists select metrics
	}
	for _, p := range vendorProtections {
		if slices.ContainsFunc(strings.Fields(p.words), func(word string) bool { return slices.Contains(words, word) }) {
			return "is not supported (it configures " + p.what + "): remove it, and " + p.instead
		}
	}
	return ""
}

// isSecurityProperty reports whether a name is one of TLS or SASL, also under a listener's prefix.
func isSecurityProperty(name string) bool {
	if _, own, ok := cutListener(name); ok {
		_, name = cutMechanism(own)
	}
	return strings.HasPrefix(name, "ssl.") || strings.HasPrefix(name, "sasl.")
}
