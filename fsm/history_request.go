package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Events say what happened, but a simulation must know what was asked for. The first record that a
// command causes therefore names the command, and holds the options that no record or revision tells.
//
// Invariant: options hold no free text, and no id of a contact, account or conversation, because an
// erasure changes no record.

// maxOptionsBytes keeps a record well within a segment. Larger options are left out.
const maxOptionsBytes = 32 << 10

// A pendingRequest is a command that has not caused a record yet.
type pendingRequest struct {
	kind    Kind
	command Command
}

// fillRecordReplay sets rec.Command and rec.Replay. c is the record's conversation, or nil.
func (tx *Tx) fillRecordReplay(rec *store.Record, c *store.Conversation) {
	if !tx.Has(feature.ReplayableHistory) {
		return
	}
	var details store.ReplayDetails
	if c != nil {
		details.Closed = tx.closedRowBefore(c)
	}
	if request := tx.request; request.command != nil {
		rec.Command, tx.request = uint16(request.kind), pendingRequest{}
		details.DefersServing = tx.defersServing
		subject, options := conversationOptionsOf(request.command)
		if subject == "" && options == nil {
			options = optionsOf(request.command)
		}
		if subject != "" && (c == nil || c.ID != subject) {
			row, _ := tx.Conversations.ByID(subject)
			details.Subject = row.Handle
		}
		if options != nil {
			if details.Options = store.Encode(options); len(details.Options) > maxOptionsBytes {
				details.Options = nil
			}
		}
	}
	if details.Options != nil || details.Subject != 0 || details.Closed != nil || details.DefersServing {
		rec.Replay = new(details)
	}
}

// conversationOptionsOf returns the conversation that a command names, and its options or nil. The most
// frequent commands have none.
func conversationOptionsOf(command Command) (subject store.ConversationID, options Command) {
	switch c := command.(type) {
	case OpenConversation:
		if c.Status != "" || c.Priority != 0 || c.RepliesTo != nil {
			options = OpenConversation{Status: c.Status, Priority: c.Priority, RepliesTo: c.RepliesTo}
		}
		return "", options
	case AssignConversation:
		return c.Conversation, AssignConversation{Agent: c.Agent, Team: c.Team}
	case ClaimConversation:
		return c.Conversation, ClaimConversation{Agent: c.Agent}
	case TransferConversation:
		return c.Conversation, TransferConversation{
			Team: c.Team, Reassign: c.Reassign,
			Requires: c.Requires, RequiresNothing: c.RequiresNothing, Attributes: recordedAttributes(c.Attributes),
		}
	case SnoozeConversation:
		return c.Conversation, SnoozeConversation{Until: c.Until, WakeOnMessage: c.WakeOnMessage}
	case PutPriority:
		return c.Conversation, PutPriority{Priority: c.Priority}
	case CloseConversation:
		return c.Conversation, nil
	case ReopenConversation:
		return c.Conversation, nil
	case UnassignConversation:
		return c.Conversation, nil
	case RequeueConversation:
		if !c.update().isEmpty() {
			options = RequeueConversation{Requires: c.Requires, RequiresNothing: c.RequiresNothing, Attributes: recordedAttributes(c.Attributes)}
		}
		return c.Conversation, options
	case RemoveFromTeam:
		return c.Conversation, nil
	case HandOffConversation:
		if !c.update().isEmpty() {
			options = HandOffConversation{Requires: c.Requires, RequiresNothing: c.RequiresNothing, Attributes: recordedAttributes(c.Attributes)}
		}
		return c.Conversation, options
	case WorkLead:
		return c.Conversation, nil
	default:
		return "", nil
	}
}

// optionsOf returns the options of a command that names no conversation, or nil. A command that replaces
// a whole resource has none, because it leaves a revision.
func optionsOf(command Command) Command {
	switch c := command.(type) {
	case PutPresence, DeletePlan, ReleaseAgent, DeleteAgent, RedistributeAgent, EndWrapUp,
		PutGroupMember, DeleteGroupMember, DeleteGroup, PutMember, DeleteMember, DeleteTeam, ResortRotation, UnskipTurn, CancelCredits,
		PutInboxAccess, DeleteInboxAccess, PutInboxMember, DeleteInboxMember, DeleteInbox, DeleteSchedule,
		DeleteRule, PublishRule, PauseRule, ResumeRule, OrderRules, PutCriteria, RaiseSemantics:
		return c
	case SkipTurn:
		return SkipTurn{Team: c.Team, Agent: c.Agent, Turns: c.Turns}
	case CreditTurns:
		return CreditTurns{Team: c.Team, Agent: c.Agent, Turns: c.Turns}
	case PutContact:
		return PutContact{Owner: c.Owner, Conversations: c.Conversations, Blocked: c.Blocked}
	case PutContactOwner:
		return PutContactOwner{Agent: c.Agent, Conversations: c.Conversations, IfNoAgent: c.IfNoAgent}
	case DeleteContactOwner:
		return DeleteContactOwner{Conversations: c.Conversations}
	case AssignContact:
		return AssignContact{Team: c.Team, KeepOpen: c.KeepOpen, ToOwner: c.ToOwner}
	case SubmitForm:
		return SubmitForm{Inbox: c.Inbox, Form: c.Form}
	default:
		return nil
	}
}

// saveMessageTags stores the tags that a message added to a conversation without an event of their own.
// It must run after the record is stored, and before c is.
func (tx *Tx) saveMessageTags(rec *store.Record, c *store.Conversation) {
	if !tx.message.hasTags || rec.MessageID == "" || rec.Previous == 0 || rec.Event == store.ConversationTagged ||
		!tx.Has(feature.ReplayableHistory) || store.IsErased(&tx.Contacts, rec.Contact) {
		return
	}
	stored, _ := tx.Conversations.Get(c.Handle)
	added := slices.DeleteFunc(slices.Clone(c.Tags), func(tag string) bool { return slices.Contains(stored.Tags, tag) })
	if len(added) > 0 {
		text, _ := tx.Texts.Get(rec.ID)
		text.Record, text.Contact, text.MessageTags = rec.ID, rec.Contact, added
		tx.Texts.Put(text)
	}
}

// RecordedCommand returns the command whose first record is rec, with only its recorded options set.
// It returns nil if rec is no such record.
func RecordedCommand(rec *store.Record) (Command, error) {
	if rec.Command == 0 {
		return nil, nil
	}
	it := Item{Kind: Kind(rec.Command), Body: store.Encode(struct{}{})}
	if rec.Replay != nil && rec.Replay.Options != nil {
		it.Body = rec.Replay.Options
	}
	return DecodeItem(it)
}

// CommandNames returns the names of all commands.
func CommandNames() (names []string) {
	for _, r := range registrations {
		names = append(names, r.name)
	}
	return names
}
