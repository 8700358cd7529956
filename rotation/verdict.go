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
	verdictCount
)

// verdicts holds the API name of each verdict, and the phrase shown after a skipped member's
// name or after a count.
var verdicts = [verdictCount]struct{ name, phrase string }{
	Eligible:       {"eligible", "eligible"},
	Away:           {"away", "away"},
	InBreak:        {"in_break", "on a break"},
	Unavailable:    {"unavailable", "unavailable"},
	AtCapacity:     {"at_capacity", "at capacity"},
	RateLimited:    {"rate_limited", "rate limited"},
	NoAccess:       {"no_access", "without inbox access"},
	NotOnboarded:   {"not_onboarded", "not onboarded yet"},
	Declined:       {"declined", "already offered this conversation"},
	OffShift:       {"off_shift", "off shift"},
	DrainAllowance: {"drain_allowance", "at the queue drain limit"},
	Excluded:       {"excluded", "excluded as the previous assignee"},
	Settling:       {"settling", "only just available again"},
	Requirement:    {"requirement", "missing a required language, region or skill"},
	Busier:         {"busier", "with more open conversations"},
	Offered:        {"offered", "holding another offer"},
	Skipping:       {"skipping", "skipping this turn"},
	WrapUp:         {"wrap_up", "in wrap-up"},
	Ahead:          {"ahead", "with a higher total in this period"},
	Suspended:      {"suspended", "suspended"},
}

// String returns the name the API uses, or "unknown" for a number that a newer
// version may have written.
func (v Verdict) String() string {
	if v < verdictCount {
		return verdicts[v].name
	}
	return "unknown"
}

// Phrase returns a human-readable description, such as "on a break". The wording may change
// between releases.
func (v Verdict) Phrase() string {
	if v < verdictCount {
		return verdicts[v].phrase
	}
	return "unknown"
}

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
