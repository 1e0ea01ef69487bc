package config

import (
	"errors"
	"slices"
	"strings"
)

// Node holds what a real process needs besides Broker: who it is, where it
// listens, where its data is, and what its peers may take. In a simulation the
// scenario says all that.
type Node struct {
	NodeID       int64
	ProcessRoles string // "broker", "controller" or both
	LogDirs      string
	QuorumVoters string // id@host:port,...

	LogDirsBytesMax int64  // 0: no bound
	ConfirmedLosses string // a list

	Listeners                   string // NAME://host:port,...
	AdvertisedListeners         string
	ListenerSecurityProtocolMap string // NAME:PROTOCOL,...
	InterBrokerListenerName     string
	ControllerListenerNames     string

	MaxConnections        int64
	MaxConnectionsPerIP   int64
	QueuedMaxRequestBytes int64 // -1: the host's default

	AdminListener string // host:port; empty is none
	AdminProfiles bool

	QuorumBootstrapServers string // host:port,...
	MetadataLogDir         string // empty: LogDirs
	InterBrokerProtocol    string // empty: not set

	ObjectStore ObjectStore
}

// ConfirmLossProperty lists the losses of data that the operator accepts at a broker's start.
const ConfirmLossProperty = "windtunnel.confirm.data.loss"

// ObjectStoreProperty names the store of tiered storage. The names of the store's other properties begin with it.
const ObjectStoreProperty = "windtunnel.object.store"

// ObjectStore says where a broker keeps the segments of tiered topics.
type ObjectStore struct {
	Location             string // a directory, or s3://bucket/prefix
	Endpoint, Region     string
	AccessKey, SecretKey Password
}

// ClientAuth is ssl.client.auth.
type ClientAuth uint8

// The values of ClientAuth.
const (
	ClientAuthNone ClientAuth = iota
	ClientAuthRequested
	ClientAuthRequired
)

const clientAuth = "ssl.client.auth"

var clientAuthNames = [...]string{"none", "requested", "required"}

// TLS holds the ssl properties of one listener.
type TLS struct {
	KeystoreLocation       string // certificate chain and private key
	KeystoreType           string
	KeyPassword            Password
	TruststoreLocation     string // certificates of CAs
	TruststoreType         string
	ClientAuth             ClientAuth
	PrincipalMappingRules  string
	EndpointIdentification string // "https" or empty

	KeystorePassword   Password
	TruststorePassword Password
	// PEM text in place of the files.
	KeystoreKey            Password
	KeystoreChain          Password
	TruststoreCertificates Password

	EnabledProtocols string // a list
	CipherSuites     string // a list; empty: Go's defaults
}

// Password is a text that is never shown.
type Password string

// Parse implements Parser.
func (p *Password) Parse(text string) error {
	*p = Password(text)
	return nil
}

