package connect

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/windtunnel/windtunnel/broker/config" //nolint:depguard // only to test brokerOnly against the broker's tables
)

// setup is a command line with its surroundings. FILE in args is a file that holds file.
type setup struct {
	args, file, profiles string
	env                  map[string]string
}

func (s setup) resolve(t *testing.T) (Values, error) {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, "client.properties")
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	AddFlags(flags)
	if err := errors.Join(
		os.WriteFile(path, []byte(s.file), 0o600),
		os.Mkdir(filepath.Join(dir, "windtunnel"), 0o700),
		os.WriteFile(filepath.Join(dir, "windtunnel", "brokerctl.yaml"), []byte(s.profiles), 0o600),
		flags.Parse(strings.Fields(strings.ReplaceAll(s.args, "FILE", path))),
	); err != nil {
		t.Fatal(err)
	}
	return FromFlags(flags, func(name string) string { return s.env[name] }, func() (string, error) { return dir, nil })
}

func (s setup) connect(t *testing.T) error {
	t.Helper()
	values, err := s.resolve(t)
	if err != nil {
		return err
	}
	client, err := Open(t.Context(), values)
	if err == nil {
		client.Close()
	}
	return err
}

const (
	prodProfile = "current: prod\nprofiles: {prod: {brokers: 'prod:1', sasl-user: root, sasl-password: secret}}"
	plainLogin  = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n" +
		`sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="app" password="made-up";` + "\n"
)

// The strongest source wins, and one cluster's credentials never go to another.
func TestPrecedence(t *testing.T) {
	url := map[string]string{envURL: "kafka+ssl://a:1, kafka+ssl://b:2"}
	for name, c := range map[string]struct {
		setup
		brokers, user string
		tls           bool
	}{
		"bootstrap-server":             {setup{args: "--bootstrap-server SASL_SSL://a:1,b:2,"}, "a:1,b:2", "", false},
		"the file":                     {setup{args: "--command-config FILE", file: "bootstrap.servers=f:1\nacks=all\n" + plainLogin}, "f:1", "app", false},
		"flags over the file":          {setup{args: "--command-config FILE -b x:1 --sasl-user me", file: "bootstrap.servers=f:1\n" + plainLogin}, "x:1", "me", false},
		"the file replaces a login":    {setup{args: "--command-config FILE", file: "bootstrap.servers=f:1", profiles: prodProfile}, "f:1", "", false},
		"no protocol is plain text":    {setup{args: "--command-config FILE -b x:1", file: "sasl.username=u\nssl.ca.location=none"}, "x:1", "", false},
		"URL over the current profile": {setup{env: url, profiles: prodProfile}, "a:1,b:2", "", true},
		"a named profile over URL":     {setup{args: "--profile prod", env: url, profiles: prodProfile}, "prod:1", "root", false},
		"one of the URL's brokers":     {setup{args: "-b b:2", env: url}, "b:2", "", true},
		"another broker":               {setup{args: "-b x:1", env: url}, "x:1", "", false},
		"a URL for something else":     {setup{args: "-b x:1", env: map[string]string{envURL: "https://x"}}, "x:1", "", false},
		"URL without TLS":              {setup{env: map[string]string{envURL: "kafka://a:1,b:2", envTrusted: "unused"}}, "a:1,b:2", "", false},
	} {
		v, err := c.resolve(t)
		if err != nil || v.text("brokers") != c.brokers || v.text("sasl-user") != c.user || v.wantsTLS() != c.tls {
			t.Errorf("%s: brokers %q, user %q, TLS %v, error %v", name, v.text("brokers"), v.text("sasl-user"), v.wantsTLS(), err)
		}
	}
}

