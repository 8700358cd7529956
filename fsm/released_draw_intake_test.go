package fsm

import (
	"fmt"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
)

// An intakeGenerator adds to a busy desk what happens before and around routing: bots, forms and their rules,
// merges, blocks, changes to access lists, and refunds.
type intakeGenerator struct {
	routingGenerator
	accessControl bool // commands carry tokens, so access lists and scopes can reject them
}

func (d intakeGenerator) inbox() store.InboxID { return anyOf(d.routingGenerator, routingInboxes...) }

func (d intakeGenerator) drawSetup(t *rapid.T) []Item {
	items := d.routingGenerator.drawSetup(t)
	commands := []Command{
		PutAgent{ID: "bot", Name: "bot", Kind: "bot", SortKey: sortKeyOf("bot")},
		PutAgent{ID: "sue", Name: "sue", Role: "supervisor", SortKey: sortKeyOf("sue")},
		PutConnector{ID: "mail", Name: "Mail", Kind: "smtp", Settings: map[string]string{"notify": "work"}},
		d.putOffice(),
	}
	for i, inbox := range routingInboxes {
		commands = append(commands, d.putBotInbox(inbox, routingTeams[i]), d.putFormRule(inbox), PublishRule{store.RuleID(inbox)})
	}
	if d.accessControl {
		secret := NewSecret{Minted: store.SecretHash{1}}
		commands = append(commands,
			PutAccessSettings{RestrictSupervisors: new(true)},
			PutToken{ID: "scoped", Name: "S", Role: "supervisor", Inboxes: routingInboxes[:1], NewSecret: secret},
			StartAccess{NewSecret: NewSecret{Minted: store.SecretHash{2}}})
	}
	for _, c := range commands {
		items = append(items, d.item("system:crm", c))
	}
	return items
}

func (d intakeGenerator) drawEntry(t *rapid.T) []Item {
	g := d.routingGenerator
	items := g.drawEntry(t)
	for range 1 + d.random.IntN(2) {
		items = append(items, d.drawValidItem(func() (string, Command) {
			c := d.intakeCommand(t)
			if _, isReply := c.(AddMessage); isReply {
				return "agent:bot", c
			}
			return anyOf(g, "system:crm", "system:crm", "agent:sue", "agent:"+string(d.agent())), c
		}))
	}
	if d.accessControl {
		for i := range items {
			items[i].Via = "token:admin"
			if d.random.IntN(10) == 0 {
				items[i].Via = "token:scoped"
			}
		}
	}
	return items
}

func (d intakeGenerator) intakeCommand(t *rapid.T) Command {
	g := d.routingGenerator
	id, inbox, newID := d.drawConversationID(t), d.inbox(), d.newID()
	switch roll := d.random.IntN(100); {
	case roll < 25:
		return SubmitForm{
			Inbox: inbox, ID: newID, Form: "demo", From: d.sender(), Public: valueOrZero(g, true), MintedContact: store.ContactID(newID),
			Fields: map[string]string{"message": newID}, Answers: []store.Answer{{Label: "Message", Value: newID}},
		}
	case roll < 35:
		return ReceiveMessage{
			Inbox: inbox, ID: newID, Direction: "inbound", From: d.sender(),
			MintedContact: store.ContactID(newID), MintedID: store.ConversationID(newID),
		}
	case roll < 52:
		return d.botCommand(id)
	case roll < 64:
		return anyOf[Command](g, RefundDecision{Decision: d.recentTurn(), Reason: "spam"}, WorkLead{id}, UndoDecision{Decision: d.recentTurn()},
			QualifyContact{Contact: d.contactOf(id)}, MarkJunk{Conversation: id, Block: valueOrZero(g, true)}, UndoJunk{id})
	case roll < 74:
		return anyOf[Command](g, PutInboxAccess{inbox, d.agent()}, PutInboxAccess{inbox, "sue"},
			DeleteInboxAccess{Inbox: inbox, Agent: d.agent()}, d.putBotInbox(inbox, d.team()))
	case roll < 80:
		absence := PutPresence{Agent: d.agent(), Status: "away", Deputy: valueOrZero(g, d.agent())}
		absence.Until = valueOrZero(g, formatRFC3339(d.nowMs+anyOf[int64](g, store.DayMs/2, 4*store.DayMs)))
		absence.Indefinite = valueOrZero(g, new(absence.Until == ""))
		return absence
	case roll < 86:
		return anyOf[Command](g, d.putFormRule(inbox), PublishRule{store.RuleID(inbox)}, PauseRule{store.RuleID(inbox)})
	case roll < 91:
		contact := d.putContact(d.contact()).(PutContact)
		contact.Blocked = anyOf(g, true, false)
		return contact
	case roll < 98:
		return MergeContacts{Contact: d.contact(), From: d.contactOf(id)}
	default:
		return EraseContact{d.contactOf(id)}
	}
}

