package manifest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
)

// Rule states in manifests.
const (
	statePublished = "published"
	statePaused    = "paused"
)

// describesPublishedVersion reports whether a rule in a file stands for the published version rather than the draft.
// A file that only pauses a rule publishes nothing.
func describesPublishedVersion(rule cli.Doc) bool {
	return rule["state"] == statePublished || rule["state"] == statePaused && rule["steps"] != nil
}

// withPublishedVersion replaces the draft in a rule's view with the published version, if wanted describes that one.
// Publishing a paused rule publishes its draft, so the draft then stays.
func withPublishedVersion(wanted, view cli.Doc) cli.Doc {
	live, _ := view["live"].(cli.Doc)
	if !describesPublishedVersion(wanted) || wanted["state"] == statePublished && view["state"] == statePaused {
		return view
	}
	return catalog.Merge(view, live)
}

// isRuleDefinition reports whether a field of a rule takes effect only once it is published.
func isRuleDefinition(pointer string) bool {
	return !slices.Contains([]string{"/name", "/place", "/state", catalog.ForcePublish}, pointer)
}

// republishes reports whether a step's fields replace a rule's draft and published version. Renaming or moving a rule does not,
// because no export has the draft.
func (s Step) republishes() bool {
	return slices.ContainsFunc(s.Fields, func(change FieldChange) bool { return isRuleDefinition(change.Pointer) })
}

// planRuleState plans the requests that publish or pause a rule, once its other fields are planned. view is nil for a new rule.
func (s *Step) planRuleState(view cli.Doc) {
	have, _ := view["state"].(string)
	want, _ := s.resource.Doc["state"].(string)
	isOutdated := s.republishes() || view["live"] == nil || want == statePublished && have != want
	publishes := describesPublishedVersion(s.resource.Doc) && isOutdated
	if force, _ := cli.Get(s.resource.Doc, catalog.ForcePublish); publishes && force == true {
		s.addFollowUp(http.MethodPost, "/publish?force=true", nil)
	} else if publishes {
		s.addFollowUp(http.MethodPost, "/publish", nil)
	}
	if want == statePaused && (publishes || have == statePublished) {
		s.addFollowUp(http.MethodPost, "/pause", nil)
	}
	if len(s.followUps) > 0 && have != want {
		s.Fields = append(s.Fields, FieldChange{"/state", have, want})
	}
}

// publishAndPauseChanges returns both of a rule's follow-ups as one change set, so that the rule cannot run between them.
func (s Step) publishAndPauseChanges(revision uint64) cli.Doc {
	publish := cli.Doc{"method": http.MethodPost, "path": s.followUps[0].Path, "if_match": fmt.Sprint(revision)}
	return cli.Doc{"changes": []any{publish, s.followUps[1]}}
}

// asPublishError makes a rejection of that change set point into the rule, which is all that the user has written.
func asPublishError(err error) error {
	if problem, rejected := errors.AsType[*client.Problem](err); rejected {
		problem.Detail = strings.TrimPrefix(problem.Detail, "change 1: ")
		for i, field := range problem.Errors {
			problem.Errors[i].Pointer = strings.TrimPrefix(field.Pointer, "/changes/0/body")
		}
	}
	return err
}

// completeRule returns a rule's view for an export. Errors can arise after publishing, as when a team loses its last member,
// and must not keep a copy from being published.
func completeRule(ctx context.Context, c *client.Client, rule Resource) (cli.Doc, error) {
	live, isPublished := rule.Doc["live"].(cli.Doc)
	if !isPublished {
		return rule.Doc, nil
	}
	var lint struct{ Findings []cli.Doc }
	view := catalog.Merge(rule.Doc, live)
	if _, err := c.Do(ctx, http.MethodGet, rule.path()+"/lint?of=live", nil, &lint); err != nil {
		return view, err
	}
	hasErrors := slices.ContainsFunc(lint.Findings, func(finding cli.Doc) bool { return finding["severity"] == "error" })
	lacksText, err := lacksPreviews(ctx, c, live)
	if hasErrors || lacksText {
		cli.Set(view, catalog.ForcePublish, true)
	}
	return view, err
}

// lacksPreviews reports whether a published rule needs previews, which none of its inboxes keeps. Its own lint cannot tell whether
// a copy would be rejected: previews_off is an error only for a new rule, and not if the inbox's conversations are all forms.
func lacksPreviews(ctx context.Context, c *client.Client, live cli.Doc) (bool, error) {
	var body store.RuleBody
	if err := json.Unmarshal(store.Must(json.Marshal(live)), &body); err != nil || !rulelint.NeedsPreviews(body) {
		return false, err
	}
	inboxes, err := listOrGetSingleton(ctx, c, catalog.Inbox)
	if err != nil {
		return false, err
	}
	return !slices.ContainsFunc(inboxes, func(inbox cli.Doc) bool {
		isCovered := body.On.Inbox == "" || inbox["id"] == string(body.On.Inbox)
		return isCovered && inbox["previews"] == true
	}), nil
}
