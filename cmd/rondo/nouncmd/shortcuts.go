package nouncmd

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/rondohq/rondo/cmd/rondo/cli"
	"github.com/rondohq/rondo/cmd/rondo/noun"
	"github.com/rondohq/rondo/httpapi/client"
)

// A shortcut is a flag of create that also sets up what the resource needs in order to work. Its
// step changes nothing that exists, so a command that failed can be repeated.
type shortcut struct {
	flag, help string
	alsoSet    bool // set has the flag too
	after      bool // the step needs the resource, so it follows the write

	// step receives the resource's id and fields, and reports what it changes to notes.
	step func(ctx context.Context, c *client.Client, doc cli.Doc, notes io.Writer) error
}

var shortcuts = map[*noun.Noun]shortcut{
	noun.Team:    {flag: "create-agents", help: "also create the members that do not exist, as available agents", step: createAgents},
	noun.Inbox:   {flag: "assign-forms", help: "also publish a rule that assigns the inbox's form submissions to --team", after: true, step: assignForms},
	noun.Webhook: {flag: "allow-host", help: "also allow the URL's public host for the whole cluster", alsoSet: true, step: allowHost},
}

type writeFunc = func(context.Context, *client.Client, *[]byte) (*client.Meta, error)

// around returns write, combined with the shortcut's step.
func (s shortcut) around(write writeFunc, doc cli.Doc, notes io.Writer) writeFunc {
	return func(ctx context.Context, c *client.Client, raw *[]byte) (meta *client.Meta, err error) {
		if s.after {
			if team, _ := cli.Get(doc, "/assignment/team"); team == nil {
				return &client.Meta{}, cli.Usage("--%s needs --team", s.flag)
			}
			if meta, err = write(ctx, c, raw); err != nil {
				return meta, err
			}
		}
		if err := s.step(ctx, c, doc, notes); err != nil {
			return &client.Meta{}, fmt.Errorf("--%s: %w", s.flag, err)
		}
		if s.after {
			return meta, nil
		}
		return write(ctx, c, raw)
	}
}

func createAgents(ctx context.Context, c *client.Client, team cli.Doc, notes io.Writer) error {
	members, _ := team["members"].([]any)
	for _, member := range members {
		named, _ := cli.Get(member, "/agent")
		id, isAgent := named.(string)
		if !isAgent {
			continue
		}
		path := noun.Agent.Path() + "/" + url.PathEscape(id)
		_, err := c.Do(ctx, http.MethodPut, path, cli.Doc{"name": id}, nil, client.IfMatch(0))
		if client.CodeOf(err) == "revision_mismatch" { // the agent exists
			continue
		}
		if err == nil {
			_, err = c.Do(ctx, http.MethodPut, path+"/presence", cli.Doc{"status": "available"}, nil)
		}
		if err != nil {
			return err
		}
		fmt.Fprintf(notes, "agent %s created: available\n", id)
	}
	return nil
}

func assignForms(ctx context.Context, c *client.Client, inbox cli.Doc, notes io.Writer) error {
	id := cli.Text(inbox["id"])
	team, _ := cli.Get(inbox, "/assignment/team")
	path := noun.Rule.Path() + "/" + url.PathEscape(id+"-forms")
	rule := cli.Doc{
		"name": "Forms in " + id, "on": cli.Doc{"on": "form_submitted", "inbox": id},
		"steps": []any{cli.Doc{"assign": cli.Doc{"team": team, "keep_open": true}}},
	}
	_, err := c.Do(ctx, http.MethodPut, path, rule, nil, client.IfMatch(0))
	if err == nil {
		_, err = c.Do(ctx, http.MethodPost, path+"/publish", nil, nil)
	}
	if err != nil {
		return fmt.Errorf("the inbox was created, but its rule was not published (see /manual/leads-and-accounts#route-leads-from-a-form): %w", err)
	}
	fmt.Fprintf(notes, "rule %s-forms published: forms go to team %s\n", id, cli.Text(team))
	return nil
}

func allowHost(ctx context.Context, c *client.Client, webhook cli.Doc, notes io.Writer) error {
	text, _ := webhook["url"].(string)
	target, err := url.Parse(text)
	if err != nil || target.Host == "" {
		return cli.Usage("specify the endpoint with --url, such as https://crm.example.com/rondo")
	}
	if _, err := cli.ChangeHosts(ctx, c, []string{target.Host}, nil); err != nil {
		return err
	}
	fmt.Fprintf(notes, "host %s is allowed\n", target.Host)
	return nil
}
