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

// notReal is the placeholder id of resources that exist only in a preview.
const notReal = "preview"

// A previewBody is the conversation to preview. It has the same fields as a request to open one.
type previewBody fsm.OpenConversation

var previewShape = shapeOf[previewBody]()

// A previewView is the assignment that the next conversation would get, and why.
type previewView struct {
	Index        uint64           `json:"index"` // The Raft index of the state used for the preview.
	At           moment           `json:"at"`    // The cluster time of that state.
	Conversation conversationView `json:"conversation"`
	Decision     decisionView     `json:"decision"`
	Rules        []ruleRunView    `json:"rules"`              // The rules that would run, in order.
	Explanation  string           `json:"explanation"`        // A plain-language explanation.
	Warnings     []warningView    `json:"warnings,omitempty"` // Warnings about the result. Omitted if there are none.
}

func previewInbox(a *api, c *call) (answer, error) {
	conversation, minted, err := mint()
	if err != nil {
		return answer{}, err
	}
	command, err := decode(c, previewShape, func(o *fsm.OpenConversation) {
		fromPath(c, reflect.ValueOf(&o.Inbox).Elem(), c.path["id"], "inbox")
		o.MintedID = conversation
		if o.From != nil {
			o.MintedContact = minted
		}
	})
	if err != nil {
		return answer{}, err
	}
	command.ID = "" // an id conflict is irrelevant to a preview
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	if _, there := v.Inboxes.ByID(command.Inbox); !there {
		return answer{}, absent(v, "inbox", string(command.Inbox))
	}
	scratch, leave, err := scratchOf(a)
	if err != nil {
		return answer{}, err
	}
	defer leave()
	command, _ = withNormalForms(scratch, command).(fsm.OpenConversation)
	by := c.principal.caller(scratch)
	contact := writerOfPreview(scratch, command)
	hint, named := appended(scratch, by, command.Inbox, contact), contact.Handle != 0 && by.SeesContact(scratch, contact.Handle)
	d, err := rehearse(scratch, c, command)
	if err != nil {
		return answer{}, err
	}
	return d.preview(named, hint)
}

// scratchOf returns a copy of the state for a dry run, unless maxPreviews is reached.
func scratchOf(a *api) (copied *store.State, leave func(), err error) {
	select {
	case a.previews <- struct{}{}:
		return a.cluster.Copy(), func() { <-a.previews }, nil
	default:
		return nil, nil, crowded(cap(a.previews), "previews")
	}
}

// rehearse applies a command to scratch as the next entry, without advancing time.
func rehearse(scratch *store.State, c *call, command fsm.Command) (done, error) {
	item := fsm.NewItem(command, c.principal.Name, c.principal.Via, store.IdempotencyKey{Source: store.KeyMinted, Text: fmt.Sprint("rehearsal ", scratch.Index)})
	item.If = c.precondition
	outcomes, err := fsm.Rehearse(scratch, item)
	if err != nil {
		return done{}, fmt.Errorf("dry-run command: %w", err)
	}
	if r := outcomes[0].Rejection; r != nil {
		p := refused(r, store.IdempotencyKey{})
		p.body.retrial, p.index = nil, scratch.Index-1
		return done{}, p
	}
	return done{Outcome: outcomes[0], view: scratch}, nil
}

// preview renders the result of a dry run, hiding the generated ids, which are of no use. named
// says that the contact exists and that the caller may learn its id.
func (d done) preview(named bool, hint string) (answer, error) {
	action, rec, err := viewAction(d)
	if err != nil {
		return answer{}, err
	}
	if blocked(d) {
		p := newProblem(http.StatusConflict, string(store.BlockedContact), refusals[store.BlockedContact].title,
			"the contact is blocked, so its messages open no conversation and there is nothing to preview")
		p.index = d.view.Index - 1
		return answer{}, p
	}
	if action.Decision == nil {
		return answer{}, fmt.Errorf("preview of %q made no decision", action.Conversation.ID)
	}
	view := d.tried(action, rec)
	if !named {
		view.Conversation.Contact, view.Conversation.Followers = notReal, []string{}
	}
	if hint != "" {
		view.Explanation += " " + hint
		view.Warnings = append(view.Warnings, warningView{"would_append", hint})
	}
	return answer{status: http.StatusOK, body: view, index: view.Index}, nil
}

// tried renders the conversation that a dry run opened, with placeholder ids.
func (d done) tried(action actionView, rec store.Record) previewView {
	view := previewView{
		Index: d.view.Index - 1, At: momentOf(d.view.NowMs), Conversation: *action.Conversation, Decision: *action.Decision,
		Rules: runsOf(d.view), Explanation: explain.Preview(d.view, rec), Warnings: action.Warnings,
	}
	name := notReal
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

// runsOf returns the rule runs that the newest entry started.
func runsOf(v *store.State) []ruleRunView {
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

// writerOfPreview returns the existing contact that a preview is about, or the zero value.
func writerOfPreview(v *store.State, command fsm.OpenConversation) store.Contact {
	contact, known := v.Contacts.ByID(command.Contact)
	if command.From != nil {
		contact, known = v.Contacts.Writer(*command.From)
	}
	if !known {
		return store.Contact{}
	}
	return contact
}

// appended returns a hint if a message from the contact would go to an existing conversation,
// because a preview always opens a new one.
func appended(v *store.State, by fsm.Caller, to store.InboxID, contact store.Contact) string {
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
