// Package kafkaenv says what the KAFKA_* variables of the container images of Apache Kafka, Confluent and Bitnami mean.
// brokerd reads its own environment with it, and simrun import the environments in Compose files and manifests.
package kafkaenv

import (
	"regexp"
	"strings"
)

const (
	// Prefix begins every variable of the images.
	Prefix = "KAFKA_"
	// BitnamiPrefix begins the variables that Bitnami's image turns into properties.
	BitnamiPrefix = "KAFKA_CFG_"
)

// Purpose is what a variable is for.
type Purpose uint8

// The purposes of variables.
const (
	NotForTheBroker Purpose = iota
	SetsProperty
	// ForTheImage controls an image's start script, or is shared with applications.
	ForTheImage
	// ForBitnamiLogins names users and certificates in Bitnami's image.
	ForBitnamiLogins
)

// PurposeOf classifies the name of a variable.
func PurposeOf(variable string) Purpose {
	switch rest, ok := strings.CutPrefix(variable, Prefix); {
	case !ok || IsOfService(rest) || notProperties.MatchString(rest):
		return NotForTheBroker
	case unusedVariables.MatchString(rest):
		return ForTheImage
	case bitnamiVariables.MatchString(rest):
		return ForBitnamiLogins
	}
	return SetsProperty
}

// Property returns log.retention.ms for KAFKA_LOG_RETENTION_MS and for KAFKA_CFG_LOG_RETENTION_MS.
func Property(variable string) string {
	return Dotted(strings.TrimPrefix(strings.TrimPrefix(variable, Prefix), "CFG_"))
}

// Dotted turns what follows the prefix into a property's name, by the rule of
// Kafka's images: an underscore is a dot, two are one, three are a hyphen. Those of
// SCRAM's mechanisms need no three.
func Dotted(variable string) string {
	name := strings.NewReplacer("___", "-", "__", "_", "_", ".").Replace(strings.ToLower(variable))
	return strings.NewReplacer(".scram.sha.256.", ".scram-sha-256.", ".scram.sha.512.", ".scram-sha-512.").Replace(name)
}

// IsOfService reports whether Kubernetes sets a variable, given without its prefix, for a Service.
func IsOfService(rest string) bool { return ofService.MatchString(rest) }

// SingleReplica lists the properties that Kafka's sample server.properties sets to 1. Bitnami's image starts from that file.
var SingleReplica = []string{
	"offsets.topic.replication.factor", "transaction.state.log.replication.factor", "transaction.state.log.min.isr",
	"share.coordinator.state.topic.replication.factor", "share.coordinator.state.topic.min.isr",
}

// ofService matches what follows the prefix in variables that Kubernetes sets for a Service
// whose name begins with it. No property is called like one.
var ofService = regexp.MustCompile(`^(\w+_)?(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT(_\d+_[A-Z]+(_PROTO|_PORT|_ADDR)?)?)$`)

// notProperties matches what follows KAFKA_ in variables that are meant for the JVM, for
// Kafka's scripts or for clients.
var notProperties = regexp.MustCompile(`^((\w+_)?OPTS|(TOOLS_)?LOG4J_\w+|JMX_\w+|DEBUG|HOME|VERSION|(KRAFT_|CFG_)?CLUSTER_ID(_FILE)?|` +
	`INITIAL_CONTROLLERS|(CFG_)?(ENABLE_KRAFT|KRAFT_MODE|KRAFT_ENABLED)|URL|BOOTSTRAP_SERVERS|TRUSTED_CERT|CLIENT_CERT(_KEY)?)$`)

// unusedVariables matches what follows KAFKA_ in variables that control an image's start script, or that Compose
// files share with applications. They get a warning.
var unusedVariables = regexp.MustCompile(`^((CFG_)?CREATE_TOPICS\w*|SKIP_KRAFT_STORAGE_INIT|DAEMON_(USER|GROUP)|LOG|DATA_DIRS|` +
	`(BASE|VOLUME|DATA|CONF|MOUNTED_CONF|CERTS|INITSCRIPTS)_DIR|CONF_FILE|(CFG_)?ALLOW_PLAINTEXT_LISTENER|` +
	`HOST|HOSTNAME|BROKERS?|BROKER_(URL|LIST|HOST)|BOOTSTRAP_SERVER|TOPICS?|TOPIC_NAME|USERNAME|USER|PASSWORD)$`)

// bitnamiVariables matches what follows KAFKA_ in the image's variables for users and certificates.
var bitnamiVariables = regexp.MustCompile(`^(CLIENT_(USERS|PASSWORDS|LISTENER_NAME|SASL_MECHANISM)|(INTER_BROKER|CONTROLLER)_(USER|PASSWORD)|` +
	`CERTIFICATE_PASSWORD|TLS_(TYPE|TRUSTSTORE_FILE|(\w+_)?CLIENT_AUTH))(_FILE)?$`)
