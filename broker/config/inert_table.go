package config

import (
	"slices"
	"strings"
)

// InertRows are properties that Kafka knows and nothing here acts upon, in groups: the one
// reason that they share, and their names.
func InertRows[T any](groups [][2]string) []Row[T] {
	var rows []Row[T]
	for _, group := range groups {
		for _, name := range strings.Fields(group[1]) {
			rows = append(rows, Row[T]{Property: Property{Name: name, Type: TypeString, Inert: true, Doc: group[0]}})
		}
	}
	return rows
}

// harmlessRows are InertRows that can be ignored whatever their value.
func harmlessRows[T any](groups [][2]string) []Row[T] {
	rows := InertRows[T](groups)
	for i := range rows {
		rows[i].Harmless = true
	}
	return rows
}

// unsupportedRow is a property that changes safety or meaning. It is refused with what to
// write instead, unless its value is empty or asks for what this broker does anyway.
func unsupportedRow[T any](name, reason, instead string, harmlessValues ...string) Row[T] {
	return Row[T]{Property: Property{Name: name, Type: TypeString, Inert: true, Doc: reason, Instead: instead, HarmlessValues: harmlessValues}}
}

const (
	noPlugins       = "Java plugins cannot be loaded"
	singleThreaded  = "a node has no such thread pool or queue"
	removedInKafka4 = "Kafka 4.0 removed it"
)

func inertTopicRows() []Row[Topic] {
	return slices.Concat(
		harmlessRows[Topic]([][2]string{{removedInKafka4, "message.downconversion.enable message.format.version"}}),
		[]Row[Topic]{
			unsupportedRow[Topic]("internal.segment.bytes", "only Kafka's own tests use it", "set segment.bytes"),
			unsupportedRow[Topic]("message.timestamp.difference.max.ms", removedInKafka4,
				"set message.timestamp.before.max.ms and message.timestamp.after.max.ms", longMax),
		})
}

func inertBrokerRows() []Row[Broker] {
	// Only a scenario meets these: ParseSettings takes them out before.
	names := slices.Concat(nodeTable.names, tlsTable.names, saslTable.names)
	names = slices.DeleteFunc(names, func(name string) bool { return strings.HasPrefix(name, "max.connections") })
	ofProcess := InertRows[Broker]([][2]string{
		{"only brokerd applies it, not the simulator",
			strings.Join(names, " ") + " config.providers"},
	})
	return slices.Concat(ofProcess, unsupportedBrokerRows(), harmlessRows[Broker](harmlessBrokerProperties))
}

// The harmless values of these follow a rule; see Property.ignorable.
const (
	rebalanceProtocols = "group.coordinator.rebalance.protocols"
	cleanerThreads     = "log.cleaner.threads"
)

func unsupportedBrokerRows() []Row[Broker] {
	const (
		auth     = "org.apache.kafka.common.security."
		useACLs  = "remove it, and use ACLs to limit who may create and alter topics"
		useJWKS  = "for OAUTHBEARER set sasl.oauthbearer.jwks.endpoint.url"
		goCrypto = "TLS is Go's"
	)
	row := unsupportedRow[Broker]
	return []Row[Broker]{
		row("alter.config.policy.class.name", noPlugins, useACLs),
		row("create.topic.policy.class.name", noPlugins, useACLs),
		row("client.quota.callback.class", noPlugins, "remove it, and set quotas with brokerctl quota"),
		row("control.plane.listener.name", "it belongs to ZooKeeper mode", "set controller.listener.names"),
		row("controller.quorum.auto.join.enable", "a controller does not make itself a voter",
			"add the voter with brokerctl quorum add", "false"),
		row("cordoned.log.dirs", "every log directory takes new replicas", "remove it, and move replicas away with brokerctl reassign"),
		row("delegation.token.master.key", removedInKafka4, "set delegation.token.secret.key"),
		row(rebalanceProtocols, "feature levels decide which group protocols are on",
			"list both classic and consumer; to turn the consumer protocol off in a new cluster, set windtunnel.bootstrap.features=group.version=0", "any list with classic and consumer"),
		row("group.share.dlq.manager.class.name", noPlugins, "remove it: dead-letter queues are topics", "org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager"),
		row("group.share.persister.class.name", noPlugins, "remove it: share groups keep their state in __share_group_state",
			"org.apache.kafka.server.share.persister.DefaultStatePersister"),
		row("group.streams.topology.description.plugin.class", noPlugins, "remove it: topology descriptions are not kept"),
		row(cleanerThreads, "compaction has no threads of its own", "set log.cleaner.enable=false", "any number but 0"),
		row("log.message.timestamp.difference.max.ms", removedInKafka4, "set log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms", longMax),
		row("max.connection.creation.rate", "new connections are limited for each address only",
			"remove it, and set the quota connection_creation_rate with brokerctl quota", intMax),
		row("max.connections.per.ip.overrides", "one limit applies to every address",
			"set max.connections.per.ip to the highest limit that you need, and block addresses in a firewall"),
		row("principal.builder.class", noPlugins, "remove it, and map certificate subjects with ssl.principal.mapping.rules",
			auth+"authenticator.DefaultKafkaPrincipalBuilder"),
		row("sasl.login.class", noPlugins, "remove it, and log in with a JAAS entry's username and password", auth+"authenticator.DefaultLogin"),
		row("sasl.oauthbearer.jwt.validator.class", noPlugins, "remove it, and "+useJWKS,
			auth+"oauthbearer.DefaultJwtValidator", auth+"oauthbearer.BrokerJwtValidator"),
		row("sasl.server.callback.handler.class", noPlugins, "remove it; for PLAIN list the users in the JAAS entry, or use SCRAM; "+useJWKS,
			auth+"plain.internals.PlainServerCallbackHandler", auth+"scram.internals.ScramServerCallbackHandler",
			auth+"oauthbearer.OAuthBearerValidatorCallbackHandler", auth+"oauthbearer.secured.OAuthBearerValidatorCallbackHandler"),
		row("security.providers", goCrypto, "remove it; for FIPS 140 run brokerd with GODEBUG=fips140=on"),
		row("ssl.engine.factory.class", goCrypto, "remove it, and set ssl.keystore.location", auth+"ssl.DefaultSslEngineFactory"),
		row("ssl.provider", goCrypto, "remove it; for FIPS 140 run brokerd with GODEBUG=fips140=on", "SunJSSE"),
		row("ssl.trustmanager.algorithm", goCrypto, "set it to PKIX, and list the trusted CAs in ssl.truststore.location", "PKIX", "SunX509", "X509"),
		row("transaction.two.phase.commit.enable", "two-phase commit (KIP-939) is not implemented", "set it to false, and use ordinary transactions", "false"),
		row("zookeeper.metadata.migration.enable", "there is no migration from ZooKeeper", "start a new cluster, and copy the topics with brokerd import or MirrorMaker", "false"),
	}
}

