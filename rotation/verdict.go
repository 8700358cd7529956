package rotation

// A Verdict is either Eligible or the single reason why a member is skipped. The numbers are
// stored in decision records: never change them, and add new ones at the end.
type Verdict uint8

const (
	Eligible Verdict = iota // can be picked
	Away                    // applies in every team
	InBreak
	Unavailable
	AtCapacity     // has reached a limit on open conversations
	RateLimited    // has reached the team's rate limit
	NoAccess       // has no access to the conversation's inbox
	NotOnboarded   // the account is not set up yet
	Declined       // did not accept an offer in this lap
	OffShift       // reserved
	DrainAllowance // has used up the current allowance of queued conversations
	Excluded       // had the conversation before it was requeued or transferred
	Settling       // available for less than dwell_seconds
	Requirement    // lacks a required language, region or skill
	Busier         // has more open conversations than the picked member
	Offered        // has an unanswered offer
	Skipping       // is skipping this turn
	WrapUp         // is in wrap-up time after closing a conversation
	Ahead          // has a higher total in the period than the picked member
	Suspended      // the account is suspended
	NoAccount      // has no usable account in the ticket system
	NotAdmitted    // the identity provider has rejected the account for its groups
	verdictCount
)

// An attendance says whether a member with a verdict is at work.
type attendance uint8

const (
	present    attendance = iota // at work, and at most busy: becoming eligible is not a return
	absent                       // not at work: a team of absent members is unattended
	notCounted                   // neither: about to return, or the verdict is about one conversation
)

// A directPolicy says what a member with a verdict can get without a turn, for example as an owner.
type directPolicy uint8

const (
	takesNothing directPolicy = iota // counts as unavailable
	keepsOwn                         // as at a rate limit: keeps a conversation that reopens, but gets no new one
	takesDirect                      // counts as available: only the rotation skips the member
)

// An ending says whether the event history shows when a verdict stops applying.
type ending uint8

const (
	endsByEvent ending = iota
	endsByTimer        // and the timer emits no event
)

type verdictProperties struct {
	name       string // in the API
	level      uint32 // the feature level that introduced the verdict
	attendance attendance
	direct     directPolicy
	ending     ending
	phrase     string // shown after a skipped member's name or after a count
}

// verdicts is the only list of skip reasons and their properties. The rows have no field names, so
// that a missing property is a compile error.
var verdicts = [verdictCount]verdictProperties{
	Eligible:       {"eligible", 1, present, takesDirect, endsByEvent, "eligible"},
	Away:           {"away", 1, absent, takesNothing, endsByEvent, "away"},
	InBreak:        {"in_break", 1, absent, takesNothing, endsByEvent, "on a break"},
	Unavailable:    {"unavailable", 1, absent, takesNothing, endsByEvent, "unavailable"},
	AtCapacity:     {"at_capacity", 1, present, takesNothing, endsByEvent, "at capacity"},
	RateLimited:    {"rate_limited", 1, present, keepsOwn, endsByTimer, "rate limited"},
	NoAccess:       {"no_access", 1, notCounted, takesNothing, endsByEvent, "without inbox access"},
	NotOnboarded:   {"not_onboarded", 1, absent, takesNothing, endsByEvent, "not onboarded yet"},
	Declined:       {"declined", 1, notCounted, takesNothing, endsByEvent, "already offered this conversation"},
	OffShift:       {"off_shift", 1, notCounted, takesNothing, endsByTimer, "off shift"},
	DrainAllowance: {"drain_allowance", 1, present, takesDirect, endsByTimer, "at the queue drain limit"},
	Excluded:       {"excluded", 1, notCounted, takesNothing, endsByEvent, "excluded as the previous assignee"},
	Settling:       {"settling", 1, notCounted, takesNothing, endsByTimer, "only just available again"},
	Requirement:    {"requirement", 1, notCounted, takesNothing, endsByEvent, "missing a required language, region or skill"},
	Busier:         {"busier", 1, notCounted, takesNothing, endsByEvent, "with more open conversations"},
	Offered:        {"offered", 1, present, takesNothing, endsByEvent, "holding another offer"},
	Skipping:       {"skipping", 2, notCounted, takesNothing, endsByEvent, "skipping this turn"},
	WrapUp:         {"wrap_up", 8, present, keepsOwn, endsByEvent, "in wrap-up"},
	Ahead:          {"ahead", 8, notCounted, takesNothing, endsByEvent, "with a higher total in this period"},
	Suspended:      {"suspended", 10, absent, takesNothing, endsByEvent, "suspended"},
	NoAccount:      {"no_account", 14, notCounted, takesNothing, endsByTimer, "without an account in the ticket system"},
	NotAdmitted:    {"not_admitted", 17, absent, takesNothing, endsByEvent, "not admitted by the identity provider"},
}

