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

func inertTopicRows() []Row[Topic] {
	return InertRows[Topic]([][2]string{
		{"tiered storage is not implemented yet", `
			local.retention.bytes
			local.retention.ms
			remote.copy.lag.bytes
			remote.copy.lag.ms
			remote.log.copy.disable
			remote.log.delete.on.disable
			remote.storage.enable`},
	})
}

func inertBrokerRows() []Row[Broker] {
	return InertRows[Broker]([][2]string{
		// They are refused in a scenario only: ParseSettings takes them out before.
		{"the scenario decides it; brokerd has it", strings.Join(slices.Concat(nodeTable.names, tlsTable.names, saslTable.names), " ")},
		{"two-phase commit (KIP-939) is not implemented yet", `
			transaction.two.phase.commit.enable`},
		{"the operating system or the host decides it", `
			early.start.listeners
			socket.connection.setup.timeout.max.ms
			socket.connection.setup.timeout.ms
			socket.listen.backlog.size`},
		{"nothing reads it yet", `
			alter.config.policy.class.name
			config.providers
			create.topic.policy.class.name
			delete.records.purgatory.purge.interval.requests
			fetch.purgatory.purge.interval.requests
			offsets.load.buffer.size
			offsets.topic.compression.codec
			producer.purgatory.purge.interval.requests
			server.max.startup.time.ms
			share.coordinator.load.buffer.size
			share.coordinator.state.topic.compression.codec
			share.fetch.purgatory.purge.interval.requests
			transaction.state.log.load.buffer.size
			unstable.api.versions.enable
			unstable.feature.versions.enable`},
		{"a node has one log directory", `
			alter.log.dirs.replication.quota.window.num
			alter.log.dirs.replication.quota.window.size.seconds
			cordoned.log.dirs
			log.dir.failure.timeout.ms
			metadata.log.dir`},
		{"controller.quorum.voters names the controllers", `
			controller.quorum.bootstrap.servers`},
		{"inter.broker.listener.name says how brokers reach each other", `
			security.inter.broker.protocol`},
		{"it is set for a listener and a mechanism, as listener.name.NAME.MECHANISM.sasl.jaas.config", `
			sasl.jaas.config`},
		{"principals are made as Kafka's default builder does", `
			principal.builder.class`},
		{"the core of a node is single-threaded", `
			background.threads
			num.io.threads
			num.network.threads
			num.replica.alter.log.dirs.threads`},
		{"quotas are those of the metadata", `
			client.quota.callback.class`},
		{"it belongs to mechanisms, logins or token requests that do not exist here", `
			sasl.client.callback.handler.class
			sasl.kerberos.kinit.cmd
			sasl.kerberos.min.time.before.relogin
			sasl.kerberos.principal.to.local.rules
			sasl.kerberos.service.name
			sasl.kerberos.ticket.renew.jitter
			sasl.kerberos.ticket.renew.window.factor
			sasl.login.callback.handler.class
			sasl.login.class
			sasl.login.connect.timeout.ms
			sasl.login.read.timeout.ms
			sasl.login.refresh.buffer.seconds
			sasl.login.refresh.min.period.seconds
			sasl.login.refresh.window.factor
			sasl.login.refresh.window.jitter
			sasl.login.retry.backoff.max.ms
			sasl.login.retry.backoff.ms
			sasl.oauthbearer.allow.unverified.audience
			sasl.oauthbearer.allow.unverified.issuer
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
			sasl.oauthbearer.jwt.retriever.class
			sasl.oauthbearer.jwt.validator.class
			sasl.oauthbearer.scope
			sasl.server.callback.handler.class
			security.providers`},
		{"metrics are reported by the simulator and the host", `
			controller.performance.always.log.threshold.ms
			controller.performance.sample.period.ms
			kafka.metrics.polling.interval.secs
			kafka.metrics.reporters
			metric.reporters
			metrics.num.samples
			metrics.recording.level
			metrics.sample.window.ms
			telemetry.max.bytes`},
		{"the metadata log is kept by our own Raft library", `
			controller.quorum.append.linger.ms
			controller.quorum.auto.join.enable
			controller.quorum.election.backoff.max.ms
			controller.quorum.fetch.max.bytes
			controller.quorum.fetch.snapshot.max.bytes
			controller.quorum.retry.backoff.ms
			internal.metadata.delete.delay.millis
			internal.metadata.log.segment.bytes
			internal.metadata.max.batch.size.in.bytes
			metadata.log.max.snapshot.interval.ms
			metadata.log.segment.bytes
			metadata.log.segment.ms
			metadata.max.idle.interval.ms
			metadata.max.retention.bytes
			metadata.max.retention.ms`},
		{"a coordinator knows which share-partitions are being initialized", `
			group.share.initialize.retry.interval.ms`},
		{"share groups keep their state in __share_group_state", `
			group.share.persister.class.name`},
		{"dead-letter queues of share groups are topics", `
			group.share.dlq.manager.class.name`},
		{"tiered storage is not implemented yet", `
			follower.fetch.last.tiered.offset.enable
			log.local.retention.bytes
			log.local.retention.ms
			log.remote.copy.lag.bytes
			log.remote.copy.lag.ms
			remote.fetch.max.wait.ms
			remote.list.offsets.request.timeout.ms
			remote.log.index.file.cache.total.size.bytes
			remote.log.index.file.cache.ttl.ms
			remote.log.manager.copier.thread.pool.size
			remote.log.manager.copy.max.bytes.per.second
			remote.log.manager.copy.quota.window.num
			remote.log.manager.copy.quota.window.size.seconds
			remote.log.manager.expiration.thread.pool.size
			remote.log.manager.fetch.max.bytes.per.second
			remote.log.manager.fetch.quota.window.num
			remote.log.manager.fetch.quota.window.size.seconds
			remote.log.manager.follower.thread.pool.size
			remote.log.manager.task.interval.ms
			remote.log.manager.task.retry.backoff.max.ms
			remote.log.manager.task.retry.backoff.ms
			remote.log.manager.task.retry.jitter
			remote.log.manager.thread.pool.size
			remote.log.metadata.custom.metadata.max.bytes
			remote.log.metadata.manager.class.name
			remote.log.metadata.manager.class.path
			remote.log.metadata.manager.impl.prefix
			remote.log.metadata.manager.listener.name
			remote.log.reader.max.pending.tasks
			remote.log.reader.threads
			remote.log.storage.manager.class.name
			remote.log.storage.manager.class.path
			remote.log.storage.manager.impl.prefix
			remote.log.storage.system.enable`},
		{"the core of a node is single-threaded and has no such queue", `
			group.consumer.assignor.offload.enable
			group.share.assignor.offload.enable
			group.streams.assignor.offload.enable
			group.coordinator.append.linger.ms
			group.coordinator.background.threads
			group.coordinator.cached.buffer.max.bytes
			group.coordinator.threads
			share.coordinator.append.linger.ms
			share.coordinator.cached.buffer.max.bytes
			share.coordinator.threads
			queued.max.requests`},
		{"group.version, share.version and streams.version say which groups there may be", `
			group.coordinator.rebalance.protocols`},
		{"no release up to Kafka 4.4 gives warm-up tasks to members", `
			group.streams.max.warmup.replicas
			group.streams.num.warmup.replicas`},
		{"there are no plugins: it would be a Java class", `
			group.streams.topology.description.plugin.class`},
		{"a node compacts one log at a time, in bounded steps", `
			log.cleaner.enable
			log.cleaner.io.buffer.load.factor
			log.cleaner.io.buffer.size
			log.cleaner.threads`},
		{"the quota connection_creation_rate limits the new connections of an address", `
			max.connection.creation.rate`},
		{"max.connections.per.ip is for all addresses", `
			max.connections.per.ip.overrides`},
		{"TLS is that of Go, and keys are in PEM files", `
			ssl.allow.dn.changes
			ssl.allow.san.changes
			ssl.cipher.suites
			ssl.enabled.protocols
			ssl.engine.factory.class
			ssl.keymanager.algorithm
			ssl.keystore.certificate.chain
			ssl.keystore.key
			ssl.keystore.password
			ssl.protocol
			ssl.provider
			ssl.secure.random.implementation
			ssl.trustmanager.algorithm
			ssl.truststore.certificates
			ssl.truststore.password`},
	})
}
