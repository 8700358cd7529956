// Package revoked has the rule that `rondo apply` and `rondo import` share: they undo no removal of access that someone else made.
// The cluster says which removals those are. This package fetches them, applies them to an agent's fields, and reads the
// flag --restore-access. Access lists and groups are left to package manifest, because only `rondo apply` writes them.
package revoked

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// Code is the code of the warning about a removal that is kept. A dry run that has one exits with cli.ExitChanges.
const Code = "access_kept"

// All is the exception for every removal, and the only one for a removal that concerns no single agent or group.
const All = "*"

// Exceptions are the agents whose access may be restored, and the groups, as group:ID.
type Exceptions []string

// AddFlag adds --restore-access to cmd.
func (e *Exceptions) AddFlag(cmd *cobra.Command) {
	cmd.Flags().Var(e, "restore-access",
		"undo removals of access that someone else made; to limit that to some agents, write --restore-access=ana,ben")
	cmd.Flags().Lookup("restore-access").NoOptDefVal = "true"
}

// Set reads the flag, which is a switch that also takes a list of names.
func (e *Exceptions) Set(value string) error {
	switch value {
	case "true":
		*e = Exceptions{All}
	case "false":
		*e = nil
	default:
		*e = append(*e, strings.Split(value, ",")...)
	}
	return nil
}

func (e *Exceptions) String() string { return strings.Join(*e, ",") }

// Type makes the help show the flag as a switch.
func (e *Exceptions) Type() string { return "bool" }

// Include reports whether the access of an agent or a group may be restored.
func (e Exceptions) Include(name string) bool {
	return slices.Contains(e, All) || slices.Contains(e, name)
}

// Removals has the actor of each removal, by the access that it took away; see GET /v1/agents/{id}/removals.
type Removals map[string]string

// Account is the access that deleting an agent takes away.
const Account = "account"

// UnknownActor stands for an actor whom the cluster does not know.
const UnknownActor = "an unknown actor"

// Fetch returns the removals that others have made in the resource at path. A resource that never existed has none.
func Fetch(ctx context.Context, c *client.Client, path string) (Removals, error) {
	var list struct {
		Items []struct{ Access, Actor string }
	}
	if _, err := c.Do(ctx, http.MethodGet, path+"/removals", nil, &list); err != nil && client.CodeOf(err) != "not_found" {
		return nil, fmt.Errorf("check for removed access, which needs a node of 0.22.0 or later: %w", err)
	}
	removals := Removals{}
	for _, item := range list.Items {
		removals[item.Access] = cmp.Or(item.Actor, UnknownActor)
	}
	return removals, nil
}

// Describe returns the warning about a removal. change is a clause such as "deleted the agent", and name is the exception.
func Describe(actor, change, name string) string {
	flag := "--restore-access"
	if name != All {
		flag += "=" + name
	}
	return fmt.Sprintf("%s has %s, and that is kept; update the file, or pass %s", actor, change, flag)
}

// KeepInAgent lowers the role and sets the suspension in an agent's fields as the removals require, and returns the warnings.
// stored is nil for a deleted agent, whom restoring would also reinstate.
func (r Removals) KeepInAgent(id string, fields, stored cli.Doc) (warnings []string) {
	suspended, isStated := fields["suspended"]
	wouldReinstate := suspended != true && (isStated || stored == nil)
	if actor := r["sign_in"]; actor != "" && wouldReinstate {
		fields["suspended"] = true
		warnings = append(warnings, Describe(actor, "suspended the agent", id))
	}
	switch role := fields["role"]; {
	case r["supervisor"] != "" && (role == "supervisor" || role == "admin"):
		fields["role"] = "agent"
		warnings = append(warnings, Describe(r["supervisor"], "demoted the agent", id))
	case r["admin"] != "" && role == "admin":
		fields["role"] = "supervisor"
		warnings = append(warnings, Describe(r["admin"], "demoted the agent", id))
	}
	return warnings
}
