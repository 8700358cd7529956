package fsm

// A firing is one occurrence of a trigger. It holds handles, because rows are read only when it
// is processed, after the command, timer or step that caused it.
type firing struct {
	on           string
	conversation ConversationHandle
	contact      ContactHandle
	agent        AgentHandle    // for presence_changed and shift_ended
	schedule     ScheduleHandle // for schedule and shift triggers
	word         string         // the tag, field, form, shift or status, depending on the trigger
	rule         RuleHandle     // for OnRule: the rule to run

	replyDeadline // for waitTriggers: only rules with exactly this deadline match
	origin
	going
}

// An origin is the cause of a firing.
type origin struct {
	because  Event       // the event that caused it
	depth    uint8       // number of rules in the chain that led to it
	begunSeq uint64      // Seq at which that chain started, or 0; later decisions by people are not overridden
	form     string      // the submitted form
	inbox    InboxHandle // for form_submitted: the form's inbox
	ofForm   bool        // a form caused it, so it is about the contact and its lead, never another conversation
	left     bool        // the conversation was left to rules, and must be routed in the end
	named    bool        // already routed to an explicit team or inbox, so a rule must not use a second turn
}

// A going makes a firing resume a waiting run instead of starting one.
type going struct {
	run RunHandle // 0: none
	met bool      // the awaited condition was met
}

// A Missed is a published rule that was evaluated and did not match.
type Missed struct {
	_      struct{} `cbor:",toarray"`
	Rule   RuleHandle
	Failed string // JSON pointer of the first condition that failed
}

// MaxMissed is the maximum number of unmatched rules listed in a decision.
const MaxMissed = 16

// matchRule returns the first rule that matches a firing, and the earlier rules whose conditions
// failed.
func matchRule(s *State, f firing) (rule Rule, missed []Missed, ok bool) {
	return matchRuleAbout(s, f, f.facts(s))
}

// matchRuleAbout is matchRule for a caller that already has the facts.
func matchRuleAbout(s *State, f firing, about facts) (rule Rule, missed []Missed, ok bool) {
	for row := range s.Rules.On(f.on) {
		if !row.Live.On.meets(s, f, about.conversation) || f.rule != 0 && f.rule != row.Handle || f.seconds != 0 && (f.seconds != row.Live.On.ForSeconds || f.clock != row.Live.On.clock(s)) {
			continue
		}
		if !publisherSees(s, row.Handle, row.Edition, about.conversation) {
			continue
		}
		if row.Live.When.met(&about) {
			return row, missed, true
		}
		if len(missed) < MaxMissed {
			missed = append(missed, Missed{Rule: row.Handle, Failed: string(row.Live.When.failed(&about, nil))})
		}
	}
	return Rule{}, missed, false
}

func (f firing) facts(s *State) facts {
	about := facts{state: s, agent: f.agent, form: f.form}
	if f.ofForm && f.conversation == 0 {
		f.conversation = newestOf(s, f.contact) // conditions may read what steps must not change
	}
	if c, ok := s.Conversations.Get(f.conversation); ok {
		about.conversation = &c
		about.contact = customerOf(s, c)
	} else if row, ok := s.Contacts.Get(f.contact); ok {
		about.contact = survivorOf(s, row)
	}
	return about
}