var nodeTable = NewTable("node property", []Row[Node]{
	{Property{Name: "node.id", Type: TypeInt, Default: "-1", Min: 0, Null: true,
		Doc: "The node's id, unique in the cluster."}, func(n *Node) any { return &n.NodeID }},
	{Property{Name: "broker.id", Type: TypeInt, Default: "-1", Min: 0, Null: true,
		Doc: "The older name of node.id."}, func(n *Node) any { return &n.NodeID }},
	{Property{Name: "process.roles", Type: TypeList, Default: "", Null: true,
		Doc: "The node's roles: broker, controller, or broker,controller."}, func(n *Node) any { return &n.ProcessRoles }},
	{Property{Name: "log.dirs", Type: TypeList, Null: true,
		Doc: "The log directories, one for each disk. The first also holds the node's metadata."}, func(n *Node) any { return &n.LogDirs }},
	{Property{Name: "log.dir", Type: TypeString, Default: "data",
		Doc: "The data directory, if log.dirs is not set."}, func(n *Node) any { return &n.LogDirs }},
	{Property{Name: "metadata.log.dir", Type: TypeString, Null: true,
		Doc: "The data directory of a node that is only a controller. On a combined node it must be log.dirs or lie inside it. A broker stores no metadata log."},
		func(n *Node) any { return &n.MetadataLogDir }},
	{Property{Name: "windtunnel.log.dirs.max.bytes", Type: TypeLong, Default: "0",
		Doc: "The size limit of each log directory; at the limit, writes fail as on a full disk. 0 is no limit. " +
			"SIGHUP reloads it. Not a Kafka property."},
		func(n *Node) any { return &n.LogDirsBytesMax }},
	{Property{Name: ConfirmLossProperty, Type: TypeList, Null: true,
		Doc: "The losses of data that this start may cause. A broker that refuses to start names the value. Not a Kafka property."},
		func(n *Node) any { return &n.ConfirmedLosses }},
	{Property{Name: "controller.quorum.voters", Type: TypeList, Null: true,
		Doc: "The controllers, as id@host:port,id@host:port; the same on every node."}, func(n *Node) any { return &n.QuorumVoters }},
	{Property{Name: "controller.quorum.bootstrap.servers", Type: TypeList, Null: true,
		Doc: "The controllers, as host:port,host:port, in place of controller.quorum.voters. Brokers ask them for the voters. A controller needs --initial-controllers or --standalone at its first start."},
		func(n *Node) any { return &n.QuorumBootstrapServers }},
	{Property{Name: "listeners", Type: TypeList, Default: "PLAINTEXT://:9092",
		Doc: "Where the node listens, as NAME://host:port,... An empty host means every address, and port 0 any free port."},
		func(n *Node) any { return &n.Listeners }},
	{Property{Name: "advertised.listeners", Type: TypeList, Null: true,
		Doc: "The addresses that clients and other brokers connect to, if they differ from listeners. An empty host means this machine's name."},
		func(n *Node) any { return &n.AdvertisedListeners }},
	{Property{Name: "listener.security.protocol.map", Type: TypeString, Null: true,
		Doc: "The security protocol of each listener, as NAME:PROTOCOL,... A listener named after a protocol needs no entry. A controller listener without an entry is PLAINTEXT."},
		func(n *Node) any { return &n.ListenerSecurityProtocolMap }},
	{Property{Name: "inter.broker.listener.name", Type: TypeString, Null: true,
		Doc: "The listener that brokers use to reach each other. The default is the first one that is not a controller listener."},
		func(n *Node) any { return &n.InterBrokerListenerName }},
	{Property{Name: "security.inter.broker.protocol", Type: TypeString, Null: true, AnyCase: true, Valid: []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"},
		Doc: "Selects the inter-broker listener that is named after this protocol, in place of inter.broker.listener.name."},
		func(n *Node) any { return &n.InterBrokerProtocol }},
	{Property{Name: "controller.listener.names", Type: TypeString, Default: "CONTROLLER",
		Doc: "The listeners of the metadata quorum. Nodes connect to controllers through the first."},
		func(n *Node) any { return &n.ControllerListenerNames }},
	{Property{Name: "max.connections", Type: TypeInt, Default: "2147483647", Min: 1,
		Doc: "The most open connections. Further ones are closed at once, except on listeners that only nodes use. The open-file limit (ulimit -n) can lower it."},
		func(n *Node) any { return &n.MaxConnections }},
	{Property{Name: "max.connections.per.ip", Type: TypeInt, Default: "2147483647", Min: 1,
		Doc: "The most open connections from one address."}, func(n *Node) any { return &n.MaxConnectionsPerIP }},
	{Property{Name: "queued.max.request.bytes", Type: TypeLong, Default: "-1", Min: -1,
		Doc: "The memory for requests in flight; when it is full, the node stops reading. A request other than Produce may take 1/128 of it, or 2 MiB if that is more. -1 is 256 MiB (in Kafka: no limit)."},
		func(n *Node) any { return &n.QueuedMaxRequestBytes }},
	{Property{Name: "windtunnel.admin.listener", Type: TypeString, Null: true,
		Doc: "The host:port that serves /metrics, /healthz and /readyz; off if unset. Not a Kafka property."},
		func(n *Node) any { return &n.AdminListener }},
	{Property{Name: "windtunnel.admin.profiles.enable", Type: TypeBoolean, Default: "false",
		Doc: "Whether windtunnel.admin.listener also serves Go's profiles at /debug/pprof. Not a Kafka property."},
		func(n *Node) any { return &n.AdminProfiles }},
	{Property{Name: ObjectStoreProperty, Type: TypeString, Null: true,
		Doc: "The store of tiered storage, which all brokers share: s3://BUCKET/PREFIX, or an existing directory. Not a Kafka property."},
		func(n *Node) any { return &n.ObjectStore.Location }},
	{Property{Name: ObjectStoreProperty + ".endpoint", Type: TypeString, Null: true,
		Doc: "The URL of the S3 service. The default is AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, or Amazon S3. Not a Kafka property."},
		func(n *Node) any { return &n.ObjectStore.Endpoint }},
	{Property{Name: ObjectStoreProperty + ".region", Type: TypeString, Null: true,
		Doc: "The region of the S3 bucket. The default is AWS_REGION, AWS_DEFAULT_REGION, or what the service reports. Not a Kafka property."},
		func(n *Node) any { return &n.ObjectStore.Region }},
	{Property{Name: ObjectStoreProperty + ".access.key", Type: TypePassword, Null: true,
		Doc: "The id of an S3 access key. The default is AWS's variables, its credentials file, or the machine's role. Not a Kafka property."},
		func(n *Node) any { return &n.ObjectStore.AccessKey }},
	{Property{Name: ObjectStoreProperty + ".secret.key", Type: TypePassword, Null: true,
		Doc: "The secret of the S3 access key. Not a Kafka property."},
		func(n *Node) any { return &n.ObjectStore.SecretKey }},
})

