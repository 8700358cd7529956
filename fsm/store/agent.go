package store

import (
	"cmp"
	"fmt"
	"iter"
	"strings"

	"github.com/fxamacker/cbor/v2"
)

// An Agent is a person, shared account or bot that conversations are assigned to.
type Agent struct {
	Handle    AgentHandle     `cbor:"1,keyasint"`
	ID        AgentID         `cbor:"2,keyasint"`
	Name      string          `cbor:"3,keyasint"`
	SortKey   cbor.ByteString `cbor:"4,keyasint"` // collation key of Name, computed by the proposing node
	Kind      AgentKind       `cbor:"5,keyasint"`
	Presence  Presence        `cbor:"6,keyasint"`
	CreatedMs int64           `cbor:"7,keyasint"`
	Revision  uint64          `cbor:"8,keyasint"` // Seq of the last change

	// What a conversation can require, in the order given.
	Languages []string `cbor:"10,keyasint,omitempty"`
	Regions   []string `cbor:"11,keyasint,omitempty"`
	Skills    []string `cbor:"12,keyasint,omitempty"`

	SkillLevels []SkillLevel `cbor:"100,keyasint,omitempty" since:"8"` // sorted by skill // 10 to 12

	Email        string      `cbor:"13,keyasint,omitempty"`
	Role         Role        `cbor:"14,keyasint,omitempty"`
	NotOnboarded bool        `cbor:"15,keyasint,omitempty"` // not onboarded yet, so takes no turns
	Fields       []Attribute `cbor:"16,keyasint,omitempty"` // custom fields, sorted by name
	Removed      bool        `cbor:"17,keyasint,omitempty"` // the row is kept so that records can refer to it

	Plan   PlannedPresence `cbor:"20,keyasint,omitzero"`
	LeftMs int64           `cbor:"21,keyasint,omitempty"` // when the agent last stopped being available

	// The newest presence record, and the newest record that took a conversation from the agent.
	// Each record links to the previous one.
	LatestPresence RecordPosition `cbor:"22,keyasint,omitempty"`
	LatestLoss     RecordPosition `cbor:"23,keyasint,omitempty"`

	Muted   uint64      `cbor:"24,keyasint,omitempty"`           // muted notifications; see ChannelsFor
	OptedIn uint64      `cbor:"85,keyasint,omitempty" since:"7"` // notifications by Slack and e-mail; see ChannelsFor
	Limits  AgentLimits `cbor:"25,keyasint,omitzero"`

	WrapUpMs int64 `cbor:"110,keyasint,omitempty" since:"8"` // when wrap-up time ends; 0: not in wrap-up

	Calendar *AbsenceCalendar `cbor:"26,keyasint,omitempty" since:"5"` // nil: none; copy on write

	MissedOffers uint32 `cbor:"181,keyasint,omitempty" since:"10"` // in a row; see offer.go
	Suspended    bool   `cbor:"182,keyasint,omitempty" since:"10"` // see agent.go

	LaterPlans []PlannedPresence `cbor:"240,keyasint,omitempty" since:"11"` // those after Plan, soonest first; copy on write

	OptedOut uint64 `cbor:"250,keyasint,omitempty" since:"13"` // like OptedIn; see DeclinedChannels

	TimeOffSinceMs int64 `cbor:"251,keyasint,omitempty" since:"15"` // start of the current time off, if it has set a TimerSummary
	SummaryMs      int64 `cbor:"252,keyasint,omitempty" since:"15"` // when the agent last got the summary of a colleague's requests

	Leave          *Leave      `cbor:"270,keyasint,omitempty" since:"16"` // nil: no calendar has an absence for the agent
	StandingDeputy AgentHandle `cbor:"271,keyasint,omitempty" since:"16"` // may have been removed

	AwaitsHandOver bool           `cbor:"280,keyasint,omitempty" since:"16"` // on time off, with a request that nobody could take yet
	BreachNotices  []BreachNotice `cbor:"281,keyasint,omitempty" since:"16"` // as a supervisor; copy on write

	NotAdmitted bool `cbor:"340,keyasint,omitempty" since:"17"` // by the issuer; see fsm.RejectSignOn

	FirstMessageMs int64 `cbor:"360,keyasint,omitempty" since:"17"` // when a bot first reported a message to a customer
}

