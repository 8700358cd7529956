package verify

// The owner of an account is the agent whom a saved account names, or else the owner of one of its
// contacts. A decision names that account or colleague, and the verifier follows their owners
// through the events. Which contacts are colleagues depends on addresses and fields, which events
// omit, and is taken as given.

// A resourceRef is a contact, saved account, agent, team, inbox or group.
type resourceRef struct{ kind, id string }

// trackOwnership follows an event that can change an owner. Events before feature level 9 name no
// owner, and so leave all of them unknown.
func (v *Verifier) trackOwnership(e *Event) {
	set := func(owned resourceRef, owner string) {
		if _, known := v.owners[owned]; known || owner != "" {
			v.owners[owned] = owner
		}
	}
	switch d := &e.Data; e.Type {
	case "contact.merged":
		set(resourceRef{"contact", d.Merged}, "")
		set(resourceRef{"contact", d.Contact}, d.Owner)
	case "contact.changed", "contact.erased":
		set(resourceRef{"contact", d.Contact}, d.Owner)
	case "account.changed", "account.removed":
		set(resourceRef{"account", d.Account}, d.Owner)
	}
}

// existingOwner returns the owner of owned if that agent is known not to have been removed.
func (v *Verifier) existingOwner(owned resourceRef) string {
	if a := v.agents[v.owners[owned]]; a != nil && a.config != nil && !a.config.Removed {
		return a.id
	}
	return ""
}

// checkAccountOwner checks a decision of the kind account_owner, or returns why it cannot.
func (v *Verifier) checkAccountOwner(e *Event) uncheckableReason {
	from, to := e.Data.OwnerFrom, v.agent(e.Data.Decision.recipient())
	if from == nil && v.has(checkableOwners) {
		v.addViolation(CheckTurns, e, "%s got it as the account's owner, but it names no account or colleague", to.id)
		return ""
	}
	if from == nil {
		return accountOwner
	}
	saved := resourceRef{"account", from.Account}
	source := saved
	if from.Colleague != "" {
		source = resourceRef{"contact", from.Colleague}
	}
	owner, known := v.owners[source]
	switch own, named := v.existingOwner(resourceRef{"contact", e.Data.Contact}), v.existingOwner(saved); {
	case own != "":
		v.addViolation(CheckTurns, e, "%s got it as the account's owner, but the contact has the owner %s", to.id, own)
	case named != "" && named != to.id:
		v.addViolation(CheckTurns, e, "%s got it as the account's owner, but the owner of account %s is %s", to.id, saved.id, named)
	case !known && (!v.has(checkableOwners) || mayBeRenamed(from.Colleague)):
		v.owners[source] = to.id // later decisions must agree
		return missingStart
	case owner != to.id:
		v.addViolation(CheckTurns, e, "%s got it as the account's owner, but the owner of %s %s is %s", to.id, source.kind, source.id, agentOrNobody(owner))
	case to.config != nil && to.config.Removed:
		v.addViolation(CheckTurns, e, "%s got it as the account's owner, but was removed", to.id)
	}
	return ""
}
