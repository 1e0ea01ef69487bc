package kafka

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
)

// variables are the script's __ENV: the process's environment, and what k6's -e flags add.
type variables map[string]string

// apply gives a connection without brokers those of KAFKA_URL. For kafka+ssl:// it also takes KAFKA_TRUSTED_CERT,
// KAFKA_CLIENT_CERT and KAFKA_CLIENT_CERT_KEY. No error quotes a variable.
func (v variables) apply(c *connection) (err error) {
	if len(c.Brokers) > 0 {
		return nil
	}
	secure := false
	for i, url := range strings.Fields(strings.ReplaceAll(v["KAFKA_URL"], ",", " ")) {
		scheme, address, hasScheme := strings.Cut(url, "://")
		switch scheme = strings.ToLower(scheme); {
		case strings.Contains(url, "@"), hasScheme && scheme != "kafka" && scheme != "kafka+ssl":
			return errors.New("KAFKA_URL must be a comma-separated list of kafka+ssl://host:port or, without TLS, of kafka://host:port")
		case !hasScheme:
			address = url
		case i > 0 && secure != (scheme == "kafka+ssl"):
			return errors.New("KAFKA_URL mixes addresses with and without TLS")
		default:
			secure = scheme == "kafka+ssl"
		}
		c.Brokers = append(c.Brokers, strings.TrimSuffix(address, "/"))
	}
	if secure {
		c.variablesTLS, err = v.tls()
	}
	return err
}

// pem returns a variable's PEM text. Some readers of .env files leave \n as it is written.
func (v variables) pem(name string) []byte {
	return []byte(strings.NewReplacer(`\r`, "", `\n`, "\n").Replace(v[name]))
}

func (v variables) tls() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if cert, key := v.pem("KAFKA_CLIENT_CERT"), v.pem("KAFKA_CLIENT_CERT_KEY"); len(cert)+len(key) > 0 {
		pair, err := tls.X509KeyPair(cert, key)
		if err != nil {
			return nil, fmt.Errorf("KAFKA_CLIENT_CERT and KAFKA_CLIENT_CERT_KEY: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	trusted := v.pem("KAFKA_TRUSTED_CERT")
	if len(trusted) == 0 {
		return config, nil
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(trusted) {
		return nil, errors.New("KAFKA_TRUSTED_CERT holds no PEM certificate")
	}
	// The CA is checked but not the name, as in brokerctl: the certificates of Heroku's brokers do not name their hosts.
	config.InsecureSkipVerify = true
	config.VerifyConnection = func(state tls.ConnectionState) error {
		intermediates := x509.NewCertPool()
		for _, certificate := range state.PeerCertificates[1:] {
			intermediates.AddCert(certificate)
		}
		_, err := state.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates})
		return err
	}
	return config, nil
}
