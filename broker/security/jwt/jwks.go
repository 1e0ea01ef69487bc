// Package jwt validates bearer tokens: signed JSON Web Tokens (RFC 7519) against a set
// of public keys (RFC 7517) from the configuration. go-jose parses and verifies them; this
// package adds Kafka's rules. It accepts RS256 and ES256, and nothing unsigned. It performs
// no I/O and reads no clock.
package jwt

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rsa"
	"errors"
	"fmt"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/json"
)

const (
	// keysMax bounds the keys of a set.
	keysMax = 100
	// rsaBitsMin is what RFC 7518 demands of RS256; rsaBitsMax bounds the work.
	rsaBitsMin, rsaBitsMax = 2048, 8192
)

// KeySet is a set of public keys.
type KeySet struct {
	keys []jose.JSONWebKey // each with its Algorithm set
}

// ParseKeySet reads a JWKS. It skips encryption keys, keys of other algorithms and invalid
// keys, since the issuer may sign with the others. A set without a usable key is an error.
func ParseKeySet(text []byte) (*KeySet, error) {
	var set struct { // not jose.JSONWebKeySet, which one bad key would fail as a whole
		Keys []json.RawMessage `json:"keys"`
	}
	if err := json.Unmarshal(text, &set); err != nil {
		return nil, fmt.Errorf("parse the JWKS: %w", err)
	}
	if len(set.Keys) > keysMax {
		return nil, fmt.Errorf("the JWKS has %d keys, and the limit is %d", len(set.Keys), keysMax)
	}
	out := &KeySet{}
	var refused error
	for i, raw := range set.Keys {
		key, err := signatureKey(raw)
		if err != nil {
			refused = errors.Join(refused, fmt.Errorf("key %d: %w", i, err))
			continue
		}
		out.keys = append(out.keys, key)
	}
	if len(out.keys) == 0 {
		return nil, errors.Join(errors.New("the JWKS has no key for RS256 or ES256 signatures"), refused)
	}
	return out, nil
}

func signatureKey(raw json.RawMessage) (key jose.JSONWebKey, err error) {
	if err := key.UnmarshalJSON(raw); err != nil {
		return key, err
	}
	key = key.Public()
	var algorithm jose.SignatureAlgorithm
	switch public := key.Key.(type) {
	case *rsa.PublicKey:
		if bits := public.N.BitLen(); bits < rsaBitsMin || bits > rsaBitsMax || public.E < 3 || public.E%2 == 0 {
			return key, fmt.Errorf("an RSA key of %d bits with exponent %d is refused", bits, public.E)
		}
		algorithm = jose.RS256
	case *ecdsa.PublicKey:
		if public.Curve == elliptic.P256() {
			algorithm = jose.ES256
		}
	}
	if algorithm == "" || key.Algorithm != "" && key.Algorithm != string(algorithm) || key.Use != "" && key.Use != "sig" {
		return key, errors.New("it is meant for another algorithm or use")
	}
	key.Algorithm = string(algorithm)
	return key, nil
}
