package fsm

// Limits on one rule. Each has a test.
const (
	MaxRulePlace = 1_000_000
	MaxRuleBytes = 32 << 10 // encoded size of the body
)

// PutRule creates a rule as a draft, or replaces its draft. The published version is unchanged
// until you publish again, but `name` and `place` take effect immediately.
type PutRule struct {
	// The id of the rule.
	ID RuleID `json:"id" cbor:"1,keyasint"`
	// The display name, at most 200 characters.
	Name string `json:"name" cbor:"2,keyasint"`
	// The rule's position in the evaluation order, from 1 to 1000000, lowest first. If omitted, an
	// existing rule keeps its position and a new rule goes last.
	Place *uint32 `json:"place" cbor:"3,keyasint,omitempty"`

	RuleBody `cbor:"4,keyasint"`
}

// Check implements Command.
func (c PutRule) Check() error {
	var check checker
	check.id("/id", string(c.ID))
	check.name("/name", c.Name)
	if c.Place != nil && (*c.Place < 1 || *c.Place > MaxRulePlace) {
		check.add("/place", "out_of_range", "%d is out of range; use 1 to %d (rules with a lower place are evaluated first)", *c.Place, MaxRulePlace)
	}
	c.RuleBody.check(&check, "")
	if n := len(encode(c.RuleBody)); n > MaxRuleBytes {
		check.add("/steps", "too_large", "the rule is %d bytes, and the limit is %d; move some steps to another rule and call it with trigger_rule", n, MaxRuleBytes)
	}
	return check.err()
}

func (c PutRule) target(s *State) Target { return ruleTarget(s, c.ID, true) }

func ruleTarget(s *State, id RuleID, creates bool) Target {
	row, ok := s.Rules.ByID(id)
	return Target{NounRule.String(), string(id), ok, row.Revision, creates}
}

// Supervisors manage rules, because they are responsible for routing.
func (PutRule) allowed(_ *Tx, by Agent) bool    { return by.Role == RoleSupervisor }
func (DeleteRule) allowed(_ *Tx, by Agent) bool { return by.Role == RoleSupervisor }

func (c PutRule) apply(tx *Tx) (Result, error) {
	old, known := tx.Rules.ByID(c.ID)
	if !known && tx.Rules.Count() >= MaxRules {
		return Result{}, reject(TooManyRules, "the limit of %d rules has been reached; delete one first", MaxRules)
	}
	row := old
	if !known {
		gone, _ := tx.Rules.EverByID(c.ID)
		row = Rule{Handle: gone.Handle, ID: c.ID, Place: lastPlace(tx.State)}
	}
	if row.Handle == 0 {
		row.Handle = RuleHandle(tx.mintSmall())
	}
	row.Name, row.Draft = c.Name, c.RuleBody
	if c.Place != nil {
		row.Place = *c.Place
	}
	if !known || !same(row, old) {
		keepRule(tx, row, RuleChanged)
	}
	return Result{Created: !known, Subject: Subject{NounRule, uint64(row.Handle)}}, nil
}

// lastPlace returns the place after the last rule.
func lastPlace(s *State) uint32 {
	for row := range s.Rules.order.Back(rulePlace{place: MaxRulePlace, handle: ^RuleHandle(0)}) {
		return min(row.place+1, MaxRulePlace)
	}
	return 1
}

// keepRule stores a changed rule and emits event.
func keepRule(tx *Tx, row Rule, event Event) {
	row.Revision = tx.Seq
	old, _ := tx.Rules.Get(row.Handle)
	tx.Rules.Put(row)
	startReplyTimersChore(tx, row, old)
	tx.emit(Record{Event: event, Telling: Telling{Ruling: Ruling{Rule: row.Handle, Edition: row.Edition}}}, nil)
}

// DeleteRule deletes a rule, published or not. Its runs end without executing further steps.
// Other rules skip and report a `trigger_rule` step that names it.
//
// If there are many runs, ending them takes several entries.
type DeleteRule struct {
	// The id of the rule.
	ID RuleID `json:"id" cbor:"1,keyasint"`
}

// Check implements Command.
func (c DeleteRule) Check() error {
	var check checker
	check.id("/id", string(c.ID))
	return check.err()
}

func (c DeleteRule) target(s *State) Target { return ruleTarget(s, c.ID, false) }

func (c DeleteRule) apply(tx *Tx) (Result, error) {
	row, ok := tx.Rules.ByID(c.ID)
	if !ok {
		return Result{}, reject(NotFound, "there is no rule %q", c.ID)
	}
	row.Removed = true
	keepRule(tx, row, RuleRemoved)
	disown(tx, row)
	return Result{Subject: Subject{NounRule, uint64(row.Handle)}}, nil
}
