package backup

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// A mockCredentialIssuer mocks the services that issue temporary credentials, and a bucket that accepts only
// the newest ones.
type mockCredentialIssuer struct {
	issued   atomic.Int64
	lifetime time.Duration
	options  S3
}

func newMockCredentialIssuer(t *testing.T, lifetime time.Duration) *mockCredentialIssuer {
	t.Helper()
	for _, name := range []string{"WEB_IDENTITY_TOKEN_FILE", "CONTAINER_CREDENTIALS_RELATIVE_URI", "CONTAINER_CREDENTIALS_FULL_URI",
		"CONTAINER_AUTHORIZATION_TOKEN", "CONTAINER_AUTHORIZATION_TOKEN_FILE", "ACCESS_KEY_ID", "SECRET_ACCESS_KEY", "SHARED_CREDENTIALS_FILE"} {
		t.Setenv("AWS_"+name, "")
	}
	i := &mockCredentialIssuer{lifetime: lifetime}
	server := httptest.NewServer(i)
	t.Cleanup(server.Close)
	i.options = S3{Endpoint: server.URL, Region: "here", PathStyle: true, Role: true, RoleEndpoint: server.URL}
	return i
}

func (i *mockCredentialIssuer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	const roles = "/latest/meta-data/iam/security-credentials/"
	issue := func(format string) {
		n := i.issued.Add(1)
		fmt.Fprintf(w, format, n, n, time.Now().Add(i.lifetime).UTC().Format(time.RFC3339))
	}
	hasSession, newest := r.Header.Get("X-Aws-Ec2-Metadata-Token") == "imds", i.issued.Load()
	switch path, authorization := r.URL.Path, r.Header.Get("Authorization"); {
	case path == "/latest/api/token":
		fmt.Fprint(w, "imds")
	case path == roles && hasSession:
		fmt.Fprint(w, "rondo")
	case path == roles+"rondo" && hasSession, path == "/container" && authorization == "workload":
		issue(`{"Code":"Success","AccessKeyId":"key%d","SecretAccessKey":"s","Token":"session%d","Expiration":%q}`)
	case r.PostFormValue("WebIdentityToken") == "workload":
		issue(`<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult><Credentials>
			<AccessKeyId>key%d</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>session%d</SessionToken><Expiration>%s</Expiration>
			</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`)
	case path == "/bucket/" && strings.Contains(authorization, fmt.Sprintf("=key%d/", newest)) && r.Header.Get("X-Amz-Security-Token") == fmt.Sprint("session", newest):
		fmt.Fprint(w, "<ListBucketResult></ListBucketResult>")
	default:
		w.WriteHeader(http.StatusForbidden)
	}
}

// listTwice lists a bucket twice and returns the first error.
func (i *mockCredentialIssuer) listTwice(t *testing.T, bucket string) error {
	t.Helper()
	p, err := Open("s3://"+bucket, Options{S3: i.options})
	for n := 0; n < 2 && err == nil; n++ {
		_, err = p.List(t.Context())
	}
	return err
}

func TestIAMRoleCredentials(t *testing.T) {
	token := filepath.Join(t.TempDir(), "token")
	writeFile(t, token, []byte("workload"))
	for source, prepare := range map[string]func(*testing.T, *S3){
		"instance":     func(*testing.T, *S3) {},
		"web identity": func(t *testing.T, _ *S3) { t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", token) },
		"pod identity": func(t *testing.T, o *S3) {
			t.Setenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", token)
			t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", o.RoleEndpoint+"/container")
		},
	} {
		// Valid credentials are reused, and expired ones are renewed.
		for lifetime, want := range map[time.Duration]int64{time.Hour: 1, -time.Hour: 2} {
			t.Run(fmt.Sprint(source, " ", lifetime), func(t *testing.T) {
				i := newMockCredentialIssuer(t, lifetime)
				prepare(t, &i.options)
				if err := i.listTwice(t, "bucket"); err != nil || i.issued.Load() != want {
					t.Errorf("credentials were issued %d times, want %d: %v", i.issued.Load(), want, err)
				}
			})
		}
	}
}

func TestIAMRoleErrors(t *testing.T) {
	i := newMockCredentialIssuer(t, time.Hour)
	want := func(bucket, wantText string) {
		t.Helper()
		if err := i.listTwice(t, bucket); err == nil || !strings.Contains(err.Error(), wantText) {
			t.Errorf("%v\nwant %q", err, wantText)
		}
	}
	i.options.Role = false
	if want("bucket", "no S3 credentials"); i.issued.Load() > 0 {
		t.Error("credentials were fetched without backup.s3_role")
	}
	i.options.Role = true
	want("other", "correct the IAM role")
	t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", filepath.Join(t.TempDir(), "missing"))
	want("bucket", "attach a role")
}
