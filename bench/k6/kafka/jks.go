package kafka

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"

	"github.com/grafana/sobek"

	"github.com/windtunnel/windtunnel/internal/kafka/keystore"
)

type jksConfig struct {
	Path              string `json:"path"`
	Password          string `json:"password"`
	ClientCertAlias   string `json:"clientCertAlias"` // the chain is stored with its key
	ClientKeyAlias    string `json:"clientKeyAlias"`
	ClientKeyPassword string `json:"clientKeyPassword"`
	ServerCaAlias     string `json:"serverCaAlias"`
}

// loadJKS returns {clientCertsPem, clientKeyPem, serverCaPem} for a tls configuration, as far as the aliases select
// them. The values are PEM text: xk6-kafka returns the names of files, and leaves the key unencrypted on disk.
func (i *instance) loadJKS(config sobek.Value) (sobek.Value, error) {
	var cfg jksConfig
	if err := decode([]sobek.Value{config}, "LoadJKS", &cfg); err != nil {
		return nil, err
	}
	if cfg.Path == "" {
		return nil, errors.New("LoadJKS: path is empty")
	}
	store, err := keystore.Open(cfg.Path, cfg.Password)
	if err != nil {
		return nil, fmt.Errorf("LoadJKS: %w", err)
	}
	loaded := map[string]any{}
	if cfg.ServerCaAlias != "" {
		certificates, err := store.Trusted(cfg.ServerCaAlias)
		if err != nil {
			return nil, fmt.Errorf("LoadJKS: %s: serverCaAlias: %w", cfg.Path, err)
		}
		var bundle string
		for _, certificate := range certificates {
			bundle += pemText("CERTIFICATE", certificate.Raw)
		}
		loaded["serverCaPem"] = bundle
	}
	if err := cfg.loadKey(store, loaded); err != nil {
		return nil, fmt.Errorf("LoadJKS: %s: %w", cfg.Path, err)
	}
	if len(loaded) == 0 {
		return nil, fmt.Errorf("LoadJKS: nothing of %s is selected; give clientKeyAlias for a key, or serverCaAlias for a CA", cfg.Path)
	}
	return i.native(loaded), nil
}

func (c *jksConfig) loadKey(store *keystore.Store, loaded map[string]any) error {
	alias := cmp.Or(c.ClientKeyAlias, c.ClientCertAlias)
	if alias == "" {
		return nil
	}
	pair, err := store.KeyPair(alias, c.ClientKeyPassword)
	if err != nil || pair == nil { // scripts pass the same aliases for their truststore
		return err
	}
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		return err
	}
	var chain []any
	for _, certificate := range pair.Certificate {
		chain = append(chain, pemText("CERTIFICATE", certificate))
	}
	loaded["clientKeyPem"] = pemText("PRIVATE KEY", key)
	loaded["clientCertsPem"] = chain
	return nil
}

func pemText(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}
