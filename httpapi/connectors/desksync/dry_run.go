package desksync

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// A DryRun builds the commands that the leader would propose for a ticket system.
type DryRun struct {
	Connector store.Connector
	System    *helpdesk.TicketSystem
	Normalize func(*store.State, fsm.Command) fsm.Command // see Options
}

func (d DryRun) account() *account {
	return &account{connector: d.Connector, poller: &poller{system: d.System}}
}

// NoteUsers returns the command that stores a list of users.
func (d DryRun) NoteUsers(view *store.State, users []helpdesk.Agent) fsm.NoteHelpDesk {
	return d.account().noteUsers(view, users)
}

// OpenTicket returns the command that opens a ticket's conversation.
func (d DryRun) OpenTicket(view *store.State, ticket helpdesk.Conversation) fsm.FollowTicket {
	syncer := &Syncer{Options: Options{Normalize: d.Normalize}}
	return syncer.planTicket(view, d.account(), ticket).command
}
