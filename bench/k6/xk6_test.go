package main

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"github.com/windtunnel/windtunnel/internal/kafka/keystore"
)

// Goal: scripts written for xk6-kafka run unchanged, and what is missing is named.
// Method: scripts that use its exports and options run in the binary, against a broker and a registry over TCP.

func runToEnd(t *testing.T, broker, script string, env ...string) string {
	t.Helper()
	out, err := run(t, broker, "testdata/xk6/"+script, env...)
	if err != nil || !strings.Contains(out, "✓ the script reached its end") {
		t.Fatalf("%v\n%s", err, out)
	}
	return out
}

func TestXK6FirstAPI(t *testing.T) {
	t.Parallel()
	out := runToEnd(t, broker(t), "v1.js")
	for _, warning := range []string{"queueCapacity has no effect", "retentionTime has no effect", `unknown key \"colour\"`} {
		if n := strings.Count(out, warning); n != 1 {
			t.Errorf("%q is logged %d times, want once\n%s", warning, n, out)
		}
	}
	if !strings.Contains(out, "k6/x/kafka ") {
		t.Errorf("connectLogger logged nothing\n%s", out)
	}
}

func TestXK6SecondAPI(t *testing.T) {
	t.Parallel()
	c := cluster(t, 1)
	var mu sync.Mutex
	var sizes []int32
	c.ControlKey(int16(kmsg.Produce), func(req kmsg.Request) (kmsg.Response, error, bool) {
		for _, topic := range req.(*kmsg.ProduceRequest).Topics {
			var batch kmsg.RecordBatch
			if batch.ReadFrom(topic.Partitions[0].Records) == nil && bytes.Contains(batch.Records, []byte("paired")) {
				mu.Lock()
				sizes = append(sizes, batch.NumRecords)
				mu.Unlock()
			}
		}
		return nil, nil, false
	})
	runToEnd(t, c.ListenAddrs()[0], "v2.js")
	mu.Lock()
	defer mu.Unlock()
	if !slices.Equal(sizes, []int32{2, 2, 2}) {
		t.Errorf("batchSize 2 gave batches of %v", sizes)
	}
}

func TestXK6SchemaRegistry(t *testing.T) {
	t.Parallel()
	registry := srfake.New(srfake.WithAuth("Basic " + base64.StdEncoding.EncodeToString([]byte("load:secret"))))
	defer registry.Close()
	runToEnd(t, broker(t), "registry.js", "REGISTRY="+registry.URL())
}

func TestXK6KeyStores(t *testing.T) {
	t.Parallel()
	const stores = "../../internal/kafka/keystore/testdata/"
	clientCAs, loadErr := keystore.Truststore{Location: stores + "trust.jks"}.Load()
	key, keyErr := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	der, certErr := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	ca := filepath.Join(t.TempDir(), "ca.pem")
	writeErr := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600)
	if err := errors.Join(loadErr, keyErr, certErr, writeErr); err != nil {
		t.Fatal(err)
	}
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.TLS(&tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}},
		ClientAuth:   tls.RequireAndVerifyClientCert,
		ClientCAs:    clientCAs,
	}))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	runToEnd(t, c.ListenAddrs()[0], "tls.js", "JKS="+stores+"keytool.jks", "TRUST="+stores+"trust.jks", "SERVER_CA="+ca)
}
