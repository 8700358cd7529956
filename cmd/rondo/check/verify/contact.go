package verify

import (
	"hash/maphash"
	"slices"
	"strings"
)

// A contact is what the events reveal about a contact who was changed, merged or sent to an owner.
type contact struct {
	owner      string
	ownerKnown ownerKnowledge
	mergedInto string
	mergedFrom []string
}

// An ownerKnowledge says how far contact.owner can be trusted.
type ownerKnowledge int

const (
	ownerAsAtStart ownerKnowledge = iota // no event has changed the contact
	ownerStated
	ownerOmitted // there is none, or the contact is blocked: events omit the owner of a blocked contact
	ownerUnnamed // the change may have come before feature level 9
)

func (v *Verifier) contactByID(id string) *contact {
	c := v.contacts[id]
	if c == nil {
		c = new(contact)
		v.contacts[id] = c
	}
	return c
}

// survivingContact follows merges, because a job moves a merged contact's conversations only later.
func (v *Verifier) survivingContact(id string) string {
	for range len(v.contacts) { // an edited history can have a cycle
		c := v.contacts[id]
		if c == nil || c.mergedInto == "" {
			break
		}
		id = c.mergedInto
	}
	return id
}

// mayBeRenamed reports whether earlier events can have another id for the contact. An erasure replaces an id
// that is an address in every event that is read afterwards.
func mayBeRenamed(contact string) bool { return strings.HasPrefix(contact, "erased-") }

// trackContact follows an event that tells something about a contact's owner.
func (v *Verifier) trackContact(e *Event) {
	switch d := &e.Data; e.Type {
	case "contact.changed", "contact.merged", "contact.erased":
		c := v.contactByID(d.Contact)
		switch c.owner, c.mergedInto = d.Owner, ""; {
		case d.Owner != "", e.Type == "contact.erased":
			c.ownerKnown = ownerStated
		case v.ownersNamed:
			c.ownerKnown = ownerOmitted
		default:
			c.ownerKnown = ownerUnnamed
		}
		if d.Merged != "" {
			v.contactByID(d.Merged).mergedInto, c.mergedFrom = d.Contact, append(c.mergedFrom, d.Merged)
		}
	case "conversation.opened": // nothing is opened for a blocked contact
		if c := v.contacts[d.Contact]; c != nil && c.ownerKnown == ownerOmitted && c.owner == "" {
			c.ownerKnown = ownerStated
		}
	}
}

// checkOwner checks a decision of the kind owner. Where no event states the owner, decisions must agree with each other.
func (v *Verifier) checkOwner(e *Event) (mismatch string, given bool) {
	d, id := e.Data.Decision, v.survivingContact(e.Data.Contact)
	c := v.contactByID(id)
	certain := c.ownerKnown == ownerStated || c.ownerKnown == ownerAsAtStart && v.foundedAt != 0 && !mayBeRenamed(id)
	if !certain && c.ownerKnown == ownerOmitted {
		v.markUncheckable(hiddenContact)
	}
	switch {
	case certain && c.owner == "":
		return "contact " + id + " has no owner", false
	case d.hasNote("deputy_instead"):
		return v.checkAbsence(c.owner), true
	case c.owner == "":
		c.owner = d.recipient()
	case c.owner != d.recipient():
		return "the owner of contact " + id + " is " + c.owner, false
	}
	return "", !certain
}

// A pastAssignment is a hash of a contact, an inbox and an agent who had a conversation of theirs. There is
// one for most conversations, so it is small. A collision can only hide a violation, once in 2^64 pairs.
type pastAssignment uint64

var pastAssignmentSeed = maphash.MakeSeed()

func pastAssignmentOf(contact, inbox, agent string) pastAssignment {
	return pastAssignment(maphash.Comparable(pastAssignmentSeed, [...]string{contact, inbox, agent}))
}

// hasHadContact reports whether the agent was assigned a conversation in the inbox of the contact, or of one that
// was merged into it. certain is false if the history cannot rule it out.
func (v *Verifier) hasHadContact(agent, id, inbox string) (wasAssigned, certain bool) {
	certain = v.foundedAt != 0
	ids := []string{v.survivingContact(id)}
	for i := 0; i < len(ids); i++ {
		if _, wasAssigned := v.pastAssignments[pastAssignmentOf(ids[i], inbox, agent)]; wasAssigned {
			return true, true
		}
		certain = certain && !mayBeRenamed(ids[i])
		if c := v.contacts[ids[i]]; c != nil {
			for _, merged := range c.mergedFrom {
				if !slices.Contains(ids, merged) {
					ids = append(ids, merged)
				}
			}
		}
	}
	return false, certain
}
