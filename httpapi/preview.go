package httpapi

import (
	"fmt"
	"net/http"
	"reflect"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
)

// A preview applies the real open command to a copy of the state, so it cannot differ from what
// would happen. Nothing is written to the log, and the copy is discarded.

// maxPreviews limits a node's concurrent copies of the state.
const maxPreviews = 4

// placeholderID is the placeholder id of resources that exist only in a preview.
const placeholderID = "preview"

// A previewBody is the conversation to preview. It has the same fields as a request to open one.
type previewBody fsm.OpenConversation

var previewShape = shapeOf[previewBody]()

// A previewView is the assignment that the next conversation would get, and why.
type previewView struct {
	Index        uint64           `json:"index"` // The Raft index of the state used for the preview.
	At           timestamp        `json:"at"`    // The cluster time of that state.
	Conversation conversationView `json:"conversation"`
	Decision     decisionView     `json:"decision"`
	Rules        []ruleRunView    `json:"rules"`              // The rules that would run, in order.
	Explanation  string           `json:"explanation"`        // A plain-language explanation.
	Warnings     []warningView    `json:"warnings,omitempty"` // Warnings about the result. Omitted if there are none.
}

func previewInbox(a *api, c *request) (response, error) {
	conversation, generated, err := generateConversationIDs()
	if err != nil {
		return response{}, err
	}
	command, err := decodeCommand(c, previewShape, func(o *fsm.OpenConversation) {
		setFromPath(c, reflect.ValueOf(&o.Inbox).Elem(), c.path["id"], "inbox")
		o.MintedID = conversation
		if o.From != nil {
			o.MintedContact = generated
		}
	})
	if err != nil {
		return response{}, err
	}
	command.ID = "" // an id conflict is irrelevant to a preview
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	if _, there := v.Inboxes.ByID(command.Inbox); !there {
		return response{}, notFoundError(v, "inbox", string(command.Inbox))
	}
	scratch, leave, err := copyStateForDryRun(a)
	if err != nil {
		return response{}, err
	}
	defer leave()
	command, _ = withNormalForms(scratch, command).(fsm.OpenConversation)
	by := c.principal.caller(scratch)
	contact := previewContact(scratch, command)
	hint, named := existingConversationHint(scratch, by, command.Inbox, contact), contact.Handle != 0 && by.SeesContact(scratch, contact.Handle)
	d, err := applyDryRun(scratch, c, command)
	if err != nil {
		return response{}, err
	}
	return d.previewResponse(named, hint)
}

// copyStateForDryRun returns a copy of the state for a dry run, unless maxPreviews is reached.
func copyStateForDryRun(a *api) (copied *store.State, leave func(), err error) {
	select {
	case a.previews <- struct{}{}:
		return a.cluster.Copy(), func() { <-a.previews }, nil
	default:
		return nil, nil, tooBusyProblem(cap(a.previews), "previews")
	}
}

// applyDryRun applies a command to scratch as the next entry, without advancing time.
func applyDryRun(scratch *store.State, c *request, command fsm.Command) (applied, error) {
	item := fsm.NewItem(command, c.principal.Name, c.principal.Via, store.IdempotencyKey{Source: store.KeyMinted, Text: fmt.Sprint("rehearsal ", scratch.Index)})
	item.If = c.precondition
	outcomes, err := fsm.Rehearse(scratch, item)
	if err != nil {
		return applied{}, fmt.Errorf("dry-run command: %w", err)
	}
	if r := outcomes[0].Rejection; r != nil {
		p := rejectionProblem(r, store.IdempotencyKey{})
		p.body.retryInfo, p.index = nil, scratch.Index-1
		return applied{}, p
	}
	return applied{Outcome: outcomes[0], state: scratch}, nil
}

