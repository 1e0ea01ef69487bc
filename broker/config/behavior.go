package config

import (
	"time"

	"github.com/windtunnel/windtunnel/clock"
)

// Behavior selects whose rule a node follows where Apache Kafka and Windtunnel differ.
// docs/appendix/fidelity.md lists the differences.
type Behavior uint8

// The values of Behavior.
const (
	// BehaviorWindtunnel keeps our own rules, which restart faster and are safer in places.
	BehaviorWindtunnel Behavior = iota
	// BehaviorApacheKafka follows Apache Kafka 4.4, also where it is slower or less safe.
	BehaviorApacheKafka
)

// BehaviorProperty is the node property that sets Broker.Behavior.
const BehaviorProperty = "windtunnel.behavior"

var behaviorNames = [...]string{BehaviorWindtunnel: "windtunnel", BehaviorApacheKafka: "apache-kafka"}

// String returns the behavior's name as a property or a scenario spells it.
func (b Behavior) String() string { return behaviorNames[b] }

// IsKafka reports whether the node follows Apache Kafka's rules.
func (b Behavior) IsKafka() bool { return b == BehaviorApacheKafka }

// FollowerTimeout returns the property that ends a follower's wait for a response, and its value. Kafka applies
// replica.socket.timeout.ms only to the wait for a connection, although its documentation calls that the timeout of requests.
func (b *Broker) FollowerTimeout() (property string, millis int64) {
	if b.Behavior.IsKafka() {
		return "request.timeout.ms", b.RequestTimeoutMillis
	}
	return "replica.socket.timeout.ms", b.ReplicaSocketTimeoutMillis
}

// ReplicaFetchersMax bounds num.replica.fetchers.
const ReplicaFetchersMax = 128

// networkThreadsMax bounds num.network.threads.
const networkThreadsMax = 1024

// behaviorRows are the switch and the Kafka properties that its rules read.
func behaviorRows() []Row[Broker] {
	const simulated = " -1 leaves it to the operating system. Only a simulation with the apache-kafka behavior applies it."
	return []Row[Broker]{
		{Property{Name: BehaviorProperty, Type: TypeString, Default: BehaviorWindtunnel.String(), Valid: behaviorNames[:],
			Doc: "Which rules the node follows where Apache Kafka and Windtunnel differ; see fidelity.md. A scenario sets it " +
				"with cluster.behavior. Not a Kafka property."},
			func(b *Broker) any { return OneOf(&b.Behavior, behaviorNames[:]) }},
		{Property{Name: "initial.broker.registration.timeout.ms", Type: TypeInt, Default: "60000", Min: 1,
			Doc: "How long a starting broker tries to register before it exits. Only the apache-kafka behavior applies it; the " +
				"windtunnel behavior keeps trying."},
			func(b *Broker) any { return &b.InitialRegistrationTimeoutMillis }},
		{Property{Name: "num.io.threads", Type: TypeInt, Default: "8", Min: 1,
			Doc: "How many threads handle a broker's requests, and so how many cores that work can use. Only a simulation with the apache-kafka behavior applies it."},
			func(b *Broker) any { return &b.IOThreads }},
		{Property{Name: "num.network.threads", Type: TypeInt, Default: "3", Min: 1, Max: networkThreadsMax,
			Doc: "How many threads serve a broker's connections, and so how many cores that work can use; a fetch that misses the page cache blocks its thread. Only a simulation with the apache-kafka behavior applies it."},
			func(b *Broker) any { return &b.NetworkThreads }},
		{Property{Name: "num.recovery.threads.per.data.dir", Type: TypeInt, Default: "2", Min: 1,
			Doc: "How many logs a starting broker recovers at a time. Only the apache-kafka behavior applies it; the windtunnel behavior recovers eight."},
			func(b *Broker) any { return &b.RecoveryThreads }},
		{Property{Name: "num.replica.fetchers", Type: TypeInt, Default: "1", Min: 1, Max: ReplicaFetchersMax,
			Doc: "How many connections a follower opens to each leader, with one fetch in flight on each."},
			func(b *Broker) any { return &b.ReplicaFetchers }},
		{Property{Name: "replica.socket.receive.buffer.bytes", Type: TypeInt, Default: "65536", Min: -1,
			Doc: "The receive buffer of a follower's connection to a leader." + simulated},
			func(b *Broker) any { return &b.ReplicaSocketReceiveBufferBytes }},
		{Property{Name: "socket.receive.buffer.bytes", Type: TypeInt, Default: "102400", Min: -1,
			Doc: "The receive buffer of each connection that the node accepts." + simulated},
			func(b *Broker) any { return &b.SocketReceiveBufferBytes }},
		{Property{Name: "socket.send.buffer.bytes", Type: TypeInt, Default: "102400", Min: -1,
			Doc: "The send buffer of each connection that the node accepts." + simulated},
			func(b *Broker) any { return &b.SocketSendBufferBytes }},
	}
}

// SessionCheckInterval returns the time between two checks in which Apache Kafka's controller looks for expired sessions.
func (b *Broker) SessionCheckInterval() time.Duration {
	const checksPerSession = 8
	return max(clock.Span(b.SessionTimeoutMillis, time.Millisecond)/checksPerSession, time.Millisecond)
}