func (d intakeGenerator) contactOf(id store.ConversationID) store.ContactID {
	row, _ := d.state.Conversations.ByID(id)
	contact, _ := d.state.Contacts.Get(row.Contact)
	return contact.ID
}

// sender draws a saved contact, or one of a few strangers.
func (d intakeGenerator) sender() store.Sender {
	if contact, _ := d.state.Contacts.ByID(d.contact()); len(contact.Addresses) > 0 && d.random.IntN(2) == 0 {
		return store.Sender{Address: contact.Addresses[0]}
	}
	return store.Sender{Address: fmt.Sprintf("x%d@firm%d.example", d.random.IntN(4), d.random.IntN(4))}
}

// botCommand draws a command about the bot, or about the newest pending conversation if there is one.
func (d intakeGenerator) botCommand(id store.ConversationID) Command {
	g := d.routingGenerator
	giveBack := AssignConversation{Conversation: id, Agent: "bot"}
	for c := range d.state.Conversations.All() {
		if c.Status == store.StatusPending {
			id = c.ID
		}
	}
	handOff := HandOffConversation{Conversation: id}
	return anyOf[Command](g, handOff, handOff, handOff, giveBack,
		AddMessage{Conversation: id, ID: d.newID(), Direction: "outbound", MintedID: store.ConversationID(d.newID())},
		PutContactOwner{Contact: d.contactOf(id), Agent: d.agent()},
		PutPresence{Agent: "bot", Status: anyOf(g, "available", "available", "unavailable")}, ReleaseAgent{Agent: "bot", To: "requeue"})
}

func (d intakeGenerator) putBotInbox(id store.InboxID, team store.TeamID) Command {
	for {
		c := d.putInbox(id, team).(PutInbox)
		c.Assignment.Bot = anyOf[store.AgentID](d.routingGenerator, "bot", "")
		c.Assignment.Forms = anyOf(d.routingGenerator, "assign", "assign", "")
		c.Assignment.FormOwners = valueOrZero(d.routingGenerator, "ignore")
		c.Assignment.UnclaimedWaits = d.waitPolicy()
		c.Assignment.ExcludedWaits = d.waitPolicy()
		c.Assignment.UnansweredWaits = d.waitPolicy()
		c.Assignment.Hours = anyOf[store.ScheduleID](d.routingGenerator, "office", "office", "")
		c.Assignment.CloseInactiveDays = valueOrZero(d.routingGenerator, uint32(1))
		c.Assignment.HandOffUnanswered = valueOrZero(d.routingGenerator, new(false))
		c.Assignment.AllowUnassignedForms = valueOrZero(d.routingGenerator, true)
		if c.Validate() == nil {
			return c
		}
	}
}

// putOffice draws an office that opens and closes every few minutes at first, so that a short log sees both.
func (d intakeGenerator) putOffice() Command {
	var transitions []store.ScheduleTransition
	atMs := d.nowMs
	for i := range uint32(40) {
		atMs += anyOf[int64](d.routingGenerator, 120_000, 300_000, 600_000) << (i / 5)
		transitions = append(transitions, store.ScheduleTransition{AtMs: atMs, On: (i + 1) % 2})
	}
	return officeSchedule(newHorizon(d.nowMs, 0, transitions...))
}

func (d intakeGenerator) waitPolicy() string {
	return anyOf(d.routingGenerator, "", "alert", "list", "ignore", "ignore")
}

func (d intakeGenerator) putFormRule(inbox store.InboxID) Command {
	g := d.routingGenerator
	steps := valueOrZero(g, []store.Step{{Wait: &store.WaitStep{Seconds: 60}}})
	steps = append(steps, store.Step{Assign: &store.AssignStep{Team: d.team(), KeepOpen: anyOf(g, true, true, true, false)}})
	body := store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted, Inbox: inbox}, Steps: steps}
	body.OfficeHours = anyOf(g, "", "respect", "ignore")
	body.When = valueOrZero(g, &store.Condition{Field: "contact.field.message", ReadAs: store.ReadAsNumber, Op: "at_least", Value: "50"})
	if d.random.IntN(3) == 0 {
		body.On = anyOf(g, store.Trigger{On: store.OnOpened, Inbox: inbox, IncludeReopened: true}, store.Trigger{On: store.OnContactQualified})
	}
	return PutRule{ID: store.RuleID(inbox), Name: "R", RuleBody: body}
}

// recentTurn draws the id of one of the last decisions that used a turn.
func (d intakeGenerator) recentTurn() string {
	ids := []string{"1.0"}
	for rec := range d.state.Records.From(store.RecordID{}) {
		if rec.Decision != nil && rec.Decision.Turn {
			ids = append(ids, rec.ID.String())
		}
	}
	return anyOf(d.routingGenerator, ids[max(0, len(ids)-3):]...)
}