// previewResponse renders the result of a dry run, hiding the generated ids, which are of no use. named
// says that the contact exists and that the caller may learn its id.
func (d applied) previewResponse(named bool, hint string) (response, error) {
	action, rec, err := viewConversationChange(d)
	if err != nil {
		return response{}, err
	}
	if isContactBlocked(d) {
		p := newProblem(http.StatusConflict, string(store.BlockedContact), rejections[store.BlockedContact].title,
			"the contact is blocked, so its messages open no conversation and there is nothing to preview")
		p.index = d.state.Index - 1
		return response{}, p
	}
	if action.Decision == nil {
		return response{}, fmt.Errorf("preview of %q made no decision", action.Conversation.ID)
	}
	view := d.viewPreview(action, rec)
	if !named {
		view.Conversation.Contact, view.Conversation.Followers = placeholderID, []string{}
	}
	if hint != "" {
		view.Explanation += " " + hint
		view.Warnings = append(view.Warnings, warningView{"would_append", hint})
	}
	return response{status: http.StatusOK, body: view, index: view.Index}, nil
}

// viewPreview renders the conversation that a dry run opened, with placeholder ids.
func (d applied) viewPreview(action conversationChangeView, rec store.Record) previewView {
	view := previewView{
		Index: d.state.Index - 1, At: formatTimestamp(d.state.NowMs), Conversation: *action.Conversation, Decision: *action.Decision,
		Rules: viewStartedRuns(d.state), Explanation: explain.Preview(d.state, rec), Warnings: action.Warnings,
	}
	name := placeholderID
	view.Conversation.ID, view.Conversation.Revision = store.ConversationID(name), 0
	view.Decision.ID, view.Decision.Conversation = name, &name
	if offer := view.Conversation.Assignment.Offer; offer != nil {
		offer.ID, view.Decision.Offer = name, &name
	}
	return view
}

// A ruleRunView is a rule that would run.
type ruleRunView struct {
	Rule     *string `json:"rule"`          // The rule's id.
	Revision uint64  `json:"rule_revision"` // The rule's published version.
	// How the run would end. `waits`: it would continue later. `done`: it completed. `failed`:
	// it skipped a step that could not be performed. `too_many_steps`: it exceeded the limit on
	// steps without a wait, on steps per triggering event, or on waits. `too_deep`: rules
	// triggered each other too many times. `too_many_rounds`: rules snoozed the conversation 100
	// times in a row with no other activity. `already_running`: an earlier run of the rule is
	// waiting. `too_many_runs`: the limit on waiting runs is reached. `decided_by_person`: a
	// person decided otherwise. `removed`: the rule was deleted. `ended`: a person ended the
	// run. Also `conversation_closed`, `webhook_failed` and `webhook_not_allowed`.
	Outcome string `json:"outcome"`
}

// viewStartedRuns returns the rule runs that the newest entry started.
func viewStartedRuns(v *store.State) []ruleRunView {
	runs := []ruleRunView{}
	for rec := range v.Records.From(store.RecordID{Index: v.Index}) {
		rule, _ := v.Rules.Get(rec.Rule)
		switch rec.Event {
		case store.RuleRan:
			runs = append(runs, ruleRunView{orNull(rule.ID), rec.Edition, rec.Outcome})
		case store.RuleWaits:
			runs = append(runs, ruleRunView{orNull(rule.ID), rec.Edition, "waits"})
		default:
		}
	}
	return runs
}

// previewContact returns the existing contact that a preview is about, or the zero value.
func previewContact(v *store.State, command fsm.OpenConversation) store.Contact {
	contact, known := v.Contacts.ByID(command.Contact)
	if command.From != nil {
		contact, known = v.Contacts.Writer(*command.From)
	}
	if !known {
		return store.Contact{}
	}
	return contact
}

// existingConversationHint returns a hint if a message from the contact would go to an existing conversation,
// because a preview always opens a new one.
func existingConversationHint(v *store.State, by fsm.Caller, to store.InboxID, contact store.Contact) string {
	inbox, _ := v.Inboxes.ByID(to)
	latest, found := v.Conversations.LatestOf(contact.Handle, inbox.Handle)
	switch {
	case !found || !by.SeesConversation(v, latest):
		return ""
	case latest.Status == store.StatusOpen, latest.Status == store.StatusPending:
		return fmt.Sprintf("A message from contact %s would not open a new conversation. It would be added to conversation %s.", contact.ID, latest.ID)
	case fsm.TakesMessage(inbox, &latest, v.NowMs):
		return fmt.Sprintf("A message from contact %s would not open a new conversation. It would reopen conversation %s.", contact.ID, latest.ID)
	default:
		return ""
	}
}
