package s3

import (
	"cmp"
	"net/url"
	"os"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/host"
)

const (
	endpointProperty  = config.ObjectStoreProperty + ".endpoint"
	regionProperty    = config.ObjectStoreProperty + ".region"
	accessKeyProperty = config.ObjectStoreProperty + ".access.key"
	secretKeyProperty = config.ObjectStoreProperty + ".secret.key"

	// attemptsMax is low, because the broker repeats what has failed.
	attemptsMax = 3
)

// Open checks the settings of a store whose location begins with s3://. It sends no request.
func Open(c config.ObjectStore) (host.ObjectStore, error) {
	bucket, prefix, _ := strings.Cut(strings.TrimPrefix(c.Location, "s3://"), "/")
	if err := s3utils.CheckValidBucketName(bucket); err != nil {
		return nil, invalid(config.ObjectStoreProperty, "must be s3://BUCKET or s3://BUCKET/PREFIX: "+err.Error())
	}
	if (c.AccessKey == "") != (c.SecretKey == "") {
		return nil, invalid(accessKeyProperty, "and "+secretKeyProperty+" belong together: set both or neither")
	}
	address := cmp.Or(c.Endpoint, os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"), "https://s3.amazonaws.com")
	endpoint, err := url.Parse(address)
	if err != nil || !isOrigin(endpoint) {
		return nil, invalid(endpointProperty, "(or AWS_ENDPOINT_URL) must be http[s]://HOST[:PORT], without a bucket or a login")
	}
	client, err := minio.NewCore(endpoint.Host, &minio.Options{
		Creds: newCredentials(c, endpoint), Secure: endpoint.Scheme == "https", MaxRetries: attemptsMax,
		Region: cmp.Or(c.Region, os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION")),
	})
	if err != nil {
		return nil, invalid(endpointProperty, "cannot be used: "+err.Error())
	}
	client.SetS3EnableDualstack(false) // as in AWS's own clients, whose host names a private network resolves
	return &store{client: client, bucket: bucket, prefix: strings.Trim(prefix, "/")}, nil
}

// invalid leaves out the value, which may hold a secret.
func invalid(property, problem string) error {
	return &config.Error{What: "node property", Name: property, NameWrong: true, Problem: problem}
}

func isOrigin(u *url.URL) bool {
	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	return isHTTP && u.User == nil && u.RequestURI() == "/"
}