// IsLockedOut reports whether the agent gets neither conversations nor notifications, whatever their status.
func (a *Agent) IsLockedOut() bool { return a.Suspended || a.NotAdmitted }

// IsActiveAdmin reports whether the agent can exercise an admin's rights.
func (a *Agent) IsActiveAdmin() bool { return a.Role == RoleAdmin && !a.Suspended && !a.Removed }

// Agents is the table of agents.
type Agents struct {
	NamedTable[AgentID, AgentHandle, Agent]
	names       Index[NameKey, Agent]
	removed     Index[AgentHandle, Agent]
	supervisors Index[AgentHandle, Agent] // supervisors and admins
	limited     Index[AgentHandle, Agent] // agents with their own limits, or in wrap-up
	deputies    Index[handlePair, Agent]  // deputy and absent agent

	AwaitingHandOver Index[AgentHandle, Agent]
	Abilities        *AgentAbilities

	changes       *ChangeLog
	configuration *ConfigurationVersion
}

func newAgents() Agents {
	return Agents{
		newSoftDeleteTable(func(a *Agent) (AgentID, AgentHandle) { return a.ID, a.Handle }, func(a *Agent) bool { return a.Removed }),
		newIndex(nameKeys, func(a *Agent) (NameKey, bool) { return NameKey{a.SortKey, a.Handle}, !a.Removed }),
		newIndex(numberKeys[AgentHandle](), func(a *Agent) (AgentHandle, bool) { return a.Handle, a.Removed }),
		newIndex(numberKeys[AgentHandle](), func(a *Agent) (AgentHandle, bool) { return a.Handle, a.Role >= RoleSupervisor && !a.Removed }),
		newIndex(numberKeys[AgentHandle](), func(a *Agent) (AgentHandle, bool) { return a.Handle, a.Limits != AgentLimits{} || a.WrapUpMs != 0 }),
		newIndex(numberKeys[handlePair](), func(a *Agent) (handlePair, bool) {
			return handlePair(packPair(uint32(a.Presence.Deputy), uint32(a.Handle))), a.Presence.Deputy != 0
		}),
		newIndex(numberKeys[AgentHandle](), func(a *Agent) (AgentHandle, bool) { return a.Handle, a.AwaitsHandOver }),
		new(AgentAbilities),
		nil,
		nil,
	}
}

func (t Agents) clone() Agents {
	return Agents{
		cloneNamedTable(t.NamedTable),
		cloneIndex(t.names),
		cloneIndex(t.removed),
		cloneIndex(t.supervisors),
		cloneIndex(t.limited),
		cloneIndex(t.deputies),
		cloneIndex(t.AwaitingHandOver),
		new(*t.Abilities),
		nil,
		nil,
	}
}

// Put stores row under its handle.
func (t Agents) Put(row Agent) {
	old := t.put(row.Handle, &row)
	t.changes.addAgent(old, &row)
	if old == nil || old.Kind != row.Kind || old.ID != row.ID {
		t.configuration.renew()
	}
	t.names.reindex(old, &row)
	t.removed.reindex(old, &row)
	t.supervisors.reindex(old, &row)
	t.limited.reindex(old, &row)
	t.deputies.reindex(old, &row)
	t.AwaitingHandOver.reindex(old, &row)
	t.Abilities.reindex(old, &row)
}

// Removed returns the deleted agents.
func (t Agents) Removed() iter.Seq[AgentHandle] { return t.removed.From(0) }