const intMax = "2147483647"

// harmlessBrokerProperties are those of Kafka 3.9 to 4.4 that tune or describe a part that
// this broker does not have, and a few older ones that Kafka itself ignores.
var harmlessBrokerProperties = [][2]string{
	{singleThreaded, `
		background.threads
		delete.records.purgatory.purge.interval.requests
		fetch.purgatory.purge.interval.requests
		group.consumer.assignor.offload.enable
		group.coordinator.append.linger.ms
		group.coordinator.background.threads
		group.coordinator.cached.buffer.max.bytes
		group.coordinator.threads
		group.share.assignor.offload.enable
		group.streams.assignor.offload.enable
		log.cleaner.io.buffer.load.factor
		log.cleaner.io.buffer.size
		num.replica.alter.log.dirs.threads
		producer.purgatory.purge.interval.requests
		queued.max.requests
		share.coordinator.append.linger.ms
		share.coordinator.cached.buffer.max.bytes
		share.coordinator.threads
		share.fetch.purgatory.purge.interval.requests`},
	{"the operating system or a fixed value decides it", `
		early.start.listeners
		group.share.initialize.retry.interval.ms
		offsets.load.buffer.size
		offsets.topic.compression.codec
		server.max.startup.time.ms
		share.coordinator.load.buffer.size
		share.coordinator.state.topic.compression.codec
		socket.connection.setup.timeout.max.ms
		socket.connection.setup.timeout.ms
		socket.listen.backlog.size
		transaction.state.log.load.buffer.size`},
	{"feature levels decide what is on", `
		eligible.leader.replicas.enable
		group.coordinator.new.enable
		group.share.enable
		inter.broker.protocol.version
		unstable.api.versions.enable
		unstable.feature.versions.enable`},
	{"brokers read only listener.name.NAME.MECHANISM.sasl.jaas.config, as in Kafka", `
		sasl.jaas.config`},
	{"it applies to Kerberos, which sasl.enabled.mechanisms refuses", `
		sasl.kerberos.kinit.cmd
		sasl.kerberos.min.time.before.relogin
		sasl.kerberos.principal.to.local.rules
		sasl.kerberos.service.name
		sasl.kerberos.ticket.renew.jitter
		sasl.kerberos.ticket.renew.window.factor`},
	{"a node logs in with its JAAS entry or its token file, and does not start without them", `
		sasl.client.callback.handler.class
		sasl.login.callback.handler.class
		sasl.login.connect.timeout.ms
		sasl.login.read.timeout.ms
		sasl.login.refresh.buffer.seconds
		sasl.login.refresh.min.period.seconds
		sasl.login.refresh.window.factor
		sasl.login.refresh.window.jitter
		sasl.login.retry.backoff.max.ms
		sasl.login.retry.backoff.ms
		sasl.oauthbearer.assertion.algorithm
		sasl.oauthbearer.assertion.claim.aud
		sasl.oauthbearer.assertion.claim.exp.seconds
		sasl.oauthbearer.assertion.claim.iss
		sasl.oauthbearer.assertion.claim.jti.include
		sasl.oauthbearer.assertion.claim.nbf.seconds
		sasl.oauthbearer.assertion.claim.sub
		sasl.oauthbearer.assertion.file
		sasl.oauthbearer.assertion.private.key.file
		sasl.oauthbearer.assertion.private.key.passphrase
		sasl.oauthbearer.assertion.template.file
		sasl.oauthbearer.client.credentials.client.id
		sasl.oauthbearer.client.credentials.client.secret
		sasl.oauthbearer.header.urlencode
		sasl.oauthbearer.jwt.retriever.class
		sasl.oauthbearer.scope`},
	{"it limits how AlterConfigs may replace a keystore, and no request can replace one here", `
		ssl.allow.dn.changes
		ssl.allow.san.changes`},
	{"TLS is Go's; ssl.enabled.protocols selects the versions", `
		ssl.keymanager.algorithm
		ssl.protocol
		ssl.secure.random.implementation`},
	{"metrics are served for Prometheus on windtunnel.admin.listener", `
		auto.include.jmx.reporter
		controller.performance.always.log.threshold.ms
		controller.performance.sample.period.ms
		kafka.metrics.polling.interval.secs
		kafka.metrics.reporters
		metric.reporters
		metrics.num.samples
		metrics.recording.level
		metrics.sample.window.ms
		telemetry.max.bytes`},
	{"the metadata log uses another Raft implementation", `
		controller.quorum.append.linger.ms
		controller.quorum.election.backoff.max.ms
		controller.quorum.fetch.max.bytes
		controller.quorum.fetch.snapshot.max.bytes
		controller.quorum.retry.backoff.ms
		internal.metadata.delete.delay.millis
		internal.metadata.log.segment.bytes
		internal.metadata.max.batch.size.in.bytes
		internal.metadata.max.fetch.size.in.bytes
		metadata.log.max.snapshot.interval.ms
		metadata.log.segment.bytes
		metadata.log.segment.min.bytes
		metadata.log.segment.ms
		metadata.max.retention.bytes
		metadata.max.retention.ms`},
	{"no release up to Kafka 4.4 assigns warm-up tasks", `
		group.streams.max.warmup.replicas
		group.streams.num.warmup.replicas`},
	{"tiered storage is built in, with its own caches and retries", `
		remote.log.index.file.cache.total.size.bytes
		remote.log.index.file.cache.ttl.ms
		remote.log.manager.follower.thread.pool.size
		remote.log.manager.task.retry.backoff.max.ms
		remote.log.manager.task.retry.backoff.ms
		remote.log.manager.task.retry.jitter
		remote.log.metadata.custom.metadata.max.bytes
		remote.log.metadata.manager.class.name
		remote.log.metadata.manager.class.path
		remote.log.metadata.manager.impl.prefix
		remote.log.metadata.manager.listener.name
		remote.log.storage.manager.class.name
		remote.log.storage.manager.class.path
		remote.log.storage.manager.impl.prefix`},
	{"it belongs to ZooKeeper mode, and Kafka ignores it in KRaft mode", `
		broker.id.generation.enable
		controlled.shutdown.max.retries
		controlled.shutdown.retry.backoff.ms
		leader.imbalance.per.broker.percentage
		password.encoder.cipher.algorithm
		password.encoder.iterations
		password.encoder.key.length
		password.encoder.keyfactory.algorithm
		password.encoder.old.secret
		password.encoder.secret
		reserved.broker.max.id
		zookeeper.clientCnxnSocket
		zookeeper.connect
		zookeeper.connection.timeout.ms
		zookeeper.max.in.flight.requests
		zookeeper.metadata.migration.min.batch.size
		zookeeper.session.timeout.ms
		zookeeper.set.acl
		zookeeper.ssl.cipher.suites
		zookeeper.ssl.client.enable
		zookeeper.ssl.crl.enable
		zookeeper.ssl.enabled.protocols
		zookeeper.ssl.endpoint.identification.algorithm
		zookeeper.ssl.keystore.location
		zookeeper.ssl.keystore.password
		zookeeper.ssl.keystore.type
		zookeeper.ssl.ocsp.enable
		zookeeper.ssl.protocol
		zookeeper.ssl.truststore.location
		zookeeper.ssl.truststore.password
		zookeeper.ssl.truststore.type
		zookeeper.sync.time.ms`},
	{"Kafka has removed it and ignores it", `
		advertised.host.name
		advertised.port
		group.share.max.groups
		host.name
		log.cleanup.interval.mins
		log.message.downconversion.enable
		log.message.format.version
		offsets.commit.required.acks
		port
		quota.consumer.default
		quota.producer.default
		replica.lag.max.messages`},
}
