package verify

// A feature is a guarantee of the server that the checks depend on. Its value is the feature level
// that introduced it. The checker shares no code with the server, so it has its own list.
type feature int

const (
	numberedEvents              feature = 6  // Events are numbered and hold every input of a turn.
	directAssignmentsYield      feature = 7  // An assignment without a turn lets a held-back conversation go first.
	simultaneousTimers          feature = 7  // A colleague's timer of the same instant fires before an agent's comeback.
	checkableOwners             feature = 9  // Events show who owns a contact or an account.
	removedAgentUnavailable     feature = 9  // An agent who is being removed is unavailable in their remaining teams.
	strictQueueOrder            feature = 10 // Queue order also binds reserved conversations and assignments without a turn.
	formerMembersKeepCounts     feature = 10 // A member who leaves and rejoins keeps their counts.
	returnCreditNeedsMissedTurn feature = 10 // A returning member goes next only if they missed a turn.
	returnCreditCountsInTotal   feature = 10 // A turn on a return credit counts in the member's total.
	refundCreditNeedsRival      feature = 10 // A refund's credit is spent only if another member could take the turn.
	ignoredSkipStaysPending     feature = 10 // A planned skip stays pending if no one else could take the turn.
	totalsResetOnChange         feature = 10 // Another strategy, period or time zone clears the totals.
	redistributedMoveOn         feature = 11 // A redistributed conversation avoids its former assignee, also after a snooze or a wait.
	leadsFollowAccess           feature = 12 // The access list of a form's inbox applies to a lead without an inbox.
	sharedMornings              feature = 13 // Simultaneous presence changes precede any turn, and every backlog is queued.
	languageVariants            feature = 14 // An agent with es also has es-MX and es_419.
	handoffsAvoidBot            feature = 14 // After a handoff, the bot gets the turn only if no one else can.
	skipCostsOneTurn            feature = 14 // In the shared ring, a skipping member earns a part of the turn that passes on.
	owedKeepPlace               feature = 16 // A customer who is put back or escalated is served by their oldest unanswered message.
	wokenTransfersAreRouted     feature = 16 // A conversation that was transferred while snoozed is routed when it wakes.
	languageNames               feature = 16 // An agent with de also has German and Deutsch.
	nextRepeats                 feature = 17 // An escalation to the next agent runs again for each silent assignee.
	regionSpellings             feature = 17 // A region matches in any case, and by its country if no member has it.
	longestWaitingFirst         feature = 17 // A queued customer also waits for their owner and their fallback agent.
	putBackInPlace              feature = 17 // After an undo or a supervisor's requeue, the former assignee serves others first.
	undoUncounts                feature = 17 // Undoing an assignment that used no turn takes it off the quota and the total.
	ownersServeInbox            feature = 17 // A contact's owner must be an inbox member, and have the required language and skills.
	peopleTakeOver              feature = 17 // A pending conversation can be claimed from its bot, and the bot's transfer hands it off.
	fullBotsBypassed            feature = 17 // An inbox's bot gets no new conversation at its own limit.
)

// has reports whether the events so far show that f applies. For level 9 they must go back to the
// cluster's creation, so evidence of a higher level does not stand in for it.
func (v *Verifier) has(f feature) bool {
	return f == 7 && v.level7 || f == 9 && v.level9 || f == 10 && v.level10 || f >= 13 && int(f) <= v.shownLevel
}

// mayHave reports whether f applies, or the events that would show the level are missing.
func (v *Verifier) mayHave(f feature) bool {
	return v.has(f) || !v.complete && !v.isLevelShown
}

// learnFeatureLevel notes the levels that e is evidence of. A baseline is too; see loadBaseline.
func (v *Verifier) learnFeatureLevel(e *Event) {
	v.leadForms.recordEvent(e)
	v.isLevelShown = v.isLevelShown || max(e.Data.FoundedAt, e.Data.FeatureLevel) != 0
	v.level7 = v.level7 || e.shownFeatureLevel() >= 7
	v.ownersNamed = v.ownersNamed || e.shownFeatureLevel() >= 9
	v.shownLevel = max(v.shownLevel, e.shownFeatureLevel())
	v.level9 = v.level9 || e.Data.FoundedAt >= 9
	v.level10 = v.level10 || max(e.Data.FoundedAt, e.Data.FeatureLevel) >= 10 || e.reservesForAgent() && e.Data.Routing.QueuedAt != 0
}

// shownFeatureLevel returns the lowest feature level at which the cluster can have written e, or 0 if e does not show it.
func (e *Event) shownFeatureLevel() int {
	level := max(e.Data.FoundedAt, e.Data.FeatureLevel)
	if e.Data.Owner != "" || e.Data.OwnerFrom != nil {
		return max(level, int(checkableOwners))
	}
	return level
}