var storeTypes = []string{"PEM", "PKCS12", "JKS"}

var tlsTable = NewTable("ssl property", []Row[TLS]{
	{Property{Name: "ssl.keystore.location", Type: TypeString, Null: true,
		Doc: "A PEM, PKCS12 or JKS file with the node's private key and certificate chain."},
		func(t *TLS) any { return &t.KeystoreLocation }},
	{Property{Name: "ssl.keystore.type", Type: TypeString, Default: "PEM", AnyCase: true, Valid: storeTypes,
		Doc: "The keystore's format. It need not be set: the file's content decides."}, func(t *TLS) any { return &t.KeystoreType }},
	{Property{Name: "ssl.keystore.password", Type: TypePassword, Null: true,
		Doc: "The password of a PKCS12 or JKS keystore."}, func(t *TLS) any { return &t.KeystorePassword }},
	{Property{Name: "ssl.key.password", Type: TypePassword, Null: true,
		Doc: "The password of an encrypted PEM key, or of a JKS key if it differs from the keystore's."}, func(t *TLS) any { return &t.KeyPassword }},
	{Property{Name: "ssl.keystore.key", Type: TypePassword, Null: true,
		Doc: "The private key as PEM text, in place of ssl.keystore.location."}, func(t *TLS) any { return &t.KeystoreKey }},
	{Property{Name: "ssl.keystore.certificate.chain", Type: TypePassword, Null: true,
		Doc: "The certificate chain of ssl.keystore.key as PEM text."}, func(t *TLS) any { return &t.KeystoreChain }},
	{Property{Name: "ssl.truststore.location", Type: TypeString, Null: true,
		Doc: "A PEM, PKCS12 or JKS file with the CAs that sign peers' certificates. The default is the system's CAs."},
		func(t *TLS) any { return &t.TruststoreLocation }},
	{Property{Name: "ssl.truststore.type", Type: TypeString, Default: "PEM", AnyCase: true, Valid: storeTypes,
		Doc: "The truststore's format. It need not be set: the file's content decides."}, func(t *TLS) any { return &t.TruststoreType }},
	{Property{Name: "ssl.truststore.password", Type: TypePassword, Null: true,
		Doc: "The password of a PKCS12 or JKS truststore."}, func(t *TLS) any { return &t.TruststorePassword }},
	{Property{Name: "ssl.truststore.certificates", Type: TypePassword, Null: true,
		Doc: "The trusted CAs as PEM text, in place of ssl.truststore.location."}, func(t *TLS) any { return &t.TruststoreCertificates }},
	{Property{Name: "ssl.enabled.protocols", Type: TypeList, Default: "TLSv1.2,TLSv1.3",
		Doc: "The TLS versions to allow. Versions before TLSv1.2 are never used, even if listed."}, func(t *TLS) any { return &t.EnabledProtocols }},
	{Property{Name: "ssl.cipher.suites", Type: TypeList,
		Doc: "The cipher suites to allow, by their IANA names. TLS 1.3 is used only if the list is empty or has all three of its suites."},
		func(t *TLS) any { return &t.CipherSuites }},
	{Property{Name: clientAuth, Type: TypeString, Default: "none", AnyCase: true, Valid: clientAuthNames[:],
		Doc: "Whether clients may or must present a certificate. A SASL_SSL listener reads only its own listener.name.NAME.ssl.client.auth."},
		func(t *TLS) any { return OneOf(&t.ClientAuth, clientAuthNames[:]) }},
	{Property{Name: "ssl.principal.mapping.rules", Type: TypeString, Default: "DEFAULT",
		Doc: "How the subject of a client's certificate becomes a user name: RULE:pattern/replacement/[LU], or DEFAULT for the whole subject. The first match wins."},
		func(t *TLS) any { return &t.PrincipalMappingRules }},
	{Property{Name: "ssl.endpoint.identification.algorithm", Type: TypeString, Default: "https", AnyCase: true, Valid: []string{"https", ""},
		Doc: "Whether this node checks the host name in other nodes' certificates. An empty value turns the check off."},
		func(t *TLS) any { return &t.EndpointIdentification }},
})

