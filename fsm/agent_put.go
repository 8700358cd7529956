package fsm

import (
	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/store"
)

// PutAgent creates or replaces an agent. A new agent is unavailable until their presence is set.
// Using the id of a removed agent restores that agent, also as unavailable.
type PutAgent struct {
	// The id of the agent.
	ID store.AgentID `json:"id" cbor:"1,keyasint"`
	// The display name, at most 200 characters. Rotations ordered by name sort it naturally: case
	// and accents are ignored, and 2 comes before 10.
	Name string `json:"name" cbor:"2,keyasint"`
	// `person` (the default), `shared` for an account that several people use, or `bot`.
	Kind string `json:"kind" cbor:"3,keyasint,omitempty"`

	// The agent's e-mail address, at most 254 bytes.
	Email string `json:"email" cbor:"4,keyasint,omitempty"`
	// What the agent may change: their own work (`agent`, the default), also who works when
	// (`supervisor`), or everything (`admin`).
	Role string `json:"role" cbor:"5,keyasint,omitempty"`
	// Whether the agent is ready to take turns. The default is true. Rotations skip an agent who
	// is not, with the reason `not_onboarded`.
	Onboarded *bool `json:"onboarded" cbor:"6,keyasint,omitempty"`
	// Whether the agent is suspended. If omitted, an existing agent keeps the current value; false
	// reinstates them. A suspended agent cannot sign in, use tokens or be assigned conversations, and
	// their open conversations are requeued. Their history, contacts and memberships are kept.
	Suspended *bool `json:"suspended" cbor:"182,keyasint,omitempty" since:"10"`
	// The languages that the agent speaks, at most 32. You choose the values, which have the same
	// format as ids.
	Languages []string `json:"languages" cbor:"7,keyasint,omitempty"`
	// The regions that the agent covers, at most 32, in the same format as ids.
	Regions []string `json:"regions" cbor:"8,keyasint,omitempty"`
	// The agent's skills, at most 32, in the same format as ids.
	Skills []string `json:"skills" cbor:"9,keyasint,omitempty"`
	// The agent's level in some of those skills, from 1 to 10. A skill without a level has level 1.
	SkillLevels map[string]uint8 `json:"skill_levels" cbor:"100,keyasint,omitempty" since:"8"`
	// Custom fields, at most 32. Names have the same format as ids, and values have at most 500
	// characters.
	Fields map[string]string `json:"fields" cbor:"11,keyasint,omitempty"`

	// The agent's overall capacity, across all teams and inboxes.
	Limits *LimitSettings `json:"limits" cbor:"25,keyasint,omitempty"`

	// SortKey is the collation key of Name, and Collation is the version of the collation. The
	// proposing node sets both, because collation tables change between versions.
	SortKey   cbor.ByteString `json:"-" cbor:"20,keyasint"`
	Collation uint32          `json:"-" cbor:"21,keyasint"`
}

// Check implements Command.
func (c PutAgent) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	check.Name("/name", c.Name)
	check.OneOf("/kind", c.Kind, store.AgentKindNames...)
	check.Email("/email", c.Email)
	check.OneOf("/role", c.Role, store.AgentRoleNames...)
	check.Abilities("/languages", c.Languages)
	check.Abilities("/regions", c.Regions)
	check.Abilities("/skills", c.Skills)
	checkSkillLevels(&check, c.SkillLevels, c.Skills)
	checkFields(&check, "/fields", c.Fields)
	c.Limits.check(&check)
	if len(c.SortKey) > store.MaxSortKeyBytes {
		check.Add("/name", "too_long", "the sort key of the name is %d bytes, but at most %d are allowed", len(c.SortKey), store.MaxSortKeyBytes)
	}
	return check.Err()
}

func (c PutAgent) withoutGenerated() Command {
	c.SortKey, c.Collation = "", 0
	return c
}

func (c PutAgent) apply(tx *Tx) (store.Result, error) {
	if c.Collation != tx.Collation {
		return store.Result{}, store.Reject(store.CollationVersion,
			"the sort key uses collation %d, but the cluster uses %d; send the request to a node that runs another version", c.Collation, tx.Collation)
	}
	old, known := tx.Agents.ByID(c.ID)
	if !known {
		old, _ = tx.Agents.EverByID(c.ID)
		if err := store.RefuseMoreAgents(tx.State); err != nil {
			return store.Result{}, err
		}
	}
	row := c.appliedTo(old)
	if row.Suspended && !old.Suspended && tx.actor == agentPrincipal+string(c.ID) {
		return store.Result{}, store.Reject(store.NotPermitted, "you cannot suspend yourself; ask another admin")
	}
	if row.Handle == 0 {
		row.Handle, row.CreatedMs = store.AgentHandle(tx.MintSmall()), tx.NowMs
		row.Presence = store.Presence{SinceMs: tx.NowMs, By: tx.actor}
	}

	if !store.SameRow(row, old) {
		row.Revision = tx.Seq
		tx.Agents.Put(row)
		tx.emit(store.Record{Event: store.AgentChanged, Agent: row.Handle}, nil)
		if row.Pending != old.Pending || row.Suspended != old.Suspended || row.Limits != old.Limits {
			tx.updateEligibilityInAllTeams(row, store.AgentChanged)
		}
		tx.serveAfterAttributeChange(row)
		if known && row.Suspended && !old.Suspended {
			tx.suspendAgent(row)
		}
		if known && !row.Suspended && old.Suspended {
			tx.reinstateAgent(row.Handle)
		}
	}
	return store.Result{Created: !known, Subject: store.Subject{Noun: store.NounAgent, Handle: uint64(row.Handle)}}, nil
}

// appliedTo returns old with the command's values applied.
func (c PutAgent) appliedTo(old store.Agent) store.Agent {
	kind, _ := store.NumberOf(store.AgentKindNames, c.Kind)
	role, _ := store.NumberOf(store.AgentRoleNames, c.Role)
	row := old
	row.ID, row.Name, row.Kind, row.SortKey, row.Removed = c.ID, c.Name, store.AgentKind(kind), c.SortKey, false
	row.Email, row.Role, row.Pending = c.Email, store.Role(role), c.Onboarded != nil && !*c.Onboarded
	row.Languages, row.Regions, row.Skills = store.OrNil(c.Languages), store.OrNil(c.Regions), store.OrNil(c.Skills)
	row.SkillLevels, row.Fields, row.Limits = sortedLevels(c.SkillLevels), store.SortedAttributes(c.Fields), c.Limits.resolve()
	row.Suspended = old.Suspended && !old.Removed
	if c.Suspended != nil {
		row.Suspended = *c.Suspended
	}
	return row
}
