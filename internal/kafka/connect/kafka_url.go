package connect

import (
	"fmt"
	"slices"
	"strings"
)

// The connection variables, as Heroku's add-on names them. The last three hold PEM text.
const (
	envURL     = "KAFKA_URL"
	envTrusted = "KAFKA_TRUSTED_CERT"
	envCert    = "KAFKA_CLIENT_CERT"
	envKey     = "KAFKA_CLIENT_CERT_KEY"
)

// fromKafkaURL reads the connection variables. If the user has chosen brokers in another way,
// the variables apply only if they list those brokers; otherwise the layer is empty.
func fromKafkaURL(env func(string) string, chosen string) (layer, error) {
	text := strings.TrimSpace(env(envURL))
	if text == "" {
		return layer{}, nil
	}
	brokers, secure, err := ParseURL(text)
	if chosen != "" {
		addresses, _ := parseBrokers(chosen) // Resolve reports the error
		if err != nil || slices.ContainsFunc(addresses, func(a string) bool { return !slices.Contains(brokers, a) }) {
			return layer{}, nil
		}
	}
	if err != nil {
		return layer{}, fmt.Errorf("%s: %w", envURL, err)
	}
	values := Values{"brokers": {Text: strings.Join(brokers, ","), Place: envURL}}
	if secure {
		values["tls"] = Value{Text: "true", Place: envURL}
		for _, name := range []string{envTrusted, envCert, envKey} {
			// Some readers of .env files leave \n as it is written.
			values[name] = Value{Text: strings.NewReplacer(`\r`, "", `\n`, "\n").Replace(env(name)), Place: name}
		}
	}
	return layer{values: values, whole: true}, nil
}

// ParseURL reads kafka+ssl://host:port,... An address without a scheme has that of the first.
func ParseURL(text string) (brokers []string, secure bool, err error) {
	const form = "write kafka+ssl://host:port,... or, without TLS, kafka://host:port,..."
	if strings.Contains(text, "@") { // not quoted: it may hold a password
		return nil, false, fmt.Errorf("a user or password cannot be part of it; %s", form)
	}
	var addresses []string
	for i, word := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' }) {
		scheme, address, hasScheme := strings.Cut(word, "://")
		scheme = strings.ToLower(scheme)
		switch {
		case !hasScheme:
			address = word
		case scheme != "kafka" && scheme != "kafka+ssl":
			return nil, false, fmt.Errorf("unknown scheme %q; %s", scheme, form)
		case i > 0 && secure != (scheme == "kafka+ssl"):
			return nil, false, fmt.Errorf("it mixes addresses with and without TLS; %s", form)
		default:
			secure = scheme == "kafka+ssl"
		}
		addresses = append(addresses, strings.TrimSuffix(address, "/"))
	}
	brokers, err = parseBrokers(strings.Join(addresses, ","))
	return brokers, secure, err
}
