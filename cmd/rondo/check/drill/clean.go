package drill

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

var idPattern = regexp.MustCompile(`^drill-[a-z2-7]{8}$`)

func cleanCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:   "clean ID",
		Short: "Remove what a killed drill has left in the cluster",
		Long:  "Remove what a killed drill has left in the cluster. ID is the id of its team; see rondo team list.",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !idPattern.MatchString(args[0]) {
				return cli.UsageErrorf("ID is %q: use the id of a drill, such as drill-k3x7q2ma; see rondo team list", args[0])
			}
			d := newDrill(o, args[0], cmd.ErrOrStderr())
			if err := d.connect(); err != nil {
				return err
			}
			// The probe agent is created first and deleted last. It tells a drill from a team with a similar id.
			err := d.get(cmd.Context(), "/v1/agents/"+d.probeAgent(), nil)
			if isMissing(err) {
				return cli.UsageErrorf("this cluster has no drill %s; see rondo team list", d.id)
			}
			if err != nil {
				return err
			}
			remains, err := d.clean(cmd.Context())
			if err == nil {
				fmt.Fprintln(cmd.OutOrStdout(), remains)
			}
			return err
		},
	}
}

// clean removes whichever of the drill's resources exist, and says what remains.
func (d *drill) clean(ctx context.Context) (remains string, err error) {
	conversations, err := d.removeResources(ctx)
	if isDenied(err) {
		return "", fmt.Errorf("%s could not clean up (%s). If rondo team list shows it, run with a valid token: rondo drill clean %s",
			d.id, describeFailure(err), d.id)
	}
	if err != nil {
		return "", fmt.Errorf("%s is still in the cluster (%s). To remove it, run: rondo drill clean %s", d.id, describeFailure(err), d.id)
	}
	return fmt.Sprintf("The drill's team, inbox and agents are removed. Its contacts are erased, and stay listed as blank rows.\n"+
		"Its %s, events and audit log entries remain until retention deletes them,\n"+
		"and its idempotency keys for 24 hours.", cli.FormatCount(conversations, "closed conversation")), nil
}

func (d *drill) removeResources(ctx context.Context) (conversations int, err error) {
	if err := d.deleteIfPresent(ctx, d.webhookPath()); err != nil {
		return 0, err
	}
	if conversations, err = d.closeConversations(ctx); err != nil {
		return 0, err
	}
	if err := d.eraseContacts(ctx); err != nil {
		return 0, err
	}
	paths := []string{"/v1/inboxes/" + d.id, "/v1/teams/" + d.id}
	for _, id := range append(slices.Clone(d.config.Teams[0].Members), d.probeAgent()) {
		paths = append(paths, "/v1/agents/"+id)
	}
	for _, path := range append(paths, "/v1/tokens/"+d.id) {
		if err := d.deleteIfPresent(ctx, path); err != nil {
			return 0, err
		}
	}
	return conversations, nil
}

// deleteIfPresent looks first, so that the audit log gets no failed request.
func (d *drill) deleteIfPresent(ctx context.Context, path string) error {
	err := d.get(ctx, path, nil)
	if err == nil {
		err = d.send(ctx, http.MethodDelete, path, nil, nil)
	}
	if isMissing(err) {
		return nil
	}
	return err
}

func (d *drill) closeConversations(ctx context.Context) (total int, err error) {
	conversations, err := listAll[history.Conversation](ctx, d.get, "/v1/conversations?limit=200&inbox="+d.id)
	if err != nil && client.CodeOf(err) != "unknown_reference" {
		return 0, err
	}
	for _, c := range conversations {
		if c.Status == "closed" {
			continue
		}
		err := d.send(ctx, http.MethodPost, "/v1/conversations/"+url.PathEscape(c.ID)+"/close", object{}, nil)
		if err != nil && !client.IsConflict(err) {
			return 0, err
		}
	}
	return len(conversations), nil
}

type listedContact struct {
	ID        string
	Addresses []string
	ErasedAt  string `json:"erased_at"`
}

// belongsToDrill is false for a contact with a further address, because somebody has merged it with a real one.
// It is also false for a real contact that a search finds by its name.
func (c listedContact) belongsToDrill(prefix string) bool {
	if len(c.Addresses) == 0 {
		return strings.HasPrefix(c.ID, prefix)
	}
	return len(c.Addresses) == 1 && strings.HasPrefix(c.Addresses[0], prefix)
}

// eraseContacts searches by the drill's prefix, because rondo drill clean does not know which workloads ran.
func (d *drill) eraseContacts(ctx context.Context) error {
	contacts, err := listAll[listedContact](ctx, d.get, "/v1/contacts?limit=200&q="+d.config.Prefix)
	if err != nil {
		return err
	}
	for _, c := range contacts {
		if c.ErasedAt != "" || !c.belongsToDrill(d.config.Prefix) {
			continue
		}
		if err := d.send(ctx, http.MethodPost, "/v1/contacts/"+url.PathEscape(c.ID)+"/erase", nil, nil); err != nil {
			return err
		}
	}
	return nil
}
