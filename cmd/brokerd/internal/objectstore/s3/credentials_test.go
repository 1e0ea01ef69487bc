package s3

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/windtunnel/windtunnel/broker/edge"
)

// clearAWS removes the tester's own credentials.
func clearAWS(t *testing.T) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("HOME", t.TempDir())
}

// roleMock is a metadata service and a container's helper on loopback. Its client sends nothing to any other address.
type roleMock struct {
	*httptest.Server
	requests atomic.Int32
}

func newRoleMock(t *testing.T) *roleMock {
	m := new(roleMock)
	m.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		m.requests.Add(1)
		switch {
		case strings.HasPrefix(r.URL.Path, "/broken"):
			w.WriteHeader(http.StatusInternalServerError)
		case strings.HasSuffix(r.URL.Path, "/token"), strings.HasSuffix(r.URL.Path, "/security-credentials/"):
			_, _ = io.WriteString(w, "word")
		default:
			_, _ = io.WriteString(w, `{"Code": "Success", "AccessKeyId": "role", "SecretAccessKey": "s", "Expiration": "2999-01-01T00:00:00Z"}`)
		}
	}))
	t.Cleanup(m.Close)
	return m
}

func (m *roleMock) RoundTrip(r *http.Request) (*http.Response, error) {
	if "http://"+r.URL.Host != m.URL {
		return nil, errors.New("not the mock's address")
	}
	return m.Client().Transport.RoundTrip(r)
}

// Goal: the first source that is configured decides, its failure is reported, and only Amazon S3 gets the credentials of a role.
func TestCredentialSources(t *testing.T) {
	const keys = "[default]\naws_access_key_id=file\naws_secret_access_key=sesame\n"
	for _, c := range []struct {
		isAmazon        bool
		variables, file string
		key, problem    string
		mayAskForRole   bool
	}{
		{isAmazon: true, key: "role", mayAskForRole: true},
		{isAmazon: true, file: "[default]\nregion=here\n", key: "role", mayAskForRole: true},
		{isAmazon: true, variables: "AWS_ACCESS_KEY_ID=variable AWS_SECRET_ACCESS_KEY=sesame", file: keys, key: "variable"},
		{isAmazon: true, file: keys, key: "file"},
		{isAmazon: true, variables: "AWS_ACCESS_KEY_ID=variable", problem: "lacks an access key or its secret"},
		{isAmazon: true, variables: "AWS_PROFILE=prodd", file: keys, problem: "the AWS profile prodd"},
		{isAmazon: true, file: "[default]\nrole_arn=arn:aws:iam::1:role/a\n", problem: "role_arn is not supported"},
		{isAmazon: true, file: "[default]\naws_secret_access_key sesame\n", problem: "no valid INI file"},
		{isAmazon: true, variables: "AWS_EC2_METADATA_DISABLED=true", problem: "excludes the instance's role"},
		{isAmazon: true, variables: "AWS_WEB_IDENTITY_TOKEN_FILE=/no/token", problem: "the role of the pod or the task: open /no/token"},
		{problem: "only with Amazon S3"},
		{variables: "AWS_WEB_IDENTITY_TOKEN_FILE=/no/token", problem: "only with Amazon S3"},
		{variables: "AWS_CONTAINER_CREDENTIALS_FULL_URI=MOCK/helper", key: "role", mayAskForRole: true},
		{variables: "AWS_CONTAINER_CREDENTIALS_FULL_URI=MOCK/broken", problem: "FULL_URI: 500", mayAskForRole: true},
	} {
		clearAWS(t)
		mock, file := newRoleMock(t), filepath.Join(t.TempDir(), "credentials")
		expect(t, os.WriteFile(file, []byte(c.file), 0o600), edge.StoreOK, "")
		t.Setenv("AWS_SHARED_CREDENTIALS_FILE", file)
		t.Setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", mock.URL)
		for variable := range strings.FieldsSeq(c.variables) {
			name, value, _ := strings.Cut(variable, "=")
			t.Setenv(name, strings.Replace(value, "MOCK", mock.URL, 1))
		}
		e := &environment{isAmazon: c.isAmazon, client: &http.Client{Transport: mock}}
		got, err := e.Retrieve()
		if c.problem != "" {
			expect(t, err, edge.StoreUnavailable, c.problem)
		}
		hasAsked := mock.requests.Load() > 0
		if err != nil && !e.IsExpired() || c.key == "role" && e.IsExpired() {
			t.Errorf("%+v: a failure must be tried again, and a role's credentials must be kept", c)
		}
		if got.AccessKeyID != c.key || hasAsked != c.mayAskForRole || strings.Contains(fmt.Sprint(err), "sesame") {
			t.Errorf("%+v: key %q after %d requests, %v", c, got.AccessKeyID, mock.requests.Load(), err)
		}
	}
}

// Goal: without credentials the service gets no anonymous request, and the error of the upload has the cause.
func TestNoRequestWithoutCredentials(t *testing.T) {
	clearAWS(t)
	mock := newRoleMock(t) // as the S3 service too
	t.Setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", mock.URL)
	for _, region := range []string{"us-east-1", ""} {
		c := settings(mock.URL)
		c.AccessKey, c.SecretKey, c.Region = "", "", region
		expect(t, open(t, c).Put(t.Context(), "a", abc()), edge.StoreUnavailable, "no credentials for S3")
	}
	if mock.requests.Load() > 0 {
		t.Error("a request has arrived")
	}
}

// Goal: a name that merely resembles Amazon's is not Amazon's. The test sends nothing.
func TestIsAmazon(t *testing.T) {
	for address, want := range map[string]bool{
		"https://s3.amazonaws.com":                                 true,
		"https://s3.eu-west-1.amazonaws.com":                       true,
		"https://s3.cn-north-1.amazonaws.com.cn":                   true,
		"https://bucket.vpce-1a2b.s3.us-east-1.vpce.amazonaws.com": true,
		"http://s3.amazonaws.com":                                  false,
		"https://s3.amazonaws.com.invalid":                         false,
		"https://s3.a.not-amazonaws.com":                           false,
		"https://a.execute-api.us-east-1.amazonaws.com":            false,
		"https://s3-a.us-east-1.elb.amazonaws.com":                 false,
		"https://localhost":                                        false,
	} {
		if endpoint, err := url.Parse(address); err != nil || isAmazon(endpoint) != want {
			t.Errorf("%s: want %t, %v", address, want, err)
		}
	}
}