// WithDeputy returns the agents who have named deputy.
func (t Agents) WithDeputy(deputy AgentHandle) (absent []AgentHandle) {
	key, ok := t.deputies.Next(handlePair(packPair(uint32(deputy), 0)))
	for ok && highHalf[AgentHandle](uint64(key)) == deputy {
		absent = append(absent, lowHalf[AgentHandle](uint64(key)))
		key, ok = t.deputies.Next(key + 1)
	}
	return absent
}

// ByEmail returns the agent with the given e-mail address. It reports false if several agents
// share the address.
func (t Agents) ByEmail(address string) (found Agent, ok bool) {
	if address == "" {
		return found, false
	}
	for row := range t.AscendByID("") {
		if !IsSameEmail(row.Email, address) {
			continue
		}
		if ok {
			return Agent{}, false
		}
		found, ok = row, true
	}
	return found, ok
}

// HolderOfEmail returns the id of an agent who has the address, or "" if nobody has it.
func (t Agents) HolderOfEmail(address string) AgentID {
	for row := range t.AscendByID("") {
		if address != "" && IsSameEmail(row.Email, address) {
			return row.ID
		}
	}
	return ""
}

// IsSameEmail reports whether two e-mail addresses differ at most in the case of ASCII letters.
// Unicode case folding would let the owner of one mailbox pass for the owner of another: it
// equates U+017F with s, and the Kelvin sign with k.
func IsSameEmail(a, b string) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range len(a) {
		if lowerASCII(a[i]) != lowerASCII(b[i]) {
			return false
		}
	}
	return true
}

func lowerASCII(b byte) byte {
	if 'A' <= b && b <= 'Z' {
		return b + 'a' - 'A'
	}
	return b
}

// A NameKey is a key in the index of agents by collated name.
type NameKey struct {
	Key    cbor.ByteString
	Handle AgentHandle
}

// Compare orders keys by name, then by handle.
func (s NameKey) Compare(other NameKey) int {
	return cmp.Or(cmp.Compare(s.Key, other.Key), cmp.Compare(s.Handle, other.Handle))
}

// ByName yields agents ordered by sort key and then handle (in reverse if descending is set),
// starting after the given key and handle. An empty key starts at the beginning of that order.
func (t Agents) ByName(key string, handle AgentHandle, descending bool) iter.Seq[Agent] {
	return func(yield func(Agent) bool) {
		each := func(k NameKey) bool {
			row, ok := t.Get(k.Handle)
			return !ok || yield(row)
		}
		at := NameKey{cbor.ByteString(key), handle}
		switch {
		case descending && key == "" && handle == 0:
			t.names.DescendAll()(each)
		case descending && handle > 0:
			at.Handle--
			t.names.Descend(at)(each)
		case !descending:
			at.Handle++
			t.names.From(at)(each)
		}
	}
}

// CheckEmail checks only the syntax of an address, not whether it is deliverable.
func (c *Validator) CheckEmail(pointer, s string) {
	if s == "" {
		return
	}
	local, domain, _ := strings.Cut(s, "@")
	switch {
	case len(s) > MaxEmailBytes:
		c.Add(pointer, "too_long", "%d bytes, but at most %d are allowed", len(s), MaxEmailBytes)
	case local == "" || domain == "" || strings.ContainsAny(domain, "@") || strings.ContainsAny(s, " \t<>,;\""):
		c.Add(pointer, "email", "invalid e-mail address; use the form ann@example.com")
	default:
		c.CheckText(pointer, s, MaxEmailBytes)
	}
}

// CheckAbilities validates a list of abilities.
func (c *Validator) CheckAbilities(pointer string, list []string) {
	if len(list) > MaxAbilities {
		c.Add(pointer, "too_many", "%d items, but at most %d are allowed", len(list), MaxAbilities)
		return
	}
	seen := make(map[string]bool, len(list))
	for i, value := range list {
		at := fmt.Sprintf("%s/%d", pointer, i)
		if c.CheckID(at, value); seen[value] {
			c.Add(at, "duplicate", "%q is listed twice", TruncateText(value))
		}
		seen[value] = true
	}
}

