package harness

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/windtunnel/windtunnel/internal/run/real/kafkajvm"
	"github.com/windtunnel/windtunnel/internal/run/real/proxy"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
)

// BrokerOptions say how a broker differs from the default.
type BrokerOptions struct {
	Properties map[string]string // override those of the harness
	JVMOptions []string          // likewise, such as -Xmx256M or -javaagent:FILE
	// ServerFlags chooses the compilers and the collector of kafka-server-start.sh, instead of those that start fastest.
	ServerFlags bool
	TLS         bool              // opens Broker.Secure
	Link        *proxy.Impairment // opens Broker.Remote
	// RemoteHost opens Broker.Remote without a proxy, in place of Link. The caller routes this host's packets to 127.0.0.1.
	RemoteHost string
}

// Broker is a cluster of one JVM on loopback, which is both the broker and its controller.
type Broker struct {
	*JVM
	Plain  string // the address without TLS or a proxy
	Secure string // the address for clients with the configuration TLS
	Remote string // the address behind the impaired link
	TLS    *tls.Config
	Admin  *kadm.Client

	client    *kgo.Client // of Admin
	clusterID string
	voters    string
	network   *proxy.Network
	ports     []*loopback.Port
}

// StartBroker returns a broker that serves requests. The names of its files begin with path.
func StartBroker(ctx context.Context, kafka *kafkajvm.Installation, path string, o BrokerOptions) (*Broker, error) {
	b := &Broker{clusterID: base64.RawURLEncoding.EncodeToString([]byte(rand.Text()[:16]))}
	if err := b.start(ctx, kafka, path, o); err != nil {
		b.Close()
		return nil, err
	}
	return b, nil
}

func (b *Broker) start(ctx context.Context, kafka *kafkajvm.Installation, path string, o BrokerOptions) error {
	properties, err := b.openListeners(path, o)
	if err != nil {
		return err
	}
	b.voters = properties["controller.quorum.voters"]
	return b.launch(ctx, kafka, path, properties, o)
}

// launch formats the node's directory, starts its JVM, and waits until the cluster lists the node.
func (b *Broker) launch(
	ctx context.Context, kafka *kafkajvm.Installation, path string, properties map[string]string, o BrokerOptions,
) (err error) {
	maps.Copy(properties, o.Properties)
	config := path + ".properties"
	if err := WriteProperties(config, properties); err != nil {
		return err
	}
	if err := kafka.Format(ctx, b.clusterID, []string{config}); err != nil {
		return err
	}
	if b.JVM, err = StartJVM(kafka.Node(config, o.ServerFlags, o.JVMOptions...), path+".log", func(string) {}); err != nil {
		return err
	}
	if b.client, err = kgo.NewClient(kgo.SeedBrokers(b.Plain), kgo.MetadataMinAge(awaitStep)); err != nil {
		return err
	}
	b.Admin = kadm.NewClient(b.client)
	isThisNode := func(listed kadm.BrokerDetail) bool { return strconv.Itoa(int(listed.NodeID)) == properties["node.id"] }
	return b.Await(ctx, "start a broker", func() error {
		brokers, err := b.Admin.ListBrokers(ctx)
		if err == nil && !slices.ContainsFunc(brokers, isThisNode) {
			return errors.New("the broker is still fenced")
		}
		return err
	})
}

// openListeners reserves the node's ports, opens its proxy, and returns the properties of a node that uses them.
func (b *Broker) openListeners(path string, o BrokerOptions) (properties map[string]string, err error) {
	var secure, backend, controller string
	for _, address := range []*string{&b.Plain, &secure, &backend, &controller} {
		port, err := loopback.Reserve()
		if err != nil {
			return nil, err
		}
		b.ports = append(b.ports, port)
		*address = port.Addr.String()
	}
	properties = map[string]string{
		"node.id":                          "1",
		"process.roles":                    "broker,controller",
		"log.dirs":                         path,
		"controller.quorum.voters":         "1@" + controller,
		"controller.listener.names":        "CONTROLLER",
		"listeners":                        "PLAINTEXT://" + b.Plain + ",CONTROLLER://" + controller,
		"advertised.listeners":             "PLAINTEXT://" + b.Plain,
		"listener.security.protocol.map":   "PLAINTEXT:PLAINTEXT,SSL:SSL,REMOTE:PLAINTEXT,CONTROLLER:PLAINTEXT",
		"offsets.topic.replication.factor": "1",
		"offsets.topic.num.partitions":     "1",
	}
	if o.TLS {
		if err := b.writeCertificate(path + ".pem"); err != nil {
			return nil, fmt.Errorf("make a certificate: %w", err)
		}
		b.Secure = secure
		properties["ssl.keystore.type"] = "PEM"
		properties["ssl.keystore.location"] = path + ".pem"
		properties["listeners"] += ",SSL://" + secure
		properties["advertised.listeners"] += ",SSL://" + secure
	}
	if o.Link != nil {
		// All callers count as one party. They share the link, whose bandwidth counts in each direction.
		const callers, node = "callers", "node"
		b.network = proxy.New(1, func(string) string { return callers })
		for _, d := range []proxy.Direction{{From: callers, To: node}, {From: node, To: callers}} {
			link := &proxy.Impairment{Latency: o.Link.Latency, Jitter: o.Link.Jitter, Loss: o.Link.Loss, Bandwidth: o.Link.Bandwidth}
			b.network.Impair([]proxy.Direction{d}, link)
		}
		if _, err := b.network.Serve(callers, backend); err != nil { // the network knows a caller only if that is a node too
			return nil, err
		}
		if b.Remote, err = b.network.Serve(node, backend); err != nil {
			return nil, err
		}
	} else if o.RemoteHost != "" {
		b.Remote = o.RemoteHost + backend[strings.LastIndexByte(backend, ':'):]
	}
	if b.Remote != "" {
		properties["listeners"] += ",REMOTE://" + backend
		properties["advertised.listeners"] += ",REMOTE://" + b.Remote
	}
	return properties, nil
}

func (b *Broker) writeCertificate(path string) error {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return err
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), DNSNames: []string{"localhost"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
	}
	template.Subject.CommonName = "localhost"
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	private, keyErr := x509.MarshalPKCS8PrivateKey(key)
	if err := errors.Join(err, keyErr); err != nil {
		return err
	}
	public := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
	b.TLS = &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "localhost"}
	b.TLS.RootCAs.AppendCertsFromPEM(public)
	both := append(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), public...)
	return os.WriteFile(path, both, 0o600)
}

// CreateTopic returns once the broker leads all partitions.
func (b *Broker) CreateTopic(ctx context.Context, name string, partitions int, config map[string]*string) error {
	if _, err := b.Admin.CreateTopic(ctx, int32(partitions), 1, config, name); err != nil {
		return fmt.Errorf("create the topic %s: %w", name, err)
	}
	return b.awaitTopic(ctx, name, partitions)
}

func (b *Broker) awaitTopic(ctx context.Context, name string, partitions int) error {
	return b.Await(ctx, "wait for the topic "+name, func() error {
		ends, err := b.Admin.ListEndOffsets(ctx, name)
		if err == nil && len(ends[name]) < partitions {
			return errors.New("the broker does not have all partitions")
		}
		return errors.Join(err, ends.Error())
	})
}

// Close kills the broker, and leaves its files.
func (b *Broker) Close() {
	if b.Admin != nil {
		b.Admin.Close()
	}
	if b.JVM != nil {
		b.Kill()
	}
	if b.network != nil {
		b.network.Close()
	}
	for _, port := range b.ports {
		port.Release()
	}
}
