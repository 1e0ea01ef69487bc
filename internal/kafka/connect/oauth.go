package connect

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/windtunnel/windtunnel/internal/kafka/problem"
)

// The keys in Values for OAuth's client credentials. They are librdkafka's properties.
const (
	tokenEndpoint   = "sasl.oauthbearer.token.endpoint.url"
	oauthClientID   = "sasl.oauthbearer.client.id"
	oauthSecret     = "sasl.oauthbearer.client.secret"
	oauthScope      = "sasl.oauthbearer.scope"
	oauthExtensions = "sasl.oauthbearer.extensions"
	// oauthExtension begins the key of each extension of a JAAS entry.
	oauthExtension = "sasl.oauthbearer.extension."
	// These two are properties of the Java client.
	oauthURLEncode = "sasl.oauthbearer.header.urlencode"
	loginHandler   = "sasl.login.callback.handler.class"
)

// oauthMechanism logs in with a token or, without one, with those that the endpoint issues.
func (v Values) oauthMechanism(token string) (sasl.Mechanism, error) {
	extensions := v.extensions()
	endpoint := v[tokenEndpoint]
	switch {
	case token != "":
		return oauth.Auth{Token: token, Extensions: extensions}.AsMechanism(), nil
	case endpoint.Text == "":
		return nil, v.explainMissingToken()
	case v.text(oauthClientID) == "" || v.text(oauthSecret) == "":
		return nil, fmt.Errorf(`%s needs sasl.jaas.config with clientId="..." and clientSecret="..."`, endpoint.Place)
	}
	if u, err := url.Parse(endpoint.Text); err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" {
		return nil, fmt.Errorf("%s must be an https, http or file URL", endpoint.Place)
	}
	credentials := clientcredentials.Config{
		ClientID: v.text(oauthClientID), ClientSecret: v.text(oauthSecret), TokenURL: endpoint.Text, Scopes: strings.Fields(v.text(oauthScope)),
	}
	// A redirect could take the secret to another host.
	web := &http.Client{Timeout: v.Timeout(), CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	if !strings.EqualFold(v.text(oauthURLEncode), "true") {
		web.Transport = verbatimLogin{credentials.ClientID, credentials.ClientSecret}
	}
	tokens := oauth2.ReuseTokenSource(nil, tokenIssuer{&credentials, web}) // it renews them when they expire
	return oauth.Oauth(func(context.Context) (oauth.Auth, error) {
		issued, err := tokens.Token()
		if err != nil {
			return oauth.Auth{}, explainTokenError(endpoint.Place, err)
		}
		return oauth.Auth{Token: issued.AccessToken, Extensions: extensions}, nil
	}), nil
}

// explainMissingToken names the Java class that would have supplied the token, if there is one.
func (v Values) explainMissingToken() error {
	const needsToken = "OAUTHBEARER needs a token: --sasl-token-file or BROKERCTL_SASL_TOKEN"
	switch handler := v[loginHandler]; {
	case strings.HasSuffix(handler.Text, ".IAMOAuthBearerLoginCallbackHandler"):
		return fmt.Errorf("%s: IAM over OAUTHBEARER is not supported; set sasl.mechanism=%s", handler.Place, mskIAM)
	case handler.Text != "":
		return fmt.Errorf("%s: this program cannot run a Java class, so %s", handler.Place, needsToken)
	}
	return errors.New(needsToken)
}

// verbatimLogin sends the client's id and secret as Kafka does by default. The library always URL-encodes them.
type verbatimLogin struct{ id, secret string }

// RoundTrip implements http.RoundTripper.
func (l verbatimLogin) RoundTrip(request *http.Request) (*http.Response, error) {
	if _, _, inHeader := request.BasicAuth(); inHeader {
		request = request.Clone(request.Context())
		request.SetBasicAuth(l.id, l.secret)
	}
	return http.DefaultTransport.RoundTrip(request)
}

// tokenIssuer gives every token an expiry. The library keeps a token for ever if the response lacks expires_in.
type tokenIssuer struct {
	credentials *clientcredentials.Config
	web         *http.Client
}

// Token implements oauth2.TokenSource.
func (i tokenIssuer) Token() (*oauth2.Token, error) {
	token, err := i.credentials.Token(context.WithValue(context.Background(), oauth2.HTTPClient, i.web))
	if err == nil && token.Expiry.IsZero() {
		token.Expiry = time.Unix(expiryClaim(token.AccessToken), 0)
	}
	return token, err
}

// expiryClaim returns the exp of a JWT. For any other token it returns 0, so that the token serves one login.
func expiryClaim(token string) int64 {
	_, rest, _ := strings.Cut(token, ".")
	payload, _, _ := strings.Cut(rest, ".")
	text, err := base64.RawURLEncoding.DecodeString(payload)
	var claims struct {
		Expiry float64 `json:"exp"`
	}
	if err != nil || json.Unmarshal(text, &claims) != nil {
		return 0
	}
	return int64(claims.Expiry)
}

func (v Values) extensions() map[string]string {
	extensions := map[string]string{}
	for pair := range strings.SplitSeq(v.text(oauthExtensions), ",") {
		if name, value, found := strings.Cut(pair, "="); found {
			extensions[strings.TrimSpace(name)] = strings.TrimSpace(value)
		}
	}
	for key, value := range v {
		if name, found := strings.CutPrefix(key, oauthExtension); found {
			extensions[name] = value.Text
		}
	}
	return extensions
}

// explainTokenError leaves out the response's body, which may repeat the secret.
func explainTokenError(place string, err error) error {
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		return problem.Refused("%s: no token, but HTTP status %d; check the URL, clientId, clientSecret and scope", place, refusal.Response.StatusCode)
	}
	if failure, ok := errors.AsType[*url.Error](err); ok {
		return problem.Unreachable("%s: no token: %s", place, failure.Err.Error())
	}
	return problem.Refused("%s: the response has no access_token; is this the token endpoint?", place)
}
