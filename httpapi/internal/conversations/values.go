package conversations

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// codeNotApplied is the warning that a successful request had a value that is not in effect.
const codeNotApplied = "value_not_applied"

// sentValues are what a request wants to set on an existing conversation. Either can be nil.
type sentValues struct {
	requires   *store.Requirement
	attributes *map[string]string
}

func (sent sentValues) attributesOrNil() map[string]string {
	if sent.attributes == nil {
		return nil
	}
	return *sent.attributes
}

var (
	handOffAction  = newUpdatingAction(func(c *fsm.HandOffConversation) sentValues { return sentValues{c.Requires, c.Attributes} })
	transferAction = newUpdatingAction(func(c *fsm.TransferConversation) sentValues { return sentValues{c.Requires, c.Attributes} })
	requeueAction  = newUpdatingAction(func(c *fsm.RequeueConversation) sentValues { return sentValues{c.Requires, c.Attributes} })
)

// newUpdatingAction returns the action of a command that sets values on a conversation and then routes it.
func newUpdatingAction[C fsm.Command](valuesOf func(*C) sentValues) rest.Action {
	input := rest.NewCommandInput[C]()
	return rest.BodyAction[C, ConversationChangeView](func(a *rest.API, c *rest.Request) (rest.Response, error) {
		var clean customertext.Cleaner
		var sent sentValues
		command, err := input.Decode(c, func(command *C) {
			sent = valuesOf(command)
			cleanAttributes(&clean, sent.attributesOrNil())
		})
		if err != nil {
			return rest.Response{}, err
		}
		return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (ConversationChangeView, error) {
			view, decided, err := ViewConversationChange(d)
			wasDecidedEarlier := decided.Decision != nil && decided.Seq < d.Seq
			warn := sent.warnIfNotApplied
			if _, isHandoff := any(command).(fsm.HandOffConversation); isHandoff && wasDecidedEarlier {
				warn = sent.warnOfEarlierHandoff
			}
			view.Warnings = slices.Concat(view.Warnings, warn(d), render.ViewTextWarnings(clean.Warnings))
			return view, err
		})
	})
}

// warnOfEarlierHandoff names the values that a handoff has dropped, because it followed a transfer and so decided nothing.
func (sent sentValues) warnOfEarlierHandoff(d rest.Applied) (warnings []render.WarningView) {
	const advice = ", because a transfer had already handed the conversation off; pass them to the transfer instead"
	row, _ := d.State.Conversations.Get(store.ConversationHandle(d.Subject.Handle))
	if sent.requires != nil && !store.IsSameRow(*sent.requires, row.Requires) {
		warnings = append(warnings, newNotAppliedWarning("requires: ignored the requirements"+advice))
	}
	if names := listUnsetAttributes(&row, sent.attributesOrNil()); names != "" {
		warnings = append(warnings, newNotAppliedWarning("attributes: ignored "+names+advice))
	}
	return warnings
}

// warnIfNotApplied looks for the causes as well as the values, because a replay sees the changes of later requests.
func (sent sentValues) warnIfNotApplied(d rest.Applied) (warnings []render.WarningView) {
	row, _ := d.State.Conversations.Get(store.ConversationHandle(d.Subject.Handle))
	if sent.requires != nil && isOverriddenByRule(&row) {
		warnings = append(warnings, newNotAppliedWarning("requires: the rule that assigned the conversation to its team has its own "+
			"requirement, which takes precedence; change the rule, or transfer the conversation to another team"))
	}
	switch names := listUnsetAttributes(&row, sent.attributesOrNil()); {
	case names == "":
	case store.IsErased(&d.State.Contacts, row.Contact):
		warnings = append(warnings, newNotAppliedWarning("attributes: not set, because the contact was erased"))
	case len(row.Attributes) == store.MaxAttributes:
		warnings = append(warnings, newNotAppliedWarning("attributes: "+names+" did not fit, because a conversation has at most 32; "+
			"remove others by sending them with an empty value"))
	}
	return warnings
}

// isOverriddenByRule reports whether a rule replaces a part of the conversation's own requirement, or outlasts its removal.
func isOverriddenByRule(row *store.Conversation) bool {
	own, stated := row.Requires, row.StatedRequirement()
	if own.IsZero() {
		return !stated.IsZero()
	}
	differs := func(own, stated string) bool { return own != "" && own != stated }
	return differs(own.Language, stated.Language) || differs(own.Region, stated.Region) || differs(own.Skill, stated.Skill) ||
		len(own.Skills) > 0 && !store.IsSameRow(own.Skills, stated.Skills)
}

// warnOfIgnoredValues names the values of a message that the conversation that it joined does not have.
func warnOfIgnoredValues(a *rest.API, d rest.Applied, m fsm.ReceiveMessage) (warnings []render.WarningView) {
	if d.Created || d.Subject.Kind != store.ResourceConversation || IsContactBlocked(d) {
		return nil
	}
	const advice = ", because the message opened no conversation; use a handoff, a transfer or a requeue instead"
	row, _ := d.State.Conversations.Get(store.ConversationHandle(d.Subject.Handle))
	if !m.Requires.OrZero().IsZero() && !store.IsSameRow(*m.Requires, row.Requires) {
		warnings = append(warnings, newNotAppliedWarning("requires: ignored"+advice))
	}
	if names := listUnsetAttributes(&row, m.Attributes); names != "" && !isKeptForReply(a, d.State, row.Inbox, m) {
		warnings = append(warnings, newNotAppliedWarning("attributes: ignored "+names+advice))
	}
	lacksTag := slices.ContainsFunc(m.Tags, func(tag string) bool { return !slices.Contains(row.Tags, tag) })
	if lacksTag && (m.Automatic || len(row.Tags) == store.MaxTags) {
		warnings = append(warnings, newNotAppliedWarning("tags: not all were added; "+
			"a conversation has at most 32, and an automatic message adds none"))
	}
	return warnings
}

// isKeptForReply reports whether m is an automatic outbound message whose attributes wait for the customer's reply.
func isKeptForReply(a *rest.API, v *store.State, inbox store.InboxHandle, m fsm.ReceiveMessage) bool {
	if !m.Automatic || m.To == nil {
		return false
	}
	to := a.NormalizeCommandAddresses(m).(fsm.ReceiveMessage).To
	_, kept := v.AutomaticSent.Get(store.HashRecipient(inbox, cmp.Or(to.Normalized, to.Address)))
	return kept
}

// listUnsetAttributes names the sent attributes that have another value on the conversation, or returns "".
func listUnsetAttributes(row *store.Conversation, sent map[string]string) string {
	var names []string
	for _, attribute := range store.SortedAttributes(sent) {
		if store.AttributeValue(row.Attributes, attribute.Name) != attribute.Value {
			names = append(names, attribute.Name)
		}
	}
	return strings.Join(names, ", ")
}

func newNotAppliedWarning(detail string) render.WarningView {
	return render.WarningView{Code: codeNotApplied, Detail: detail}
}
