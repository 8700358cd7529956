package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
)

// An onboardingImporter imports agents who are to start work: it creates their teams, and can invite them.
type onboardingImporter struct {
	*agentImporter
	team     string // for rows that name none
	invites  bool
	imported []string // agent ids
}

func (t *onboardingImporter) importRow(ctx context.Context, to importTarget, r row) (rowResult, error) {
	if r.cells["teams"] == "" && t.team != "" {
		r.cells["teams"] = t.team
	}
	result, err := t.agentImporter.importRow(ctx, to, r)
	if err != nil || result.Outcome == skipped {
		return result, err
	}
	for _, id := range slices.Sorted(maps.Keys(result.newTeams)) {
		result = result.withNote(newNotice("creates_team", id, "creates team %s", id))
		t.index.teams[nameKey(result.newTeams[id])] = []string{id}
		t.index.teams[nameKey(id)] = []string{id}
	}
	if !slices.Contains(t.imported, result.ID) {
		t.imported = append(t.imported, result.ID)
	}
	return result, nil
}

// planNewTeam returns the id of the team for an unknown name. The team is created together with the agent, so a
// rejected row leaves none behind.
func (t *agentImporter) planNewTeam(result *rowResult, name string, r row) string {
	id := idFromName(name)
	if slices.Contains(t.index.teams[nameKey(id)], id) || result.newTeams[id] != "" {
		return id
	}
	if result.newTeams == nil {
		result.newTeams = map[string]string{}
	}
	result.newTeams[id] = name
	path := catalog.Team.Path() + "/" + url.PathEscape(id)
	body := cli.Doc{"name": name}
	if _, hasShares := r.cells["share"]; hasShares {
		body["rotation"] = cli.Doc{"strategy": "weighted"}
	}
	t.index.teamsByID[id] = body
	result.writes = append(result.writes, httpapi.ImportWrite{Method: http.MethodPut, Path: path, Body: body})
	return id
}

// invite invites the imported agents who cannot sign in yet, and prints each link that was not emailed.
func (t *onboardingImporter) invite(ctx context.Context, o *cli.Options, out *cli.Printer) error {
	invited, emailed, failed := 0, 0, 0
	for _, id := range t.imported {
		var invitation cli.Invitation
		err := o.WithClient(ctx, func(ctx context.Context, c *client.Client) (err error) {
			invitation, err = cli.SendInvitation(ctx, c, id, url.Values{"unless": {"can_sign_in"}})
			invitation.URL = cmp.Or(invitation.URL, c.Servers()[0]+invitation.Path)
			return err
		})
		if client.CodeOf(err) == "needs_no_invitation" {
			continue
		}
		if err != nil {
			return fmt.Errorf("invite %s: %w", id, err)
		}
		invited++
		if invitation.EmailedTo != "" {
			emailed++
			continue
		}
		if invitation.EmailError != "" {
			failed++
			out.Warning(invitation.EmailError, "not_emailed")
		}
		fmt.Fprintf(out.Err, "send this link to %s: %s\n", id, cli.SanitizeForTerminal(invitation.URL))
	}
	fmt.Fprintf(out.Err, "import: %d invited, %d of them by email; %d needed no invitation\n", invited, emailed, len(t.imported)-invited)
	if failed > 0 {
		return fmt.Errorf("%s could not be emailed: send the links yourself, or correct the cause and run the command again",
			cli.FormatCount(failed, "invitation"))
	}
	return nil
}
