package connect

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// loginWith connects to a mock broker with a client's properties, and returns the first message of the login.
func loginWith(t *testing.T, properties string) (string, error) {
	t.Helper()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	var message atomic.Pointer[string]
	message.Store(new(""))
	cluster.ControlKey(kmsg.SASLHandshake.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		return r.ResponseKind(), nil, true
	})
	cluster.ControlKey(kmsg.SASLAuthenticate.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		sent, response := string(r.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes), r.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		if message.Store(&sent); strings.HasPrefix(sent, "{") { // MSK responds with JSON
			response.SASLAuthBytes = []byte("{}")
		}
		return response, nil, true
	})
	file := filepath.Join(t.TempDir(), "client.properties")
	text := "bootstrap.servers=" + cluster.ListenAddrs()[0] + "\nsecurity.protocol=SASL_PLAINTEXT\n" + properties
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	values, err := Resolve(Sources{
		Flag: func(name string) (string, bool) { return file, name == "command-config" }, Env: func(string) string { return "" },
	})
	if err != nil {
		return "", err
	}
	client, err := Open(t.Context(), values)
	if err == nil {
		client.Close()
	}
	return *message.Load(), err
}

// checkLogin wants pieces of the login's message or of the error, and no secret in either.
func checkLogin(t *testing.T, properties string, want ...string) {
	t.Helper()
	message, err := loginWith(t, properties)
	got := fmt.Sprintf("%s error: %v", message, err)
	for _, piece := range want {
		if !strings.Contains(got, piece) || strings.Contains(got, "hunter") {
			t.Errorf("%s\ngot %q, want %q and no secret", properties, got, piece)
		}
	}
}

const loggedIn = "error: <nil>"

// Goal: the client credentials of Java's and librdkafka's properties become a token, and a refusal names its place.
func TestOAuthClientCredentials(t *testing.T) {
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id, secret, _ := r.BasicAuth()
		if id != "app" || secret != "hunter2" || r.FormValue("grant_type") != "client_credentials" {
			http.Error(w, "wrong: "+secret+r.FormValue("client_secret"), http.StatusUnauthorized)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprintf(w, `{"access_token": "for-%s", "expires_in": 60}`, r.FormValue("scope"))
	}))
	defer issuer.Close()
	common := "sasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=" + issuer.URL + "\n"
	jaas := common + "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId='app' "
	checkLogin(t, jaas+`clientSecret="hunter2" scope="kafka" extension_logicalCluster="lkc-1";`, "Bearer for-kafka", "logicalCluster=lkc-1", loggedIn)
	checkLogin(t, common+"sasl.oauthbearer.client.id=app\nsasl.oauthbearer.client.secret=hunter2\nsasl.oauthbearer.extensions=a=1,b=2", "b=2", loggedIn)
	checkLogin(t, common+"sasl.oauthbearer.client.credentials.client.id=app\nsasl.oauthbearer.client.credentials.client.secret=hunter2", loggedIn)
	checkLogin(t, jaas+`clientSecret="hunter3";`, "client.properties:4", "HTTP status 401")
	checkLogin(t, common, "needs sasl.jaas.config with clientId")
}

// Goal: an IAM login is signed with the keys of the environment or of the shared file, and says what to do without any.
func TestIAM(t *testing.T) {
	file := filepath.Join(t.TempDir(), "credentials")
	for name, value := range map[string]string{
		"AWS_SHARED_CREDENTIALS_FILE": file, "AWS_REGION": "eu-west-1",
		"AWS_PROFILE": "", "AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": "", "AWS_SESSION_TOKEN": "",
	} {
		t.Setenv(name, value)
	}
	const jaas = "sasl.mechanism=AWS_MSK_IAM\nsasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler\n" +
		"sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required"
	checkLogin(t, jaas+";", "has no credentials", "AWS_ACCESS_KEY_ID")
	text := "[default]\r\naws_access_key_id = FILE\r\naws_secret_access_key = hunter2\r\n" +
		"[prod]\naws_access_key_id=PROD # ours\naws_secret_access_key=hunter2\naws_session_token=abc==\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	checkLogin(t, jaas+";", `"FILE/`, "/eu-west-1/kafka-cluster/", loggedIn)
	t.Setenv("AWS_ACCESS_KEY_ID", "ENV")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "hunter2")
	checkLogin(t, jaas+";", `"ENV/`, loggedIn)
	checkLogin(t, jaas+` awsProfileName="prod";`, `"PROD/`, `"abc=="`, loggedIn)
	checkLogin(t, jaas+` awsProfileName="test";`, `no keys for the profile "test"`)
	checkLogin(t, jaas+` awsRoleArn="arn:aws:iam::1:role/r";`, "awsRoleArn is not supported")
}

// Goal: without expires_in, a token is used again only while its own exp allows it.
func TestOAuthRenewal(t *testing.T) {
	jwt := func(claims string) string {
		return "e30." + base64.RawURLEncoding.EncodeToString([]byte(claims)) + ".c2ln"
	}
	for token, want := range map[string]int32{jwt(`{"exp":1000}`): 3, jwt(`{"exp":9000000000}`): 1, jwt(`{}`): 3, "opaque": 3} {
		var issued atomic.Int32
		issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			issued.Add(1)
			w.Header().Set("Content-Type", "application/json")
			_, _ = fmt.Fprintf(w, `{"access_token": %q}`, token)
		}))
		t.Cleanup(issuer.Close)
		values := Values{tokenEndpoint: {Text: issuer.URL}, oauthClientID: {Text: "app"}, oauthSecret: {Text: "s"}, "timeout": {Text: "10s"}}
		mechanism, err := values.oauthMechanism("")
		for i := 0; i < 3 && err == nil; i++ {
			_, _, err = mechanism.Authenticate(t.Context(), "")
		}
		if err != nil || issued.Load() != want {
			t.Errorf("%s: three logins took %d tokens (%v), want %d", token, issued.Load(), err, want)
		}
	}
}

// Goal: the secret is URL-encoded only on request, as in Kafka.
func TestOAuthSecretEncoding(t *testing.T) {
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, secret, _ := r.BasicAuth()
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprintf(w, `{"access_token": %q}`, secret)
	}))
	defer issuer.Close()
	common := fmt.Sprintf("sasl.mechanism=OAUTHBEARER\n%s=%s\n%s=app\n%s=a+b/c=\n", tokenEndpoint, issuer.URL, oauthClientID, oauthSecret)
	checkLogin(t, common, "Bearer a+b/c=", loggedIn)
	checkLogin(t, common+"sasl.oauthbearer.header.urlencode=true", "Bearer a%2Bb%2Fc%3D", loggedIn)
}

// Goal: a login that depends on a Java class is refused with its place and the nearest way.
func TestLoginHandler(t *testing.T) {
	const common = "sasl.mechanism=OAUTHBEARER\nsasl.login.callback.handler.class="
	checkLogin(t, common+"software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler", "properties:4", "sasl.mechanism=AWS_MSK_IAM")
	checkLogin(t, common+"com.example.Tokens", "properties:4", "Java class", "--sasl-token-file")
}
