// Package s3 is the object store in a bucket of any S3 service. Only brokerd's main package imports it, which keeps the client out of
// simrun and of most tests.
package s3

import (
	"context"
	"crypto/md5"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"path"

	"github.com/minio/minio-go/v7"

	"github.com/windtunnel/windtunnel/broker/config"
	"github.com/windtunnel/windtunnel/broker/edge"
	"github.com/windtunnel/windtunnel/broker/host"
)

type store struct {
	client         *minio.Core
	bucket, prefix string
}

// Put sends one request, so no unfinished parts stay behind. A request may have 5 GiB, and a segment has at most 2 GiB.
// The checksum is Content-MD5, which needs no support for trailers in the service.
func (s *store) Put(ctx context.Context, key string, content *io.SectionReader) error {
	sum := md5.New()
	if _, err := io.Copy(sum, io.NewSectionReader(content, 0, content.Size())); err != nil {
		return err
	}
	checksum, options := base64.StdEncoding.EncodeToString(sum.Sum(nil)), minio.PutObjectOptions{DisableContentSha256: true}
	_, err := s.client.PutObject(ctx, s.bucket, path.Join(s.prefix, key), content, content.Size(), checksum, "", options)
	return s.explain(err)
}

func (s *store) Get(ctx context.Context, key string, part host.ByteRange, into io.Writer) error {
	if part.Length == 0 { // HTTP has no empty range
		return nil
	}
	var options minio.GetObjectOptions
	if err := options.SetRange(part.Offset, part.Offset+part.Length-1); err != nil {
		return err
	}
	body, _, _, err := s.client.GetObject(ctx, s.bucket, path.Join(s.prefix, key), options)
	if minio.ToErrorResponse(err).StatusCode == http.StatusRequestedRangeNotSatisfiable {
		return nil
	}
	if err != nil {
		return s.explain(err)
	}
	_, err = io.Copy(into, body)
	return errors.Join(err, body.Close())
}

func (s *store) Delete(ctx context.Context, key string) error {
	err := s.explain(s.client.RemoveObject(ctx, s.bucket, path.Join(s.prefix, key), minio.RemoveObjectOptions{}))
	if host.StoreErrorOf(err) == edge.StoreNotFound {
		return nil
	}
	return err
}

// explain gives an error of the client its kind and its cure.
func (s *store) explain(err error) error {
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return host.StoreFailuref(edge.StoreRefused, "%v: correct %s, or name the service's CA in SSL_CERT_FILE", err, endpointProperty)
	}
	if errors.Is(err, http.ErrSchemeMismatch) {
		return host.StoreFailuref(edge.StoreRefused, "%v: correct %s", err, endpointProperty)
	}
	response, ok := errors.AsType[minio.ErrorResponse](err)
	if !ok {
		return err
	}
	// The client invents NoSuchKey or NoSuchBucket for any 404 without S3's XML, such as that of a proxy whose backend is away.
	if isFromS3 := response.XMLName.Local == "Error"; response.StatusCode == http.StatusNotFound && !isFromS3 {
		return host.StoreFailuref(edge.StoreUnavailable, "%s responds with a 404 that is not from S3: check the proxy, or correct %s",
			s.client.EndpointURL().Host, endpointProperty)
	}
	kind, cure := classify(&response)
	if cure != "" {
		cure = ": " + cure
	}
	return host.StoreFailuref(kind, "bucket %s at %s: %s (%v)%s", s.bucket, s.client.EndpointURL().Host, response.Code, err, cure)
}

func classify(response *minio.ErrorResponse) (kind edge.StoreError, cure string) {
	switch response.Code {
	case "NoSuchKey":
		return edge.StoreNotFound, ""
	case "SlowDown":
		return edge.StoreThrottled, ""
	case "NoSuchBucket", "InvalidBucketName":
		return edge.StoreRefused, "create the bucket, or correct " + config.ObjectStoreProperty
	case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken":
		return edge.StoreRefused, "correct " + accessKeyProperty + " and " + secretKeyProperty + ", or the AWS credentials of the process"
	case "AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion":
		return edge.StoreRefused, "set " + regionProperty + " to the bucket's region"
	case "RequestTimeTooSkewed":
		return edge.StoreRefused, "correct this machine's clock"
	case "InvalidObjectState":
		return edge.StoreRefused, "restore the object from its archive, and remove the bucket's lifecycle rule"
	}
	switch response.StatusCode {
	case http.StatusTooManyRequests:
		return edge.StoreThrottled, ""
	case http.StatusUnauthorized, http.StatusForbidden:
		return edge.StoreRefused, "check the bucket's name, and give the broker credentials that allow " +
			"s3:PutObject, s3:GetObject, s3:DeleteObject and s3:ListBucket"
	}
	return edge.StoreUnavailable, ""
}