// NilIfEmpty returns nil for an empty list, which is how a snapshot restores it.
func NilIfEmpty[T any](list []T) []T {
	if len(list) == 0 {
		return nil
	}
	return list
}

// A Redistribution is the state of JobRedistribute.
type Redistribution struct {
	Agent AgentHandle `cbor:"1,keyasint,omitempty" since:"8"` // the only successor, unless Team is set
	Team  TeamHandle  `cbor:"2,keyasint,omitempty" since:"8"`
	Last  AgentHandle `cbor:"3,keyasint,omitempty" since:"8"` // the member who got the previous contact
	Keep  bool        `cbor:"4,keyasint,omitempty" since:"8"` // conversations stay assigned
}

// NextSuccessor returns the agent who gets leaver's next contact, or 0 if no one can.
func (to Redistribution) NextSuccessor(s *State, departing AgentHandle) AgentHandle {
	succeeds := func(handle AgentHandle) bool {
		agent, ok := s.Agents.GetUnlessRemoved(handle)
		return ok && handle != departing && agent.Kind != Bot && !agent.NotOnboarded && !agent.IsLockedOut()
	}
	if succeeds(to.Agent) {
		return to.Agent
	}
	for _, from := range [...]AgentHandle{to.Last + 1, 0} {
		for m := range s.Members.From(MemberKey{to.Team, from}) {
			if m.Team != to.Team {
				break
			}
			if succeeds(m.Agent) {
				return m.Agent
			}
		}
	}
	return 0
}

// AccountSuccessor returns the member of the successors' team who owns the contact's account, or 0. Where
// inboxes route by account, colleagues stay together.
func (to Redistribution) AccountSuccessor(s *State, contact *Contact, departing AgentHandle) AgentHandle {
	if s.Inboxes.ByCompany.Len() == 0 {
		return 0
	}
	owner, _ := s.AccountOwner(s.AccountMemberships(contact, nil))
	if _, member := s.Members.Lookup(to.Team, owner); !member {
		return 0
	}
	return Redistribution{Agent: owner}.NextSuccessor(s, departing)
}

// maxIdentityBytes bounds an issuer and a subject. OpenID Connect allows 255 bytes for a
// subject, but providers that encode a directory name in it exceed that.
const maxIdentityBytes = 1024

// An Identity names an account at an OpenID Connect provider. Unlike an e-mail address, the
// pair of issuer and subject is never given to another person.
//
// Invariant: an agent is linked to at most one identity, and an identity to at most one agent.
type Identity struct {
	// The provider's issuer URL.
	Issuer string `json:"issuer" cbor:"1,keyasint"`
	// The provider's id of the account.
	Subject string `json:"subject" cbor:"2,keyasint"`
}

// Check adds the validation errors of the value to the checker.
func (id Identity) Check(check *Validator) {
	if (id.Issuer == "") != (id.Subject == "") {
		check.Add("/identity", "required", "both an issuer and a subject are required")
	}
	check.CheckText("/identity/issuer", id.Issuer, maxIdentityBytes)
	check.CheckText("/identity/subject", id.Subject, maxIdentityBytes)
}

// HasValidIdentityLink reports whether the credential has a link that still counts. Once relinkBeforeMs has
// come, links made before it do not: that is how operators move to another provider.
func (c Credential) HasValidIdentityLink(s *State, relinkBeforeMs int64) bool {
	expired := c.LinkedMs < relinkBeforeMs && relinkBeforeMs <= s.NowMs
	return c.Identity != Identity{} && !expired
}

// ByIdentity returns the credential that holds id, even if its link no longer counts.
func (t Credentials) ByIdentity(id Identity) (Credential, bool) {
	for row := range t.All() {
		if row.Identity == id && id != (Identity{}) {
			return row, true
		}
	}
	return Credential{}, false
}
