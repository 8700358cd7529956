package backup

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	sse "github.com/minio/minio-go/v7/pkg/encrypt"
)

const (
	responseTimeout = 30 * time.Second // for a response to begin, and for a transfer to move
	maxAttempts     = 3                // of one request; pauses between them grow
)

// A bucketStore is a store in S3-compatible storage, below a prefix. It cannot rename: a copy would
// be an object that nobody has verified, and a versioned bucket would keep both.
type bucketStore struct {
	client       minio.Core
	name, prefix string
	writer       string // random; marks the objects that were uploaded through this value
	hasRole      bool   // see S3.Role
	encryption   sse.ServerSide
}

// openBucket opens a destination given as "bucket/prefix".
func openBucket(rest string, o S3) (*bucketStore, error) {
	name, prefix, _ := strings.Cut(rest, "/")
	if name == "" {
		return nil, fmt.Errorf("backup.to: %s%s has no bucket name: use s3://bucket/prefix", bucketScheme, rest)
	}
	if prefix = strings.Trim(prefix, "/"); prefix != "" {
		prefix += "/"
	}
	o = o.withEnvDefaults()
	endpoint, err := o.endpoint()
	if err != nil {
		return nil, err
	}
	lookup := minio.BucketLookupAuto
	if o.PathStyle {
		lookup = minio.BucketLookupPath
	}
	secure := endpoint.Scheme == "https"
	transport, err := minio.DefaultTransport(secure)
	if err != nil {
		return nil, fmt.Errorf("prepare the connection: %w", err)
	}
	transport.DialContext = dialWithStallTimeout(cmp.Or(o.stallTimeout, responseTimeout))
	client, err := minio.New(endpoint.Host, &minio.Options{
		Creds: credentials.New(o.provider()), Secure: secure, Region: o.Region,
		BucketLookup: lookup, Transport: o.roundTripper(transport), MaxRetries: maxAttempts,
	})
	if err != nil {
		return nil, fmt.Errorf("backup.s3_endpoint: %w", err)
	}
	encryption, err := o.serverSideEncryption()
	if err != nil {
		return nil, err
	}
	return &bucketStore{minio.Core{Client: client}, name, prefix, rand.Text(), o.Role, encryption}, nil
}

func (b *bucketStore) list(ctx context.Context) ([]objectInfo, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends the listing where an error ended the loop
	var list []objectInfo
	for o := range b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: b.prefix}) {
		if o.Err != nil {
			return nil, b.explainError(o.Err)
		}
		if name := strings.TrimPrefix(o.Key, b.prefix); name != "" && !strings.Contains(name, "/") {
			list = append(list, objectInfo{name, o.Size, o.LastModified})
		}
	}
	if ctx.Err() != nil { // the client then ends the listing early, without an error
		return nil, context.Cause(ctx)
	}
	return list, nil
}

func (b *bucketStore) open(ctx context.Context, name string) (io.ReadCloser, error) {
	body, _, _, err := b.client.GetObject(ctx, b.name, b.prefix+name, minio.GetObjectOptions{})
	if err != nil {
		return nil, b.explainError(err)
	}
	return body, nil
}

// discard implements objectStore. It removes the object's version if it may, so that a versioned
// bucket keeps nothing of a failed backup.
func (b *bucketStore) discard(ctx context.Context, name string) error {
	o, err := b.client.StatObject(ctx, b.name, b.prefix+name, minio.StatObjectOptions{})
	if err != nil || o.UserMetadata[writerKey] != b.writer {
		return b.explainError(err)
	}
	if o.VersionID != "" && b.client.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{VersionID: o.VersionID}) == nil {
		return nil
	}
	return b.remove(ctx, name)
}

func (b *bucketStore) remove(ctx context.Context, name string) error {
	err := b.explainError(b.client.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{}))
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}

// explainError adds a suggested fix to a storage error.
func (b *bucketStore) explainError(err error) error {
	if err == nil || errors.Is(err, errNoRole) {
		return err
	}
	endpoint, keys := b.client.EndpointURL(), "backup.s3_access_key and backup.s3_secret_key, or the file in backup.s3_credentials_file"
	if b.hasRole {
		keys = "the IAM role of this node (backup.s3_role)"
	}
	var errorResponse minio.ErrorResponse
	if !errors.As(err, &errorResponse) {
		if failed, ok := errors.AsType[*url.Error](err); ok {
			return fmt.Errorf("%s is unreachable (%w): correct backup.s3_endpoint, or check the network", endpoint.Host, failed.Err)
		}
		return err
	}
	switch errorResponse.Code {
	case "NoSuchKey":
		return ErrNotFound
	case "NoSuchBucket":
		return fmt.Errorf("%s has no bucket %q: create it, or correct backup.to", endpoint.Host, b.name)
	case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidTokenId", "ExpiredToken", "InvalidToken":
		return fmt.Errorf("%s rejected the credentials (%s): correct %s", endpoint.Host, errorResponse.Code, keys)
	case "AccessDenied":
		return fmt.Errorf("%s denied access to the bucket %q: grant list, read, write and delete permissions, or correct %s", endpoint.Host, b.name, keys)
	}
	if errorResponse.StatusCode == http.StatusNotFound && errorResponse.Key != "" && path.Base(errorResponse.Key) != "" {
		return ErrNotFound
	}
	return fmt.Errorf("%s returned %s: %w", endpoint.Host, errorResponse.Code, err)
}