// properties returns v's row. A newer version may have written a number that has none.
func (v Verdict) properties() *verdictProperties {
	if v < verdictCount {
		return &verdicts[v]
	}
	return &unknownVerdict
}

var unknownVerdict = verdictProperties{"unknown", 0, notCounted, takesNothing, endsByEvent, "unknown"}

// String returns the name the API uses, or "unknown" for a number that a newer
// version may have written.
func (v Verdict) String() string { return v.properties().name }

// Phrase returns a human-readable description, such as "on a break". The wording may change
// between releases.
func (v Verdict) Phrase() string { return v.properties().phrase }

// FeatureLevel returns the feature level that introduced v.
func (v Verdict) FeatureLevel() uint32 { return v.properties().level }

// IsPresent reports whether the member is at work, and at most busy. Getting a free slot therefore
// does not count as returning.
func (v Verdict) IsPresent() bool { return v.properties().attendance == present }

// IsAbsent reports whether the member is not at work.
func (v Verdict) IsAbsent() bool { return v.properties().attendance == absent }

// AllowsDirectAssignment reports whether the member is available for an assignment without a turn.
func (v Verdict) AllowsDirectAssignment() bool { return v.properties().direct == takesDirect }

// KeepsOwnConversation reports whether the member keeps a conversation that reopens.
func (v Verdict) KeepsOwnConversation() bool { return v.properties().direct != takesNothing }

// EndsByTimer reports whether v ends at a time that no event shows.
func (v Verdict) EndsByTimer() bool { return v.properties().ending == endsByTimer }

// A Status is an agent's presence status. The numbers are stored in snapshots and in the log.
type Status uint8

const (
	StatusUnavailable Status = iota // the zero value, so a new agent gets no conversations
	StatusAvailable
	StatusAway
	StatusInBreak
	statusCount
)

var statusNames = [statusCount]string{"unavailable", "available", "away", "in_break"}

// String returns the name the API uses.
func (s Status) String() string {
	if s < statusCount {
		return statusNames[s]
	}
	return "unknown"
}

// ParseStatus is the inverse of String.
func ParseStatus(name string) (Status, bool) {
	for i, n := range statusNames {
		if n == name {
			return Status(i), true
		}
	}
	return 0, false
}

// A Policy defines which statuses are eligible in a team.
type Policy uint8

const (
	AssignToAvailable Policy = iota // only available agents
	AssignToNotAway                 // every status except away
	AssignToAnyone                  // status is ignored
	policyCount
)

var policyNames = [policyCount]string{"available", "not_away", "anyone"}

// String returns the name the API uses.
func (p Policy) String() string {
	if p < policyCount {
		return policyNames[p]
	}
	return "unknown"
}

// ParsePolicy is the inverse of String.
func ParsePolicy(name string) (Policy, bool) {
	for i, n := range policyNames {
		if n == name {
			return Policy(i), true
		}
	}
	return 0, false
}

// Judge returns the verdict for a status under a policy. If it is Eligible, the caller goes on
// to check other limits, such as drain allowance and capacity.
func Judge(status Status, policy Policy) Verdict {
	switch {
	case policy == AssignToAnyone, status == StatusAvailable:
		return Eligible
	case status == StatusAway:
		return Away
	case policy == AssignToNotAway:
		return Eligible
	case status == StatusInBreak:
		return InBreak
	default:
		return Unavailable
	}
}