// NodeProperties is the table of the properties of a real process, by name.
func NodeProperties() []*Property { return nodeTable.All() }

// TLSProperties is the table of the ssl properties, by name.
func TLSProperties() []*Property { return tlsTable.All() }

// listenerPrefix begins a property that holds for one listener only.
const listenerPrefix = "listener.name."

// Settings are all of one node's properties.
type Settings struct {
	Node   Node
	Broker Broker
	// Overrides are those that Broker was made of.
	Overrides []KV
	node      []KV
	tls       []KV // those of every listener
	sasl      []KV // those of every listener
	listeners []listenerKV
}

type listenerKV struct {
	listener string
	KV
	full string // the name as it was written
}

// ParseSettings reads the properties of a node. The error is an *Error that has
// the property's name as it was written.
func ParseSettings(properties []KV) (*Settings, error) {
	s := &Settings{Node: nodeTable.Defaults()}
	s.Node.NodeID = -1
	for _, kv := range properties {
		if problem := nodeFile(properties).missingProtection(kv); problem != "" {
			return nil, &Error{What: "property", Name: kv.Name, NameWrong: true, Problem: problem}
		}
		name, of := kv.Name, ""
		if rest, ok := strings.CutPrefix(kv.Name, listenerPrefix); ok {
			if of, name, ok = strings.Cut(rest, "."); !ok {
				return nil, &Error{What: "property", Name: kv.Name, NameWrong: true, Problem: "names a listener and no property of it"}
			}
		}
		_, ofTLS := tlsTable.Lookup(name)
		_, ofSASL := saslTable.Lookup(name)
		_, ofNode := nodeTable.Lookup(name)
		switch {
		case of != "" && (!ofTLS && !ofSASL || nodeWide(name)):
			return nil, notOfListener(kv, of, name)
		case of != "":
			s.listeners = append(s.listeners, listenerKV{of, KV{name, kv.Value}, kv.Name})
		case ofTLS:
			s.tls = append(s.tls, kv)
		case strings.HasSuffix(name, jaasSuffix) && ofSASL:
			return nil, &Error{What: "property", Name: kv.Name, NameWrong: true,
				Problem: "must be set for a listener, as " + listenerPrefix + "NAME." + name}
		case ofSASL:
			s.sasl = append(s.sasl, kv)
		case ofNode:
			s.node = append(s.node, kv)
		default:
			s.Overrides = append(s.Overrides, kv)
		}
	}
	if err := nodeTable.Apply(s.node, &s.Node); err != nil {
		return nil, err
	}
	if err := noTwoNames(s.node); err != nil {
		return nil, err
	}
	if _, err := s.TLS("", false); err != nil {
		return nil, err
	}
	if _, err := s.SASL(""); err != nil {
		return nil, err
	}
	broker, err := ParseBroker(s.Overrides)
	if err != nil {
		return nil, nearestOfAll(err)
	}
	s.Broker = broker
	return s, nil
}

