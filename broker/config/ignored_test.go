package config

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func lines(text string) (kvs []KV) {
	for _, line := range strings.Fields(text) {
		name, value, _ := strings.Cut(line, "=")
		kvs = append(kvs, KV{name, value})
	}
	return kvs
}

// Goal: every unimplemented property of topics, groups and brokers is either harmless or
// refused with what to write instead. None that matters is called "without effect".
func TestEveryUnimplementedPropertyIsSorted(t *testing.T) {
	for _, p := range slices.Concat(TopicProperties(), GroupProperties(), BrokerProperties()) {
		if p.Inert && !ofProcess(p.Name) && p.Name != "config.providers" && p.Harmless == (p.Instead != "") {
			t.Errorf("%s must be either harmless or have an Instead", p.Name)
		}
	}
	for _, p := range BrokerProperties() {
		if !p.Inert || p.Instead == "" {
			continue
		}
		applied, _ := SplitSettings([]KV{{p.Name, "0"}})
		if _, err := ParseSettings(applied); err == nil || !strings.Contains(err.Error(), p.Instead) || strings.Contains(err.Error(), "without effect") {
			t.Errorf("%s=0: %v", p.Name, err)
		}
	}
}

// Goal: the last line of each file is ignored, applied or refused, as Kafka's meaning of it demands.
func TestSplitSettings(t *testing.T) {
	const ignored, applied = "ignored", "applied"
	const shared = "listeners=CONTROLLER://:1 listener.security.protocol.map=CONTROLLER:SSL,OUTSIDE:SSL "
	for file, want := range map[string]string{
		"num.io.threads=8":                                                                ignored,
		"socket.send.buffer.bytes=102400":                                                 ignored,
		"socket.send.buffer.bytes=much":                                                   "whole number",
		"remote.log.storage.system.enable=true":                                           applied,
		"log.cleaner.threads=4":                                                           ignored,
		"log.cleaner.threads=0":                                                           "log.cleaner.enable=false",
		"create.topic.policy.class.name=":                                                 ignored,
		"authorizer.class.name=":                                                          ignored,
		"min.insync.replicas=":                                                            "whole number",
		"log.cleanup.policy=":                                                             applied,
		"ssl.endpoint.identification.algorithm=":                                          applied,
		"ssl.endpoint.identification.algorithm=HTTPS":                                     applied,
		"ssl.keystore.type=jks":                                                           applied,
		"node.id=1 broker.id=1":                                                           ignored,
		"broker.id=1":                                                                     applied,
		"node.id=1 broker.id=2":                                                           "another name of node.id",
		"log.dirs=a log.dir=b":                                                            ignored,
		"group.coordinator.rebalance.protocols=classic,consumer":                          ignored,
		"group.coordinator.rebalance.protocols=classic":                                   "group.version=0",
		"sasl.enabled.mechanisms=GSSAPI":                                                  ignored,
		"sasl.enabled.mechanisms=PLAIN,GSSAPI":                                            "Kerberos",
		"listener.name.a.sasl.enabled.mechanisms=GSSAPI":                                  "Kerberos",
		"rsm.config.encryption.enabled=true":                                              "encryption of stored data",
		"rsm.config.encryption.enabled=false":                                             ignored,
		"rsm.config.storage.s3.sse.kms.key.id=k":                                          "encryption of stored data",
		"confluent.ip.allowlist=10.0.0.0/8":                                               "use ACLs or a firewall",
		"confluent.metrics.reporter.whitelist=.*":                                         ignored,
		"host.name=127.0.0.1":                                                             "would listen on every address",
		"host.name=0.0.0.0":                                                               ignored,
		"listeners=PLAINTEXT://127.0.0.1:1 host.name=127.0.0.1":                           ignored,
		"ssl.secure.random.implementation=SHA1PRNG":                                       ignored,
		"listener.name.a.ssl.secure.random.implementation=PKCS11":                         "GODEBUG",
		"sasl.oauthbearer.allow.unverified.audience=false":                                applied,
		"listener.name.a.oauthbearer.sasl.oauthbearer.allow.unverified.issuer=true":       applied,
		"listener.name.a.sasl.oauthbearer.allow.unverified.issuer=perhaps":                "true or false",
		"rsm.config.bucket=b":                                                             ignored,
		"confluent.value.schema.validation=true":                                          "it turns on Confluent's schema validation",
		"confluent.value.schema.validation=false":                                         ignored,
		"confluent.balancer.topic.replication.factor=1":                                   ignored,
		"kafka.rest.enable=false":                                                         ignored,
		"security.protocol=PLAINTEXT":                                                     ignored,
		"max.request.size=1":                                                              ignored,
		"zookeeper.metadata.migration.enable=true":                                        "no migration",
		"listener.name.a.num.network.threads=2":                                           ignored,
		"listener.name.a.max.connections=2":                                               "set max.connections for the whole node",
		"listener.name.a.plain.sasl.server.callback.handler.class=X":                      "list the users in the JAAS entry",
		"listener.name.a.oauthbearer.sasl.oauthbearer.expected.issuer=i":                  applied,
		"sasl.enabled.mechanisms=PLAIN listener.name.a.plain.connections.max.reauth.ms=1": applied,
		"sasl.enabled.mechanisms=PLAIN,OAUTHBEARER listener.name.a.plain.connections.max.reauth.ms=1": "set listener.name.a.connections.max.reauth.ms",
		shared + "listener.name.outside.ssl.client.auth=required":                                     ignored,
		shared + "listener.name.controller.ssl.client.auth=required":                                  applied,
	} {
		kept, names := SplitSettings(lines(file))
		got := applied
		s, err := ParseSettings(kept)
		if err == nil {
			_, err = s.SASL("a")
		}
		if err != nil {
			got = err.Error()
		} else if len(names) > 0 {
			got = ignored
		}
		if got != want && (err == nil || want == applied || want == ignored || !strings.Contains(got, want)) {
			t.Errorf("%s: %s, want %s", file, got, want)
		}
	}
}

