package conversations

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var junkRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/conversations/{id}/junk", Permission: "decisions.refund",
		Action: rest.CommandAction[fsm.MarkJunk](renderMarkedJunk), RouteDoc: rest.RouteDoc{
			ID: "markJunk", Summary: "Mark a conversation as junk", Tag: "conversations",
			Description: "Closes the conversation, removes an ownership that it created, and refunds its latest turn if that is possible. " +
				"Only supervisors and admins can do this. `block` also needs the permission `contacts.write`.",
			Rejections:  []store.RejectionReason{store.NoAccess, store.NotPermitted, store.UpgradeUnfinished, store.NotPending},
			ExamplePath: "/v1/conversations/c1/junk", ExampleBody: `{"block":false}`,
		}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/conversations/{id}/junk", Permission: "conversations.read",
		Action: rest.ReadAction[junkOptionsView](getJunkOptions), RouteDoc: rest.RouteDoc{
			ID: "getJunkOptions", Summary: "Get the options for junk", Tag: "conversations",
			Description: "Returns whether marking the conversation as junk can also block its contact.",
			ExamplePath: "/v1/conversations/c1/junk",
		}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/conversations/{id}/junk", Permission: "decisions.refund",
		Action: rest.CommandAction[fsm.UndoJunk](renderConversation), RouteDoc: rest.RouteDoc{
			ID: "undoJunk", Summary: "Undo marking a conversation as junk", Tag: "conversations",
			Description: "Reopens the conversation for its assignee or at its place in the queue, restores the owner unless the contact " +
				"has a new one, lifts a block that the action set, and cancels the refund. The turn counts in quotas and reports again.",
			Rejections: []store.RejectionReason{
				store.NothingToUndo, store.NotForLeads, store.InboxRemoved, store.NotPermitted, store.UpgradeUnfinished,
			},
			ExamplePath: "/v1/conversations/c1/junk",
		}},
}

// A markedJunkView is the result of marking a conversation as junk.
type markedJunkView struct {
	Refunded     bool `json:"refunded"`      // Whether a turn was refunded.
	OwnerRemoved bool `json:"owner_removed"` // Whether the contact has lost its owner.
	Blocked      bool `json:"blocked"`       // Whether the action has blocked the contact.
	ConversationChangeView
}

// A junkOptionsView says what marking a conversation as junk can include.
type junkOptionsView struct {
	CanBlock bool `json:"can_block"` // False if the contact is blocked already, or has one of the company's addresses.
}

func renderMarkedJunk(d rest.Applied) (markedJunkView, error) {
	change, err := renderConversation(d)
	view := markedJunkView{ConversationChangeView: change}
	if mark := d.State.MessageHints.OfConversation(store.ConversationHandle(d.Subject.Handle)).Junk; mark != nil {
		view.Refunded, view.OwnerRemoved, view.Blocked = !mark.Refunded.IsZero(), mark.Owner != 0, mark.HasBlocked
	}
	return view, err
}

func getJunkOptions(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	row, ok := c.FindVisibleConversation(v, c.Path["id"])
	if !ok {
		return rest.Response{}, c.ConversationNotFound(v, c.Path["id"])
	}
	return rest.OKResponse(v, junkOptionsView{fsm.CanBlockAsJunk(v, v.ContactOf(row))})
}

// A junkEntryView is what marking a conversation as junk has done to its contact.
type junkEntryView struct {
	RemovedOwner *string `json:"removed_owner"` // The id of the agent who has lost the contact.
	Blocked      bool    `json:"blocked"`       // Whether the action has blocked the contact.
}

// addJunkToTimeline describes each marking of c as junk in its newest entry. The records and their entries are newest first.
func addJunkToTimeline(v *store.State, c store.Conversation, records []store.Record, entries []timelineEntryView) {
	stored := v.MessageHints.OfConversation(c.Handle).Junk
	var describedSeq uint64
	for i, rec := range records {
		// A conversation that was closed already, and has no turn to refund, gets no event.
		closesStored := stored != nil && rec.TimeMs == stored.ClosedMs && rec.Event == store.ConversationIsClosed
		if rec.Seq == describedSeq || !closesStored && !marksJunk(v, rec) {
			continue
		}
		mark := explain.RecordedJunkMark(v, rec)
		if stored != nil {
			mark = *stored // it includes what marking the conversation again has added
		}
		stored, describedSeq = nil, rec.Seq
		entries[i].Junk = &junkEntryView{RemovedOwner: render.AgentIDOrNull(v, mark.Owner), Blocked: mark.HasBlocked}
		entries[i].Sentence += " " + explain.DescribeJunk(v, mark)
	}
}

// marksJunk reports whether rec is the close or the refund of a conversation that was marked as junk.
func marksJunk(v *store.State, rec store.Record) bool {
	if rec.Event != store.ConversationIsClosed && rec.Event != store.TurnRefunded {
		return false
	}
	first, _ := store.First(v.Records.OfItem(rec.ID.Index, rec.Seq))
	command := fsm.Kind(first.Command).Name()
	return first.Conversation == rec.Conversation && (command == "junk.mark" || command == "junk.follow_folder")
}
