package resource

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// A shortcut is a flag of create that also sets up what the resource needs in order to work. It
// changes nothing else that exists, so a command that failed can be repeated.
type shortcut struct {
	flag, help   string
	onSetCommand bool // set has the flag too

	// run receives the resource's id and fields, calls write, and reports what else it changes to notes.
	run func(ctx context.Context, c *client.Client, doc cli.Doc, notes io.Writer, write resourceWrite) (*client.Meta, error)
}

var shortcuts = map[*catalog.Resource]shortcut{
	catalog.Team:    {flag: "create-agents", help: "also create the members that do not exist, as available agents", run: writeTeamWithAgents},
	catalog.Webhook: {flag: "allow-host", help: "also allow the URL's public host for the whole cluster", onSetCommand: true, run: writeWebhookAllowingHost},
}

type resourceWriteFunc = func(context.Context, *client.Client, *[]byte) (*client.Meta, error)

// wrap returns write, combined with the shortcut.
func (s shortcut) wrap(write resourceWriteFunc, doc cli.Doc, notes io.Writer) resourceWriteFunc {
	return func(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
		return s.run(ctx, c, doc, notes, func(c *client.Client) (*client.Meta, error) { return write(ctx, c, raw) })
	}
}

// A resourceWrite creates or updates the command's own resource.
type resourceWrite = func(*client.Client) (*client.Meta, error)

// withCreateAgentsHint returns write, with a hint for members that do not exist.
func withCreateAgentsHint(write resourceWriteFunc) resourceWriteFunc {
	return func(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
		meta, err := write(ctx, c, raw)
		if problem, ok := errors.AsType[*client.Problem](err); ok && slices.ContainsFunc(problem.Errors, func(e client.FieldError) bool {
			return e.Code == "unknown_agent" && strings.HasPrefix(e.Pointer, "/members/")
		}) {
			err = &cli.HintedError{Err: err, Hint: "To create the missing agents, add --create-agents. To see the existing ids, run: rondo agent list"}
		}
		return meta, err
	}
}

// writeTeamWithAgents creates a team and its missing members. A dry run comes first, so that a command that
// is rejected leaves no agents behind.
func writeTeamWithAgents(ctx context.Context, c *client.Client, team cli.Doc, notes io.Writer, write resourceWrite) (*client.Meta, error) {
	both := func(c *client.Client, notes io.Writer) (*client.Meta, error) {
		if err := createAgents(ctx, c, team, notes); err != nil {
			return &client.Meta{}, fmt.Errorf("--create-agents: %w", err)
		}
		return write(c)
	}
	dry, end, err := client.DryRun(ctx, c)
	if errors.Is(err, client.ErrNoDryRun) {
		return &client.Meta{}, fmt.Errorf("--create-agents: %w; create the agents first with rondo agent create", err)
	} else if err != nil {
		return &client.Meta{}, fmt.Errorf("--create-agents: %w", err)
	}
	_, err = both(dry, io.Discard)
	if end(); err != nil {
		return &client.Meta{}, err
	}
	return both(c, notes)
}

func createAgents(ctx context.Context, c *client.Client, team cli.Doc, notes io.Writer) error {
	members, _ := team["members"].([]any)
	for _, member := range members {
		named, _ := cli.Get(member, "/agent")
		id, isAgent := named.(string)
		if !isAgent {
			continue
		}
		path := catalog.Agent.Path() + "/" + url.PathEscape(id)
		_, err := c.Do(ctx, http.MethodPut, path, cli.Doc{"name": id}, nil, client.IfMatch(0))
		if client.CodeOf(err) == "revision_mismatch" { // the agent exists
			continue
		}
		if err == nil {
			_, err = c.Do(ctx, http.MethodPut, path+"/presence", cli.Doc{"status": "available"}, nil)
		}
		if err != nil {
			return fmt.Errorf("member %q: %w", id, err)
		}
		fmt.Fprintf(notes, "agent %s created: available\n", id)
	}
	return nil
}

// writeWebhookAllowingHost allows a webhook's host, and writes the webhook.
func writeWebhookAllowingHost(ctx context.Context, c *client.Client, webhook cli.Doc, notes io.Writer, write resourceWrite) (*client.Meta, error) {
	if err := allowHost(ctx, c, webhook, notes); err != nil {
		return &client.Meta{}, fmt.Errorf("--allow-host: %w", err)
	}
	return write(c)
}

func allowHost(ctx context.Context, c *client.Client, webhook cli.Doc, notes io.Writer) error {
	text, _ := webhook["url"].(string)
	target, err := url.Parse(text)
	if err != nil || target.Host == "" {
		return cli.UsageErrorf("specify the endpoint with --url, such as https://crm.example.com/rondo")
	}
	hosts, err := cli.UpdatePublicHosts(ctx, c, []string{target.Host}, nil)
	if err != nil {
		return err
	}
	if origin := target.Scheme + "://" + target.Host; slices.Contains(hosts.HiddenByProxy, origin) {
		fmt.Fprintln(notes, cli.HiddenByProxyWarning(origin))
		return nil
	}
	fmt.Fprintf(notes, "host %s is allowed\n", target.Host)
	return nil
}
