package fsm

import (
	"fmt"

	"github.com/rondohq/rondo/fsm/store"
)

// ReadNotifications marks an agent's notifications as read, either all up to an id or a list of
// ids. Ids that are no longer in the agent's list are ignored.
type ReadNotifications struct {
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
	// The id of the newest notification that was read, such as `1042.3`. It and all earlier ones
	// are marked. Specify either this or `ids`.
	UpTo string `json:"up_to" cbor:"2,keyasint,omitempty"`
	// The ids of the notifications that were read, at most 500. Specify either this or `up_to`.
	IDs []string `json:"ids" cbor:"3,keyasint,omitempty"`
}

// Check implements Command.
func (c ReadNotifications) Check() error {
	var check store.Checker
	check.ID("/agent", string(c.Agent))
	switch {
	case c.UpTo != "" && len(c.IDs) > 0:
		check.Add("/ids", "unexpected", `specify either "up_to" or "ids", not both`)
	case c.UpTo == "" && len(c.IDs) == 0:
		check.Add("/up_to", "required", `specify "up_to" with the id of the newest notification that was read, or a list of "ids"`)
	case len(c.IDs) > MaxNotifications:
		check.Add("/ids", "too_many", "%d items, but at most %d are allowed", len(c.IDs), MaxNotifications)
	default:
		if c.UpTo != "" {
			checkNotification(&check, "/up_to", c.UpTo)
		}
		for i, id := range c.IDs {
			checkNotification(&check, fmt.Sprintf("/ids/%d", i), id)
		}
	}
	return check.Err()
}

func checkNotification(check *store.Checker, pointer, id string) {
	if _, err := store.ParseRecordID(id); err != nil {
		check.Add(pointer, "record_id", "invalid notification id; use the form 1042.3")
	}
}

func (c ReadNotifications) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.Agent)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.Agent)
	}
	var read []store.Notification
	if upTo, err := store.ParseRecordID(c.UpTo); err == nil {
		for row := range tx.Notifications.Back(agent.Handle, upTo) {
			read = append(read, row)
		}
	}
	for _, text := range c.IDs {
		id, _ := store.ParseRecordID(text)
		if row, there := tx.Notifications.Get(agent.Handle, id); there {
			read = append(read, row)
		}
	}

	_, before := tx.Notifications.Counts(agent.Handle)
	for _, row := range read {
		if !row.Read {
			row.Read = true
			tx.Notifications.Put(row)
		}
	}
	if _, after := tx.Notifications.Counts(agent.Handle); after != before {
		tx.emit(store.Record{Event: store.NotificationsRead, Agent: agent.Handle}, nil)
	}
	return store.Result{Subject: store.Subject{Noun: store.NounAgent, Handle: uint64(agent.Handle)}}, nil
}

func (c ReadNotifications) target(s *store.State) Target { return agentTarget(s, c.Agent, false) }

// isAllowed admits the agent and supervisors. The same rule governs who may list the
// notifications.
func (c ReadNotifications) isAllowed(_ *Tx, by store.Agent) bool {
	return c.Agent == by.ID || by.Role == store.RoleSupervisor
}
