package credentials

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

// TestAuthorizeUnderPrefix checks that clusters which share a host do not get each other's tokens.
func TestAuthorizeUnderPrefix(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	for _, name := range []string{"XDG_CONFIG_HOME", TokenEnv, TokenFileEnv} {
		t.Setenv(name, "")
	}
	for server, token := range map[string]string{"https://example.com": "root", "https://example.com/a": "a"} {
		if _, err := SaveToken([]string{server}, token); err != nil {
			t.Fatal(err)
		}
	}
	for path, want := range map[string]string{
		"/v1/cluster/snapshot": "Bearer root", "/metrics": "Bearer root", "/a/v1/cluster/snapshot": "Bearer a", "/a/metrics": "Bearer a", "/b/v1/cluster": "",
	} {
		r := httptest.NewRequest(http.MethodGet, "https://example.com"+path, nil)
		if err := Authorize(r); err != nil || r.Header.Get("Authorization") != want {
			t.Errorf("%s: %q, want %q (%v)", path, r.Header.Get("Authorization"), want, err)
		}
	}
}
