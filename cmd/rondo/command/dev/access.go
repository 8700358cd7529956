package dev

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/client"
)

// A demoAccount is a user account created by --access.
type demoAccount struct{ id, name, role, token, link string }

// enableAccessControl enables access control and returns credentials for an agent, a supervisor and an
// admin. If the accounts already exist, their tokens are rotated.
func enableAccessControl(ctx context.Context, c *client.Client) ([]demoAccount, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	type body = map[string]any
	accounts := []demoAccount{
		{id: demoAgent, name: "Mallory Quinn", role: "agent"}, {id: "sam", name: "Sam Okoro", role: "supervisor"}, {id: "alex", name: "Alex Meyer", role: "admin"},
	}
	for i := range accounts {
		p := &accounts[i]
		p.token = secret.New()
		hash := secret.HexHash(p.token)
		if _, err := c.Do(ctx, http.MethodPut, "/v1/agents/"+p.id, body{"name": p.name, "role": p.role}, nil); err != nil {
			return nil, err
		}
		created, err := c.Do(ctx, http.MethodPut, "/v1/tokens/"+p.id, body{"name": p.name, "agent": p.id, "secret_sha256": hash}, nil)
		if err == nil && created.Status != http.StatusCreated {
			_, err = c.Do(ctx, http.MethodPost, "/v1/tokens/"+p.id+"/exchange", body{"keep_seconds": 0, "secret_sha256": hash}, nil)
		}
		if err != nil {
			return nil, err
		}
		var invited struct{ Path string }
		if _, err := c.Do(ctx, http.MethodPost, "/v1/agents/"+p.id+"/invite", body{}, &invited); err != nil {
			return nil, err
		}
		p.link = invited.Path
	}
	var access struct{ Controlled bool }
	if _, err := c.Do(ctx, http.MethodGet, "/v1/access", nil, &access); err != nil || access.Controlled {
		return accounts, err
	}
	_, err := c.Do(ctx, http.MethodPost, "/v1/access/start", body{"token": "dev", "secret_sha256": secret.HexHash(secret.New())}, nil)
	return accounts, err
}

// ownerKey returns the owner key that a node writes to its data directory. The key grants access
// to that node only, regardless of access control.
func (c *devCluster) ownerKey(server string) string {
	for k, child := range c.children {
		if server == "http://"+c.options.address(k, 0) {
			key, err := os.ReadFile(filepath.Join(child.dir, "data", "owner.key"))
			if err != nil {
				return "" // the node is still starting
			}
			return strings.TrimSpace(string(key))
		}
	}
	return ""
}

// printAccounts prints the credentials created by --access.
func printAccounts(out io.Writer, accounts []demoAccount, address string) {
	if len(accounts) == 0 {
		return
	}
	fmt.Fprint(out, "Access control is enabled. Set RONDO_TOKEN to one of these tokens, or run rondo login:\n\n")
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	for _, p := range accounts {
		fmt.Fprintf(w, "  %s\t%s\t%s\t\n", p.role, p.name, p.token)
	}
	_ = w.Flush() // a write fails only if the terminal has closed
	fmt.Fprint(out, "\nTo sign in to the console, open a link and set a password:\n\n")
	for _, p := range accounts {
		fmt.Fprintf(w, "  %s\thttp://%s%s\t\n", p.role, address, p.link)
	}
	_ = w.Flush()
	fmt.Fprintln(out)
}
