package resource

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// removeEarlierDecision removes a decision, and its warning, from the response to a later write. They would
// read as the write's result. A decision that the write has caused, such as through a rule on a tag, stays.
func removeEarlierDecision(ctx context.Context, c *client.Client, write *client.Meta, raw []byte) ([]byte, error) {
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return nil, err
	}
	indexText, _, _ := strings.Cut(fieldFormatter(doc)("decision/id"), ".")
	if index, err := strconv.ParseUint(indexText, 10, 64); err == nil && index >= fetchWriteIndex(ctx, c, write) {
		return raw, nil
	}
	delete(doc, "decision")
	doc["warnings"] = slices.DeleteFunc(listAt(doc, "/warnings"), func(warning any) bool {
		code, _ := cli.Get(warning, "/code")
		return code == "assignee_absent" || code == "decision_forgotten"
	})
	return json.Marshal(doc)
}

// fetchWriteIndex returns the Raft index of a write. The response has only that of its state, which is higher on a busy cluster.
func fetchWriteIndex(ctx context.Context, c *client.Client, write *client.Meta) uint64 {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	var operation struct{ Index uint64 }
	if _, err := c.Do(ctx, http.MethodGet, "/v1/operations/"+url.PathEscape(write.Key), nil, &operation); err != nil {
		return write.Index // the write has succeeded, so the command must too
	}
	return operation.Index
}

// showManualAssignment is showAction with a note if the agent already had the conversation, which makes no decision.
func showManualAssignment(p *cli.Printer, raw []byte) error {
	if doc, err := cli.DecodeDoc(raw); err == nil && doc["conversation"] != nil && doc["decision"] == nil {
		p.PrintNote("the agent already had this conversation, so nothing changed; an automatic assignment does not become a manual one")
	}
	return showAction(p, raw)
}

// showConversationUpdate is showAction with a second line that says what has changed.
func showConversationUpdate(describe func(field func(path string) string) string) func(*cli.Printer, []byte) error {
	return func(p *cli.Printer, raw []byte) error {
		return showDocOrName(p, raw, func(doc cli.Doc) error {
			if err := p.Text(describeConversation(p, doc)); err != nil {
				return err
			}
			return p.Line("    %s", describe(fieldFormatter(doc)))
		})
	}
}

var (
	showReadConversation = showConversationUpdate(func(func(string) string) string { return "marked as read" })
	showAddedNote        = showConversationUpdate(func(func(string) string) string { return "note added" })

	showConversationTags = showConversationUpdate(func(field func(string) string) string {
		return prefixedOrPlaceholder(field("conversation/tags"), "no tags", "tags ")
	})
	showConversationPriority = showConversationUpdate(func(field func(string) string) string {
		return "priority " + field("conversation/priority")
	})
	showContactFollowers = showConversationUpdate(func(field func(string) string) string {
		return prefixedOrPlaceholder(field("conversation/followers"), "no followers", "followed by ")
	})
)
