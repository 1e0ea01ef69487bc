package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
)

// selfSigned returns a certificate that names no host, and its key, as PEM text.
func selfSigned(t *testing.T) (cert, key string) {
	t.Helper()
	private, keyErr := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour)}
	template.Subject.CommonName = rand.Text()
	certDER, certErr := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	keyDER, encodeErr := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(keyErr, certErr, encodeErr); err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certDER})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

// A script connects with nothing but the connection variables, trusts only their CA, and feeds k6's traffic metrics.
func TestConnectionVariables(t *testing.T) {
	t.Parallel()
	serverCert, serverKey := selfSigned(t)
	clientCert, clientKey := selfSigned(t)
	pair, err := tls.X509KeyPair([]byte(serverCert), []byte(serverKey))
	if err != nil {
		t.Fatal(err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: x509.NewCertPool()}
	config.ClientCAs.AppendCertsFromPEM([]byte(clientCert))
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.TLS(config))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	url, summary := "kafka+ssl://"+cluster.ListenAddrs()[0], filepath.Join(t.TempDir(), "summary.json")
	env := []string{"KAFKA_URL=" + url, "KAFKA_TRUSTED_CERT=" + clientCert + serverCert, "KAFKA_CLIENT_CERT=" + clientCert,
		"KAFKA_CLIENT_CERT_KEY=" + strings.ReplaceAll(clientKey, "\n", `\n`), "K6_SUMMARY_EXPORT=" + summary}
	if out, err := run(t, "", "testdata/variables.js", env...); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	var result struct {
		Metrics map[string]struct{ Count float64 }
	}
	text, err := os.ReadFile(summary)
	if err := errors.Join(err, json.Unmarshal(text, &result)); err != nil {
		t.Fatal(err)
	}
	payload := result.Metrics["kafka_writer_message_bytes"].Count
	for _, name := range []string{"data_sent", "data_received"} {
		if got := result.Metrics[name].Count; payload == 0 || got < payload || got > 2*payload {
			t.Errorf("%s is %.0f for %.0f bytes of records", name, got, payload)
		}
	}
	for change, want := range map[string]string{
		"KAFKA_TRUSTED_CERT=" + clientCert:          "unknown authority",
		"KAFKA_CLIENT_CERT_KEY=" + serverKey:        "KAFKA_CLIENT_CERT and KAFKA_CLIENT_CERT_KEY",
		"KAFKA_URL=" + url + ",kafka://127.0.0.1:1": "mixes addresses",
	} {
		if out, err := run(t, "", "testdata/variables.js", append(env, change)...); err == nil || !strings.Contains(out, want) || strings.Contains(out, "PRIVATE KEY") {
			t.Errorf("want a failure with %q; got %v\n%s", want, err, out)
		}
	}
}
