package keystore

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Goal: stores that keytool and OpenSSL wrote give the same key, chain and trust.
// Method: the files of testdata/generate.sh; each key is verified with each truststore.
func TestJavaStores(t *testing.T) {
	for _, k := range []Keystore{
		{Location: "testdata/openssl.p12", Password: "storepass"},
		{Location: "testdata/keytool.p12", Password: "storepass", KeyPassword: "storepass"},
		{Location: "testdata/keytool.jks", Password: "storepass", KeyPassword: "keypass"},
	} {
		pair, err := k.Load()
		if err != nil {
			t.Fatal(err)
		}
		if name := pair.Leaf.Subject.CommonName; name != "node" || len(pair.Certificate) != 2 {
			t.Errorf("%s: a chain of %d for %q, want the node's certificate and its CA's", k.Location, len(pair.Certificate), name)
		}
		for _, trust := range []Truststore{
			{Location: "testdata/trust.p12", Password: "storepass"},
			{Location: "testdata/trust.jks", Password: "storepass"},
			{Location: "testdata/trust.jks"},
			{Location: k.Location, Password: "storepass"},
		} {
			pool, err := trust.Load()
			if err != nil {
				t.Fatal(err)
			}
			if _, err := pair.Leaf.Verify(x509.VerifyOptions{Roots: pool}); err != nil {
				t.Errorf("%s with %s: %v", k.Location, trust.Location, err)
			}
		}
	}
}

// Goal: PEM in a property works after the .properties format has joined its lines.
func TestInlinePEM(t *testing.T) {
	data, err := os.ReadFile("testdata/aes256.pem")
	if err != nil {
		t.Fatal(err)
	}
	for _, separator := range []string{"\n", "\r\n", " ", ""} {
		text := strings.ReplaceAll(string(data), "\n", separator)
		at := strings.Index(text, "-----BEGIN ENCRYPTED")
		if _, err := (Keystore{CertificateChain: text[:at], Key: text[at:], KeyPassword: "hush"}).Load(); err != nil {
			t.Errorf("lines joined by %q: %v", separator, err)
		}
		if _, err := (Truststore{Certificates: text[:at]}).Load(); err != nil {
			t.Errorf("lines joined by %q: %v", separator, err)
		}
	}
}

func TestErrorsNameTheProperty(t *testing.T) {
	key := func(k Keystore) error { _, err := k.Load(); return err }
	trust := func(s Truststore) error { _, err := s.Load(); return err }
	cut := filepath.Join(t.TempDir(), "cut.jks")
	if err := os.WriteFile(cut, []byte{0xfe, 0xed, 0xfe, 0xed, 0}, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		err  error
		want string
	}{
		{key(Keystore{Location: "testdata/keytool.p12", Password: "guess"}), "ssl.keystore.password is wrong"},
		{key(Keystore{Location: "testdata/keytool.jks", Password: "guess"}), "ssl.keystore.password is wrong"},
		{key(Keystore{Location: "testdata/keytool.jks", Password: "storepass"}), "ssl.key.password is wrong"},
		{key(Keystore{Location: "testdata/trust.jks", Password: "storepass"}), "no private key"},
		{key(Keystore{Location: "testdata/generate.sh"}), "expected a certificate"},
		{key(Keystore{Location: cut}), "truncated"},
		{key(Keystore{Location: "a", Key: "b"}), "not both"},
		{trust(Truststore{Location: "testdata/trust.p12"}), "ssl.truststore.password is wrong or missing"},
		{trust(Truststore{Location: "testdata/trust.jks", Password: "guess"}), "ssl.truststore.password is wrong"},
		{trust(Truststore{Certificates: "text"}), "ssl.truststore.certificates: no certificate"},
	} {
		if c.err == nil || !strings.Contains(c.err.Error(), c.want) {
			t.Errorf("got %v, want %s", c.err, c.want)
		}
	}
}
