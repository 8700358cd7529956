package manifest

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// provisionalCodes are the warnings that a later step can resolve, such as by publishing a rule.
var provisionalCodes = []string{"setting_without_effect", "forms_unassigned", "form_rule_disagrees", "replies_not_seen"}

// updateIneffectiveSettings replaces the steps' warnings about settings without effect with those of the final state,
// for changed and unchanged resources. If the node cannot list them, the steps' warnings stay.
func (w *warnings) updateIneffectiveSettings(ctx context.Context, c *client.Client, resources []Resource) {
	isInFiles := map[string]bool{}
	for _, resource := range resources {
		if resource.Kind == catalog.Team || resource.Kind == catalog.Inbox {
			isInFiles[resource.label()] = true
		}
	}
	if len(isInFiles) == 0 {
		return
	}
	var list struct {
		Items []struct{ Kind, ID, Code, Detail string }
	}
	if _, err := c.Do(ctx, http.MethodGet, "/v1/ineffective-settings", nil, &list); err != nil {
		return
	}
	hasRules := slices.ContainsFunc(resources, func(resource Resource) bool { return resource.Kind == catalog.Rule })
	*w = slices.DeleteFunc(*w, func(one resourceWarning) bool {
		isProvisional := slices.Contains(provisionalCodes, one.code) || hasRules && one.code == "overridden_by_rule"
		return isInFiles[one.resources[0]] && isProvisional
	})
	for _, item := range list.Items {
		if label := item.Kind + " " + item.ID; isInFiles[label] {
			fromRule := fmt.Sprintf("%s %q: %s", item.Kind, item.ID, item.Detail) // publishing reports the same finding
			*w = slices.DeleteFunc(*w, func(one resourceWarning) bool { return one.detail == fromRule })
			w.addForResource(label, item.Code, item.Detail)
		}
	}
}

// joinFirst lists up to five names, and counts the others.
func joinFirst(names []string) string {
	const maxNamed = 5
	text := strings.Join(names[:min(len(names), maxNamed)], ", ")
	if more := len(names) - maxNamed; more > 0 {
		text += " and " + cli.FormatCount(more, "other")
	}
	return text
}
