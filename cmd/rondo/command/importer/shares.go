package importer

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/rotation"
)

// parseShare returns the weight in a cell, or "" if the cell is empty.
func parseShare(cell string) (string, error) {
	if cell == "" {
		return "", nil
	}
	weight, err := strconv.Atoi(normaliseInteger(cell))
	if err != nil || weight < 1 || weight > rotation.MaxWeight {
		return "", newInputError("invalid_share", cell,
			"share is %q: use the turns per round, from 1 to %d, such as 2 for a full share and 1 for half of one", cell, rotation.MaxWeight)
	}
	return strconv.Itoa(weight), nil
}

// findWeight returns the weight with which a team listed an agent before the import, or "".
func (r *nameIndex) findWeight(team, agent string) string {
	members, _ := r.teamsByID[team]["members"].([]any)
	for _, entry := range members {
		if member, _ := entry.(cli.Doc); member["agent"] == agent {
			return cli.FormatValue(member["weight"])
		}
	}
	return ""
}

// planMember adds the agent to a team, or changes their weight. Without a weight, the server gives them the team's usual one.
// A team that was empty has none, and the server would copy the weight of the rows above.
func (t *agentImporter) planMember(result *rowResult, team, weight string) {
	path := "/v1/teams/" + url.PathEscape(team) + "/members/" + url.PathEscape(result.ID)
	body := cli.Doc{}
	result.writes = append(result.writes, httpapi.ImportWrite{Method: http.MethodPut, Path: path, Body: body})
	if weight == "" {
		if members, _ := t.index.teamsByID[team]["members"].([]any); len(members) == 0 {
			body["weight"] = json.Number("1")
		}
		return
	}
	body["weight"] = json.Number(weight)
	result.addChange("share", httpapi.ImportChange{Field: "share", Before: t.index.findWeight(team, result.ID), After: weight})
	if stored, exists := t.index.teamsByID[team]; exists && textAt(stored, "/rotation/strategy") != "weighted" {
		result.Warnings = append(result.Warnings, newNotice("share_not_weighted", team,
			"team %s does not use shares yet: run rondo team set %[1]s --strategy weighted", team))
	}
}