// Goal: a scenario drops only what cannot change its result.
func TestSplitSimulated(t *testing.T) {
	applied, ignored := SplitSimulated(lines("background.threads=8 log.dirs=/a listener.name.a.ssl.key.password=b " +
		"socket.send.buffer.bytes=1 max.connections=1 log.cleaner.enable=false num.replica.fetchers=2"))
	if diff := cmp.Diff([]string{"background.threads", "log.dirs", "listener.name.a.ssl.key.password"}, ignored); diff != "" || len(applied) != 4 {
		t.Errorf("applied %v\n%s", applied, diff)
	}
}

// Goal: DescribeConfigs returns parsed values, the read-only properties of the process, and no password.
func TestDescribedValues(t *testing.T) {
	s, err := ParseSettings([]KV{{"node.id", "+7"}, {"listeners", "A://:1, B://:2 "}, {"auto.create.topics.enable", "FALSE "},
		{"log.cleaner.min.cleanable.ratio", ".50"}, {"log.cleaner.io.max.bytes.per.second", "10485760"},
		{"ssl.key.password", "hush"}, {"listener.name.a.ssl.keystore.password", "hush"}})
	if err != nil {
		t.Fatal(err)
	}
	layers := &Layers{Static: s.Described()}
	got := make(map[string]string)
	for _, e := range slices.Concat(DescribeBroker(layers, nil), DescribeTopic(lines("retention.ms=007 cleanup.policy=compact,,delete"), layers, nil)) {
		if got[e.Property.Name] = e.Value; e.Null {
			got[e.Property.Name] = "null"
		}
		if slices.ContainsFunc(e.Synonyms, func(v SynonymValue) bool { return v.Value == "hush" }) {
			t.Errorf("%s shows a password", e.Property.Name)
		}
	}
	for _, want := range lines("node.id=7 broker.id=7 listeners=A://:1,B://:2 log.dirs=data auto.create.topics.enable=false " +
		"min.cleanable.dirty.ratio=0.5 log.cleaner.io.max.bytes.per.second=1.048576E7 ssl.key.password=null listener.name.a.ssl.keystore.password=null " +
		"retention.ms=7 cleanup.policy=compact,delete remote.storage.enable=false") {
		if got[want.Name] != want.Value {
			t.Errorf("%s is %q, want %q", want.Name, got[want.Name], want.Value)
		}
	}
}

// Goal: a suggestion is the same setting spelt right, never another one that ends alike.
func TestSuggestionsKeepTheSubject(t *testing.T) {
	for name, want := range map[string]string{
		"acme.topic.replication.factor":         "",
		"balancer.state.log.replication.factor": "",
		"audit.retention.check.interval.ms":     "",
		"offset.topic.replication.count":        "offsets.topic.replication.factor",
		"initial.rebalance.delay.ms":            "group.initial.rebalance.delay.ms",
		"lgo.retention.ms":                      "log.retention.ms",
	} {
		if got := Nearest(name, brokerTable.names); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

// Goal: every feature of a vendor's broker is refused with what to do instead.
func TestEveryRefusalOfAVendorFeatureNamesTheNearestWay(t *testing.T) {
	for _, f := range vendorFeatures {
		for name := range strings.FieldsSeq(f.names) {
			_, err := ParseSettings([]KV{{name, "true"}})
			if f.instead == "" || err == nil || !strings.Contains(err.Error(), f.instead) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// Goal: no change of TLS or SASL in a running broker is acknowledged and then ignored.
func TestEveryDynamicSecurityPropertyIsRefused(t *testing.T) {
	for _, p := range BrokerProperties() {
		if !strings.HasPrefix(p.Name, "ssl.") && !strings.HasPrefix(p.Name, "sasl.") {
			continue
		}
		for _, prefix := range []string{"", "listener.name.a.", "listener.name.a.oauthbearer."} {
			applied, _ := SplitDynamic([]KV{{prefix + p.Name, "hush"}})
			err := CheckDynamic(applied)
			if err == nil || !strings.Contains(err.Error(), "cannot be updated dynamically") || strings.Contains(err.Error(), "hush") {
				t.Errorf("%s: %v", prefix+p.Name, err)
			}
		}
	}
}
