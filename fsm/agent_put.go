package fsm

import (
	"fmt"
	"strings"

	"github.com/fxamacker/cbor/v2"
)

// PutAgent creates or replaces an agent. A new agent is unavailable until their presence is set.
// Using the id of a removed agent restores that agent, also as unavailable.
type PutAgent struct {
	// The id of the agent.
	ID AgentID `json:"id" cbor:"1,keyasint"`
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
	var check checker
	check.id("/id", string(c.ID))
	check.name("/name", c.Name)
	check.oneOf("/kind", c.Kind, agentKinds...)
	check.email("/email", c.Email)
	check.oneOf("/role", c.Role, agentRoles...)
	check.abilities("/languages", c.Languages)
	check.abilities("/regions", c.Regions)
	check.abilities("/skills", c.Skills)
	checkSkillLevels(&check, c.SkillLevels, c.Skills)
	checkFields(&check, "/fields", c.Fields)
	c.Limits.check(&check)
	if len(c.SortKey) > MaxSortKeyBytes {
		check.add("/name", "too_long", "the sort key of the name is %d bytes, but at most %d are allowed", len(c.SortKey), MaxSortKeyBytes)
	}
	return check.err()
}

// email checks only the syntax of an address, not whether it is deliverable.
func (c *checker) email(pointer, s string) {
	if s == "" {
		return
	}
	local, domain, _ := strings.Cut(s, "@")
	switch {
	case len(s) > MaxEmailBytes:
		c.add(pointer, "too_long", "%d bytes, but at most %d are allowed", len(s), MaxEmailBytes)
	case local == "" || domain == "" || strings.ContainsAny(domain, "@") || strings.ContainsAny(s, " \t<>,;\""):
		c.add(pointer, "email", "invalid e-mail address; use the form ann@example.com")
	default:
		c.text(pointer, s, MaxEmailBytes)
	}
}

func (c *checker) abilities(pointer string, list []string) {
	if len(list) > MaxAbilities {
		c.add(pointer, "too_many", "%d items, but at most %d are allowed", len(list), MaxAbilities)
		return
	}
	seen := make(map[string]bool, len(list))
	for i, value := range list {
		at := fmt.Sprintf("%s/%d", pointer, i)
		if c.id(at, value); seen[value] {
			c.add(at, "duplicate", "%q is listed twice", clip(value))
		}
		seen[value] = true
	}
}

func (c PutAgent) withoutMinted() Command {
	c.SortKey, c.Collation = "", 0
	return c
}

func (c PutAgent) apply(tx *Tx) (Result, error) {
	if c.Collation != tx.Collation {
		return Result{}, reject(CollationVersion,
			"the sort key uses collation %d, but the cluster uses %d; send the request to a node that runs another version", c.Collation, tx.Collation)
	}
	old, known := tx.Agents.ByID(c.ID)
	if !known {
		old, _ = tx.Agents.EverByID(c.ID)
		if err := refuseMoreAgents(tx.State); err != nil {
			return Result{}, err
		}
	}
	row := c.over(old)
	if row.Handle == 0 {
		row.Handle, row.CreatedMs = AgentHandle(tx.mintSmall()), tx.NowMs
		row.Presence = Presence{SinceMs: tx.NowMs, By: tx.actor}
	}

	if !same(row, old) {
		row.Revision = tx.Seq
		tx.Agents.Put(row)
		tx.emit(Record{Event: AgentChanged, Agent: row.Handle}, nil)
		if row.Pending != old.Pending || row.Limits != old.Limits {
			rejudgeEverywhere(tx, row, AgentChanged)
		}
		attributesChanged(tx, row)
	}
	return Result{Created: !known, Subject: Subject{NounAgent, uint64(row.Handle)}}, nil
}

// over returns old with the command's values applied.
func (c PutAgent) over(old Agent) Agent {
	kind, _ := numberOf(agentKinds, c.Kind)
	role, _ := numberOf(agentRoles, c.Role)
	row := old
	row.ID, row.Name, row.Kind, row.SortKey, row.Removed = c.ID, c.Name, AgentKind(kind), c.SortKey, false
	row.Email, row.Role, row.Pending = c.Email, Role(role), c.Onboarded != nil && !*c.Onboarded
	row.Languages, row.Regions, row.Skills = orNil(c.Languages), orNil(c.Regions), orNil(c.Skills)
	row.SkillLevels, row.Fields, row.Limits = sortedLevels(c.SkillLevels), sortedAttributes(c.Fields), c.Limits.resolve()
	return row
}

// orNil returns nil for an empty list, which is how a snapshot restores it.
func orNil[T any](list []T) []T {
	if len(list) == 0 {
		return nil
	}
	return list
}
