package server

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOIDCSettings(t *testing.T) {
	good := OIDCConfig{Issuer: "https://id.example.com", ClientID: "rondo", RedirectURL: "https://rondo.example/v1/sign-in/openid/callback", RoleClaim: "groups", Roles: []string{"cn=leads=supervisor"}}
	if errs := good.check(); errs != nil {
		t.Error(errs)
	}
	for message, change := range map[string]func(*OIDCConfig){
		"oidc.issuer is required":       func(o *OIDCConfig) { o.Issuer = "" },
		"oidc.issuer is":                func(o *OIDCConfig) { o.Issuer = "http://id.example.com" },
		"oidc.relink_before":            func(o *OIDCConfig) { o.RelinkBefore = "yesterday" },
		"oidc.client_id":                func(o *OIDCConfig) { o.ClientID = "" },
		"oidc.redirect_url":             func(o *OIDCConfig) { o.RedirectURL = "https://rondo.example/" },
		"oidc.role_claim":               func(o *OIDCConfig) { o.RoleClaim = "" },
		`"leads" is not of the form`:    func(o *OIDCConfig) { o.Roles = []string{"leads"} },
		`"auditor" is not one of agent`: func(o *OIDCConfig) { o.Roles = []string{"leads=auditor"} },
	} {
		o := good
		change(&o)
		if err := errors.Join(o.check()...); err == nil || !strings.Contains(err.Error(), message) {
			t.Errorf("%s: %v", message, err)
		}
	}
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte("s3cret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	good.ClientSecretFile, good.Scopes, good.RelinkBefore = path, []string{"openid groups", "roles"}, "2027-03-01T09:00:00Z"
	if p, err := good.newProvider(); err != nil || p.ClientSecret != "s3cret" || p.Roles["cn=leads"] != "supervisor" || len(p.Scopes) != 3 || p.RelinkBefore.Year() != 2027 {
		t.Errorf("%+v, %v", p, err)
	}
	if err := os.Chmod(path, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := good.newProvider(); err == nil || !strings.Contains(err.Error(), "chmod 600") {
		t.Error(err)
	}
}
