package settings

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/internal/properties"
)

const kafkaPrefix = "KAFKA_"

// ImageSecrets is where Apache Kafka's container image expects keystores and their passwords.
const ImageSecrets = "/etc/kafka/secrets"

// notProperties matches what follows KAFKA_ in variables that are meant for the JVM, for
// Kafka's scripts or for clients.
var notProperties = regexp.MustCompile(`^((\w+_)?OPTS|(TOOLS_)?LOG4J_\w+|JMX_\w+|DEBUG|HOME|VERSION|CLUSTER_ID|` +
	`URL|BOOTSTRAP_SERVERS|TRUSTED_CERT|CLIENT_CERT(_KEY)?)$`)

// secretFiles maps the image's variables that name a file in its secrets directory to the
// property that gets the file's path (…_FILENAME) or its content (…_CREDENTIALS).
var secretFiles = map[string]string{
	"KAFKA_SSL_KEYSTORE_FILENAME":      "ssl.keystore.location",
	"KAFKA_SSL_TRUSTSTORE_FILENAME":    "ssl.truststore.location",
	"KAFKA_SSL_KEY_CREDENTIALS":        "ssl.key.password",
	"KAFKA_SSL_KEYSTORE_CREDENTIALS":   "ssl.keystore.password",
	"KAFKA_SSL_TRUSTSTORE_CREDENTIALS": "ssl.truststore.password",
}

// KafkaVariables returns the names of the variables that KafkaEnvironment reads.
func KafkaVariables(environ []string) (names []string) {
	for _, variable := range environ {
		name, _, _ := strings.Cut(variable, "=")
		if rest, ok := strings.CutPrefix(name, kafkaPrefix); ok && rest != "" && !ofService.MatchString(rest) && !notProperties.MatchString(rest) {
			names = append(names, name)
		}
	}
	return names
}

// KafkaEnvironment reads KAFKA_* variables as Apache Kafka's container image does:
// KAFKA_LOG_RETENTION_MS is log.retention.ms.
func KafkaEnvironment(environ []string, secrets string) ([]Given, error) {
	var out []Given
	for _, name := range KafkaVariables(environ) {
		kv := config.KV{Name: propertyOf(name[len(kafkaPrefix):]), Value: Getenv(environ, name)}
		if property, ok := secretFiles[name]; ok {
			kv = config.KV{Name: property, Value: filepath.Join(secrets, kv.Value)}
			if strings.HasSuffix(name, "_CREDENTIALS") {
				password, err := properties.ReadBounded(kv.Value)
				if err != nil {
					return nil, fmt.Errorf("environment variable %s: %w", name, err)
				}
				kv.Value = strings.TrimSpace(string(password))
			}
		}
		out = append(out, Given{kv, "environment variable " + name})
	}
	return out, nil
}

// Getenv returns a variable's value from a list of NAME=value.
func Getenv(environ []string, name string) (value string) {
	for _, variable := range environ {
		if v, ok := strings.CutPrefix(variable, name+"="); ok {
			value = v
		}
	}
	return value
}
