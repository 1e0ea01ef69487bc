package jwt

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/json"
	josejwt "github.com/go-jose/go-jose/v4/jwt"
)

const (
	// tokenBytesMax bounds a token.
	tokenBytesMax = 64 << 10
	// secondsMax bounds times in a token: the year 9999.
	secondsMax = 253402300799
)

// Validator checks tokens, with the settings of KIP-768.
type Validator struct {
	Keys *KeySet
	// Audiences: one of them must be in the claim aud. Empty: any, or none.
	Audiences []string
	// Issuer must be the claim iss. Empty: any, or none.
	Issuer     string
	SubClaim   string // names the principal: sub
	ScopeClaim string // must be text or a list of texts where it is there: scope
	// SkewSeconds is by how much the clocks may differ.
	SkewSeconds int64
}

// Validate returns the principal's name and when the token ends. It implements
// sasl.TokenValidator.
func (v *Validator) Validate(token string, nowMillis int64) (name string, expiresMillis int64, err error) {
	if len(token) > tokenBytesMax {
		return "", 0, errors.New("the token is too long")
	}
	payload, err := v.Keys.verify(token)
	if err != nil {
		return "", 0, err
	}
	claims, err := object(payload)
	if err != nil {
		return "", 0, fmt.Errorf("claims: %w", err)
	}
	return v.check(claims, nowMillis)
}

// verify returns the payload of a token that one of the keys has signed.
func (s *KeySet) verify(token string) ([]byte, error) {
	signed, err := jose.ParseSignedCompact(token, []jose.SignatureAlgorithm{jose.RS256, jose.ES256})
	if other, ok := errors.AsType[*jose.ErrUnexpectedSignatureAlgorithm](err); ok {
		return nil, fmt.Errorf("algorithm %q is not accepted", other.Got)
	}
	if err != nil {
		return nil, fmt.Errorf("malformed token: %w", err)
	}
	header := &signed.Signatures[0].Header // the compact form has exactly one
	if _, critical := header.ExtraHeaders["crit"]; critical {
		return nil, errors.New("the header names unsupported critical extensions")
	}
	for i := range s.keys {
		key := &s.keys[i]
		if key.Algorithm != header.Algorithm || header.KeyID != "" && header.KeyID != key.KeyID {
			continue
		}
		if payload, err := signed.Verify(key.Key); err == nil {
			return payload, nil
		}
	}
	return nil, errors.New("the signature matches no key in the JWKS")
}

func (v *Validator) check(claims map[string]json.RawMessage, nowMillis int64) (string, int64, error) {
	now := nowMillis / 1000
	expires, ok := seconds(claims["exp"])
	if !ok {
		return "", 0, errors.New("claim exp is missing or not a time")
	}
	if expires <= now-v.SkewSeconds {
		return "", 0, fmt.Errorf("the token has expired: exp %d, now %d", expires, now)
	}
	issued, ok := seconds(claims["iat"])
	if !ok {
		return "", 0, errors.New("claim iat is missing or not a time")
	}
	if issued > expires {
		return "", 0, errors.New("claim iat is after exp")
	}
	if raw := claims["nbf"]; raw != nil {
		if from, ok := seconds(raw); !ok || from > now+v.SkewSeconds {
			return "", 0, errors.New("the token is not valid yet")
		}
	}
	if v.Issuer != "" {
		if issuer, ok := text(claims["iss"]); !ok || issuer != v.Issuer {
			return "", 0, fmt.Errorf("claim iss is not %q", v.Issuer)
		}
	}
	if len(v.Audiences) > 0 {
		audiences, ok := texts(claims["aud"])
		if !ok || !slices.ContainsFunc(audiences, func(a string) bool { return slices.Contains(v.Audiences, a) }) {
			return "", 0, fmt.Errorf("claim aud holds none of %q", v.Audiences)
		}
	}
	if raw := claims[v.ScopeClaim]; raw != nil {
		if _, ok := texts(raw); !ok {
			return "", 0, fmt.Errorf("claim %s is neither a string nor a list of strings", v.ScopeClaim)
		}
	}
	name, ok := text(claims[v.SubClaim])
	if name = strings.TrimSpace(name); !ok || name == "" {
		return "", 0, fmt.Errorf("claim %s, which names the principal, is missing or not a string", v.SubClaim)
	}
	if expires <= now { // by this clock; it counts for as long as it is let in
		expires += v.SkewSeconds
	}
	return name, expires * 1000, nil
}

func object(b []byte) (map[string]json.RawMessage, error) {
	var m map[string]json.RawMessage
	if err := json.Unmarshal(b, &m); err != nil || m == nil {
		return nil, errors.New("not a JSON object")
	}
	return m, nil
}

// seconds reads a NumericDate, which may have an exponent; its fraction is dropped.
func seconds(raw json.RawMessage) (int64, bool) {
	var date josejwt.NumericDate
	err := date.UnmarshalJSON(raw)
	return int64(date), err == nil && date >= 0 && date <= secondsMax
}

func text(raw json.RawMessage) (string, bool) {
	var s *string
	if raw == nil || json.Unmarshal(raw, &s) != nil || s == nil {
		return "", false
	}
	return *s, true
}

// texts reads one text or a list of them.
func texts(raw json.RawMessage) ([]string, bool) {
	var list josejwt.Audience
	err := list.UnmarshalJSON(raw)
	return list, err == nil
}
