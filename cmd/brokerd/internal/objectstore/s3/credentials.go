package s3

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
	"gopkg.in/ini.v1"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
	"github.com/windtunnel/windtunnel/internal/system/loopback"
	"github.com/windtunnel/windtunnel/internal/text/secret"
)

// roleTime bounds a request for a role's credentials.
const roleTime = 10 * time.Second

// newCredentials returns the keys in the properties, or else the credentials of the environment.
func newCredentials(c config.ObjectStore, endpoint *url.URL) *credentials.Credentials {
	if c.AccessKey != "" {
		return credentials.NewStaticV4(string(c.AccessKey), string(c.SecretKey), "")
	}
	return credentials.New(&environment{isAmazon: isAmazon(endpoint), client: &http.Client{Timeout: roleTime}})
}

// isAmazon reports whether only Amazon S3 can read what is sent to an endpoint. The client's patterns alone match other domains too.
func isAmazon(endpoint *url.URL) bool {
	name := endpoint.Hostname()
	isAmazonDomain := strings.HasSuffix(name, ".amazonaws.com") || strings.HasSuffix(name, ".amazonaws.com.cn")
	isS3 := s3utils.IsAmazonEndpoint(*endpoint) || s3utils.IsAmazonOutpostsEndpoint(*endpoint)
	return endpoint.Scheme == "https" && isAmazonDomain && isS3
}

// environment provides the credentials of the first source that is configured. If that source fails, so does the request: minio's
// own chain would go on to another identity, and end with anonymous requests.
type environment struct {
	isAmazon bool
	client   *http.Client // for roles
	current  credentials.Provider
}

// source is a configured provider, and its name for errors.
type source struct {
	name string
	credentials.Provider
}

// RetrieveWithCredContext implements credentials.Provider. A failure counts as unavailable, because it may pass.
func (e *environment) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	e.current = nil
	s, err := e.choose()
	if err != nil {
		return credentials.Value{}, host.StoreFailuref(edge.StoreUnavailable, "no credentials for S3: %v", err)
	}
	value, err := s.RetrieveWithCredContext(cc)
	if err == nil && (value.AccessKeyID == "" || value.SecretAccessKey == "") {
		err = errors.New("it lacks an access key or its secret")
	}
	if err != nil {
		cause := secret.Hide(err.Error())
		return credentials.Value{}, host.StoreFailuref(edge.StoreUnavailable, "no credentials for S3 from %s: %s", s.name, cause)
	}
	e.current = s.Provider
	return value, nil
}

// Retrieve implements credentials.Provider.
func (e *environment) Retrieve() (credentials.Value, error) { return e.RetrieveWithCredContext(nil) }

// IsExpired implements credentials.Provider.
func (e *environment) IsExpired() bool { return e.current == nil || e.current.IsExpired() }

func (e *environment) choose() (source, error) {
	if isSet("AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY", "AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY") {
		return source{"AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", &credentials.EnvAWS{}}, nil
	}
	profile, err := configuredProfile()
	if err != nil || profile != "" {
		return source{"the AWS profile " + profile + " (role_arn is not supported)", &credentials.FileAWSCredentials{}}, err
	}
	return e.chooseRole()
}

// chooseRole gives a role's session token only to Amazon. The exception is a helper on loopback, which the operator runs.
func (e *environment) chooseRole() (source, error) {
	const cure = "set " + accessKeyProperty + " and " + secretKeyProperty + ", AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE"
	role := &credentials.IAM{Client: e.client}
	isPlatformRole := isSet("AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
	helper, err := url.Parse(os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI"))
	switch {
	case !isPlatformRole && err == nil && loopback.IsHost(helper.Hostname()):
		return source{"AWS_CONTAINER_CREDENTIALS_FULL_URI", role}, nil
	case !e.isAmazon:
		return source{}, errors.New("none are set, and a role is used only with Amazon S3 over https: " + cure)
	case isPlatformRole || isSet("AWS_CONTAINER_CREDENTIALS_FULL_URI"):
		return source{"the role of the pod or the task", role}, nil
	case strings.EqualFold(os.Getenv("AWS_EC2_METADATA_DISABLED"), "true"):
		return source{}, errors.New("none are set, and AWS_EC2_METADATA_DISABLED excludes the instance's role: " + cure)
	}
	role.Endpoint = os.Getenv("AWS_EC2_METADATA_SERVICE_ENDPOINT")
	return source{"the instance's role", role}, nil
}

// identityKeys make a profile one that names an identity. A profile may also have only a region.
var identityKeys = []string{"aws_access_key_id", "aws_secret_access_key", "credential_process", "role_arn", "sso_session", "sso_start_url"}

// configuredProfile returns AWS_PROFILE, or "default" if AWS's shared files give that profile an identity, or else "".
func configuredProfile() (string, error) {
	profile := os.Getenv("AWS_PROFILE")
	for _, file := range [][2]string{{"AWS_CONFIG_FILE", "config"}, {"AWS_SHARED_CREDENTIALS_FILE", "credentials"}} {
		home, _ := os.UserHomeDir() // without one, only the variables name files
		path := os.Getenv(file[0])
		if path == "" && home != "" {
			path = filepath.Join(home, ".aws", file[1])
		}
		if _, err := os.Stat(path); err != nil { // also in a home that a sandbox hides
			continue
		}
		parsed, err := ini.Load(path)
		if err != nil { // its text can quote a line with a key
			return "", fmt.Errorf("%s cannot be read, or is no valid INI file", path)
		}
		hasIdentity := func(key string) bool {
			return parsed.Section("default").HasKey(key) || parsed.Section("profile default").HasKey(key)
		}
		if slices.ContainsFunc(identityKeys, hasIdentity) {
			profile = cmp.Or(profile, "default")
		}
	}
	return profile, nil
}

func isSet(variables ...string) bool {
	return slices.ContainsFunc(variables, func(name string) bool { return os.Getenv(name) != "" })
}