// Bad settings are refused with their place, before any connection, and no error quotes a secret.
func TestBadSettings(t *testing.T) {
	file := func(text string) setup { return setup{args: "--command-config FILE", file: text} }
	url := func(text string, more ...string) setup {
		s := setup{env: map[string]string{envURL: text}}
		for _, name := range more {
			s.env[name] = "-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----"
		}
		return s
	}
	for want, s := range map[string]setup{
		`:1: security.protcol: unknown property; did you mean "security.protocol"?`: file("security.protcol=SSL"),
		`:1: secuirty.protocol: unknown property`:                                   file("secuirty.protocol=SSL"),
		`did you mean "ssl.keystore.password"?`:                                     file("ssl.keystore.pasword=hunter2"),
		"GSSAPI is not supported":                                                   file("security.protocol=SASL_SSL"),
		`:2: sasl.mechanism: unknown "GSSAPI"`:                                      file("security.protocol=SASL_SSL\nsasl.mechanism=GSSAPI"),
		"PLAIN needs sasl.jaas.config":                                              file("security.protocol=SASL_SSL\nsasl.mechanism=PLAIN"),
		":4: sasl.jaas.config: ":                                                    file(plainLogin + `sasl.jaas.config=a.B required password="hunter2`),
		":1: ssl.key.password: ":                                                    file("ssl.key.password=hunter2${env:NOTHING}"),
		"--command-config: open":                                                    {args: "--command-config FILE.missing"},
		"mean the same":                                                             {args: "-b a:1 --bootstrap-server b:1"},
		"--bootstrap-server: ":                                                      {args: "--bootstrap-server a:port"},
		"KAFKA_URL: a user or password":                                             url("kafka+ssl://me:hunter2@a:1"),
		"KAFKA_URL: unknown scheme":                                                 url("https://a:1"),
		"KAFKA_URL: it mixes":                                                       url("kafka+ssl://a:1,kafka://b:1"),
		"KAFKA_TRUSTED_CERT holds no PEM certificate":                               url("kafka+ssl://a:1", envTrusted),
		"set both": url("kafka+ssl://a:1", envKey),
		"KAFKA_CLIENT_CERT and KAFKA_CLIENT_CERT_KEY: ": url("kafka+ssl://a:1", envCert, envKey),
	} {
		v, err := s.resolve(t)
		if err == nil {
			_, err = v.Options()
		}
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func startCluster(t *testing.T, options ...kfake.Opt) (address string) {
	cluster, err := kfake.NewCluster(append(options, kfake.NumBrokers(1))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return cluster.ListenAddrs()[0]
}

// A client.properties logs in, however it was saved.
func TestCommandConfigLogsIn(t *testing.T) {
	t.Setenv("APP_PASSWORD", "made-up")
	args := "--command-config FILE --bootstrap-server " + startCluster(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "app", "made-up"))
	for name, file := range map[string]string{
		"plain":         plainLogin,
		"from Windows":  "\ufeff" + strings.ReplaceAll(plainLogin, "\n", " \r\n"),
		"single quotes": strings.ReplaceAll(strings.ReplaceAll(plainLogin, `"`, "'"), " password", " \\\n  password"),
		"librdkafka":    "security.protocol=sasl_plaintext\nsasl.mechanisms=PLAIN\nsasl.username=app\nsasl.password=made-up",
		"provider": strings.Replace(plainLogin, "made-up", "${env:APP_PASSWORD}", 1) +
			"config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider",
	} {
		if err := (setup{args: args, file: file}).connect(t); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := (setup{args: args + " --timeout 300ms", file: strings.Replace(plainLogin, "made-up", "wrong", 1)}).connect(t); err == nil {
		t.Error("a wrong password logs in")
	}
}

// selfSigned returns a certificate that names no address, and its key, as PEM.
func selfSigned(t *testing.T) (cert, key string) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{"broker.test"}, NotAfter: time.Now().Add(time.Hour)}
	der, certErr := x509.CreateCertificate(rand.Reader, template, template, &private.PublicKey, private)
	keyDER, keyErr := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(certErr, keyErr); err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

// The four variables, or a Java client's stores, are enough for mutual TLS; the CA is always checked.
func TestMutualTLS(t *testing.T) {
	brokerCert, brokerKey := selfSigned(t)
	cert, key := selfSigned(t)
	pair, err := tls.X509KeyPair([]byte(brokerCert), []byte(brokerKey))
	if err != nil {
		t.Fatal(err)
	}
	clients := x509.NewCertPool()
	clients.AppendCertsFromPEM([]byte(cert))
	address := startCluster(t, kfake.TLS(&tls.Config{Certificates: []tls.Certificate{pair}, ClientCAs: clients, ClientAuth: tls.RequireAndVerifyClientCert}))

	oneLine := strings.NewReplacer("\n", `\n`).Replace
	env := func(trusted, cert, key string) map[string]string {
		return map[string]string{envURL: "kafka+ssl://" + address, envTrusted: trusted, envCert: cert, envKey: key}
	}
	const fromFile = "--command-config FILE"
	stores := "bootstrap.servers=" + address + "\nsecurity.protocol=SSL\nssl.keystore.type=PEM\nssl.keystore.key=" + oneLine(key) +
		"\nssl.keystore.certificate.chain=" + oneLine(cert) + "\nssl.truststore.certificates=" + oneLine(brokerCert) + "\n"
	for name, c := range map[string]struct {
		setup
		refusal string
	}{
		"variables":        {setup{env: env(brokerCert, cert, key)}, ""},
		"several CAs":      {setup{env: env(cert+brokerCert, cert, key)}, ""},
		`written with \n`:  {setup{env: env(oneLine(brokerCert), oneLine(cert), oneLine(key))}, ""},
		"another CA":       {setup{env: env(cert, cert, key)}, "no trusted CA signed"},
		"the right name":   {setup{args: "--tls-server-name broker.test", env: env(brokerCert, cert, key)}, ""},
		"another name":     {setup{args: "--tls-server-name other.test", env: env(brokerCert, cert, key)}, "not other.test"},
		"stores":           {setup{args: fromFile, file: stores + hostnameCheck + "="}, ""},
		"stores, and name": {setup{args: fromFile, file: stores}, "127.0.0.1 because"},
	} {
		err := c.connect(t)
		if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%s: got %v, want %q", name, err, c.refusal)
		}
	}
}

// A broker's properties in a client's file are ignored, as Kafka's clients ignore them.
func TestBrokerPropertiesInClientFile(t *testing.T) {
	for _, p := range slices.Concat(config.NodeProperties(), config.TLSProperties(), config.SASLProperties(), config.BrokerProperties()) {
		if slices.Contains(keptProperties, p.Name) || p.Name == "config.providers" {
			continue
		}
		if _, err := (setup{args: "--command-config FILE", file: "security.protocol=SSL\n" + p.Name + "=1"}).resolve(t); err != nil {
			t.Errorf("%s: %v", p.Name, err)
		}
	}
}
