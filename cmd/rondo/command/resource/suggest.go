package resource

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
)

// lastEntryPattern matches the API's advice for removing the last entry of an inbox's list.
var lastEntryPattern = regexp.MustCompile(`(?<reason>the (?<list>\w+) list of inbox "(?<inbox>[^"]+)".*, )\w+ the inbox with an empty list`)

// rewriteErrorWithFlags rewrites the field pointers in a validation error as the corresponding flags, or as
// the argument names in use.
func rewriteErrorWithFlags(err error, fields []catalog.Field, use string) error {
	var problem *client.Problem
	if !errors.As(err, &problem) {
		return err
	}
	problem.Detail = lastEntryPattern.ReplaceAllString(problem.Detail, "${reason}run: rondo inbox set ${inbox} --${list}=")
	for i, e := range problem.Errors {
		for _, f := range fields {
			pointer, name := f.Pointer, "--"+f.Flag
			if f.SeparateRequest { // the flag names the source of the field's value
				pointer = strings.TrimSuffix(pointer, "_from")
			}
			if f.Flag == "" && strings.HasPrefix(pointer, "{") {
				pointer, name = pointer[3:], strings.Fields(use)[1+int(f.Pointer[1]-'0')]
			}
			if name != "--" && pointer != confirmedMarker && (e.Pointer == pointer || strings.HasPrefix(e.Pointer, pointer+"/")) {
				problem.Rename(i, name)
				if f.Kind == catalog.Number {
					emptyFlag := strings.NewReplacer("or null for", "or empty ("+name+"=) for")
					problem.Detail = emptyFlag.Replace(problem.Detail)
					problem.Errors[i].Detail = emptyFlag.Replace(e.Detail)
				}
				break
			}
		}
	}
	return err
}

// enableIDSuggestions makes cmd and its subcommands accept an address in place of an id, and suggest a similar id
// when a resource is not found.
func enableIDSuggestions(cmd *cobra.Command, o *cli.Options) {
	addNotFoundHints(cmd, o)
	o.AcceptAddresses(cmd)
}

func addNotFoundHints(cmd *cobra.Command, o *cli.Options) {
	if run := cmd.RunE; run != nil {
		cmd.RunE = func(c *cobra.Command, args []string) error {
			err := run(c, args)
			if fullID, found := expandIDPrefix(c, o, args, err); found {
				err = run(c, fullID)
			}
			return suggestSimilarID(c, o, err)
		}
	}
	for _, sub := range cmd.Commands() {
		addNotFoundHints(sub, o)
	}
}

// findMissingResource returns the resource that an error reports as missing, or empty strings.
func findMissingResource(problem *client.Problem) (kind, id string) {
	var body struct {
		Resource struct{ Kind, ID string }
		Errors   []struct{ Code, Value string }
	}
	_ = json.Unmarshal(problem.Body, &body) // a value that is no text names no resource
	for _, finding := range body.Errors {
		if kind, isUnknown := strings.CutPrefix(finding.Code, "unknown_"); isUnknown && problem.Code == "lint" {
			return kind, finding.Value
		}
	}
	return body.Resource.Kind, body.Resource.ID
}

// readOnlyAnnotation annotates read-only conversation commands, which accept an id prefix.
var readOnlyAnnotation = map[string]string{"looks": "at a conversation"}

// expandIDPrefix handles a not-found error from a read-only command. If args[0] is a prefix of exactly
// one conversation id, it returns args with the full id.
func expandIDPrefix(cmd *cobra.Command, o *cli.Options, args []string, err error) ([]string, bool) {
	var problem *client.Problem
	if cmd.Annotations["looks"] == "" || len(args) == 0 || !errors.As(err, &problem) || problem.Status != http.StatusNotFound {
		return nil, false
	}
	var found struct{ Items []struct{ ID string } }
	failed := o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodGet, "/v1/conversations?"+url.Values{"q": {args[0]}, "limit": {"2"}}.Encode(), nil, &found)
		return err
	})
	if failed != nil || len(found.Items) != 1 {
		return nil, false
	}
	fullID := slices.Clone(args)
	fullID[0] = found.Items[0].ID
	return fullID, true
}

// suggestOtherCommand returns a hint for a command that has not found a resource, if another command fits better.
func suggestOtherCommand(cmd *cobra.Command, kind, missing string) string {
	switch {
	case kind == "team" && strings.HasSuffix(cmd.Use, " CONTACT TEAM"):
		return "This command takes a team. To give the contact to an agent, run: rondo contact owner set CONTACT " +
			shellword.Quote(missing) + "\n"
	case kind == "team" && cmd.Use == "transfer CONVERSATION TEAM":
		return "This command takes a team. For an agent, run: rondo conversation assign CONVERSATION " + shellword.Quote(missing) + "\n"
	case kind == "agent" && cmd.Use == "assign CONVERSATION AGENT":
		return "This command takes an agent. For a team, run: rondo conversation transfer CONVERSATION " + shellword.Quote(missing) + "\n"
	case cmd.Use == "set ID" && kind == "contact" && store.IsEmailOrPhone(missing, nil):
		return "To create the contact, run: rondo contact create ID --addresses " + shellword.Quote(missing) + "\n"
	case cmd.Use == "set ID" && kind == cmd.Parent().Name():
		return "To create the " + kind + ", run: rondo " + kind + " create " + shellword.Quote(missing) + "\n"
	case kind == "contact" && cmd.Name() == "block":
		return suggestBlockingAddress(missing)
	}
	return ""
}

func suggestSimilarID(cmd *cobra.Command, o *cli.Options, err error) error {
	var problem *client.Problem
	var hinted *cli.HintedError
	var late *cli.WaitTimeoutError
	if !errors.As(err, &problem) || errors.As(err, &hinted) || errors.As(err, &late) {
		return err
	}
	name, missing := findMissingResource(problem)
	n, known := catalog.FindResource(name)
	if !known {
		return err
	}
	hint := suggestOtherCommand(cmd, name, missing) + "To see the existing ids, run: rondo " + n.Name + " list"
	for _, id := range idsWithPrefix(cmd.Context(), o, n.Plural, "") {
		id, _, _ = strings.Cut(id, "\t") // the name follows the tab
		if strings.EqualFold(id, missing) || cli.IsLikelyTypo(strings.ToLower(missing), strings.ToLower(id)) {
			return &cli.HintedError{Err: err, Hint: "Did you mean " + id + "? " + hint}
		}
	}
	return &cli.HintedError{Err: err, Hint: hint}
}