// notOfListener explains why a listener cannot have a property of its own.
func notOfListener(kv KV, listener, name string) *Error {
	e := &Error{What: "property", Name: kv.Name, NameWrong: true, Problem: "cannot be set for one listener"}
	mechanism, bare := cutMechanism(name)
	_, ofSASL := saslTable.Lookup(bare)
	p, known := brokerTable.Lookup(bare)
	switch {
	case known && p.Instead != "" && !p.ignorable(kv.Value):
		e.Problem = "is not supported (" + p.Doc + "): " + p.Instead
	case mechanism != "" && ofSASL:
		e.Problem = "cannot be set for one mechanism: set " + listenerPrefix + listener + "." + bare
	case known:
		e.Problem += ": set " + bare + " for the whole node"
	default:
		if nearest := Nearest(name, slices.Concat(tlsTable.names, saslTable.names)); nearest != "" {
			e.Suggestion = listenerPrefix + listener + "." + nearest
		}
	}
	return e
}

// noTwoNames refuses a setting that is given under its old and its new name.
func noTwoNames(node []KV) error {
	for _, pair := range [...][2]string{{"node.id", "broker.id"}, {"log.dirs", "log.dir"}} {
		_, first := find(node, pair[0])
		if value, second := find(node, pair[1]); first && second {
			return &Error{What: "node property", Name: pair[1], Value: value, NameWrong: true, Problem: "is another name of " + pair[0] + ": set only one of them"}
		}
	}
	return nil
}

// nearestOfAll finds the nearest name of an unknown property among those of the
// node too.
func nearestOfAll(err error) error {
	var e *Error
	if errors.As(err, &e) && e.NameWrong && strings.Contains(e.Problem, "unknown") {
		names := slices.Concat(brokerTable.names, nodeTable.names, tlsTable.names, saslTable.names)
		e.Suggestion = Nearest(e.Name, names)
	}
	return err
}

// TLS returns the ssl settings of a listener: those for all, changed by its own. Of one at
// which clients log in only its own ssl.client.auth counts (KIP-684).
func (s *Settings) TLS(listener string, login bool) (TLS, error) {
	all := s.tls
	if login {
		all = slices.DeleteFunc(slices.Clone(all), func(kv KV) bool { return kv.Name == clientAuth })
	}
	return settingsOf(tlsTable, all, s.listeners, listener)
}

// SASL returns the SASL settings of a listener: those for all, changed by its
// own.
func (s *Settings) SASL(listener string) (Sasl, error) {
	return settingsOf(saslTable, s.sasl, s.listeners, listener)
}

// settingsOf applies what is set for all listeners, and then what is for one.
func settingsOf[T any](table *Table[T], all []KV, own []listenerKV, listener string) (T, error) {
	var none T
	t := table.Defaults()
	if err := table.Apply(all, &t); err != nil {
		return none, err
	}
	for i := range own {
		if _, known := table.Lookup(own[i].Name); !known || !strings.EqualFold(own[i].listener, listener) {
			continue
		}
		if err := table.Apply([]KV{own[i].KV}, &t); err != nil {
			var e *Error
			if errors.As(err, &e) {
				e.Name = own[i].full
			}
			return none, err
		}
	}
	return t, nil
}

// ListenersNamed returns the listeners that have settings of their own, with
// the property that names each, for the check that they exist.
func (s *Settings) ListenersNamed() (names, properties []string) {
	for i := range s.listeners {
		names, properties = append(names, s.listeners[i].listener), append(properties, s.listeners[i].full)
	}
	return names, properties
}
