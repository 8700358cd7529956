package replay

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"
)

// Limits of a plan. None exceeds the server's limit.
const (
	AgentsMax           = 2000
	PrefixMaxChars      = 24
	agentIDMaxChars     = 64
	ticketIDMaxChars    = 128
	attributeKeyMaxChar = 64
)

// A StepKind is the action of a step. Steps with equal times are played in Kind order.
type StepKind uint8

// The kinds of steps.
const (
	Available StepKind = iota
	Arrive
	Close
	Unavailable
)

// A Step is one request of the replay.
type Step struct {
	At           time.Time // log time
	Kind         StepKind
	SubjectIndex int // index of the agent (Available, Unavailable) or of the ticket
}

// An AgentPlan is one agent of the log.
type AgentPlan struct {
	ID, Name string
	Taken    int           // tickets that the agent took first in the log
	Eligible time.Duration // available time in the log
}

// A TicketPlan is one case of the log.
type TicketPlan struct {
	ID, Case   string
	Address    string // contact address, unique within the run
	Attributes map[string]string
}

// A Plan is the sequence of steps derived from a log. It depends only on the log and the prefix.
type Plan struct {
	Prefix  string
	Agents  []AgentPlan  // in natural order: Value 2 before Value 10
	Tickets []TicketPlan // in order of arrival
	Steps   []Step       // in order
	Taken   int          // tickets that an agent took in the log
}

// NewPlan converts a log into steps. An agent is available from their first to their last event
// of each calendar day in the format's zone, ignoring closings. A case arrives at its first
// event and closes at its last closing event, if any. All ids start with prefix, which must be 1
// to PrefixMaxChars valid id characters.
func NewPlan(log *Log, prefix string) (*Plan, error) {
	if prefix == "" || len(prefix) > PrefixMaxChars || strings.ContainsFunc(prefix, func(r rune) bool { return !isIDRune(r) }) {
		return nil, fmt.Errorf("prefix %q: use 1 to %d of the characters a-z A-Z 0-9 . _ : @ + -", prefix, PrefixMaxChars)
	}
	p := &Plan{Prefix: prefix}
	agents := p.addAgents(log)
	if len(p.Agents) > AgentsMax {
		return nil, fmt.Errorf("the log names %d agents, a team has at most %d members", len(p.Agents), AgentsMax)
	}
	p.addPresence(log, agents)
	tickets := p.addTickets(log)
	p.countTicketsTakenPerAgent(log, agents, tickets)
	slices.SortFunc(p.Steps, func(a, b Step) int {
		return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.SubjectIndex, b.SubjectIndex))
	})
	return p, nil
}

// addAgents returns the index of each resource.
func (p *Plan) addAgents(log *Log) map[string]int {
	index := map[string]int{}
	var names []string
	for _, e := range log.Events {
		if _, ok := index[e.Resource]; !ok && e.Resource != "" {
			index[e.Resource] = 0
			names = append(names, e.Resource)
		}
	}
	sortNames(names)
	ids := newIDGenerator(p.Prefix, agentIDMaxChars)
	for i, name := range names {
		index[name] = i
		p.Agents = append(p.Agents, AgentPlan{ID: ids.uniqueID(name), Name: name})
	}
	return index
}

// sortNames sorts in natural order: case-insensitively, with numbers by value. Ties are broken
// bytewise.
func sortNames(names []string) {
	slices.Sort(names)
	order := collate.New(language.Und, collate.IgnoreCase, collate.Numeric)
	slices.SortStableFunc(names, order.CompareString)
}

// addPresence adds the steps for each agent's days.
func (p *Plan) addPresence(log *Log, agents map[string]int) {
	type day struct {
		agent int
		date  string
	}
	type span struct{ first, last time.Time }
	spans := map[day]span{}
	for _, e := range log.Events {
		if e.Activity == log.Format.Closed {
			continue
		}
		at := e.At
		if log.Format.Zone != nil {
			at = at.In(log.Format.Zone)
		}
		d := day{agents[e.Resource], at.Format(time.DateOnly)}
		s, ok := spans[d]
		if !ok {
			s.first = e.At
		}
		s.last = e.At
		spans[d] = s
	}
	for d, s := range spans {
		p.Steps = append(p.Steps, Step{s.first, Available, d.agent}, Step{s.last, Unavailable, d.agent})
		p.Agents[d.agent].Eligible += s.last.Sub(s.first)
	}
}

// addTickets returns the index of each case.
func (p *Plan) addTickets(log *Log) map[string]int {
	index := map[string]int{}
	ids := newIDGenerator(p.Prefix, ticketIDMaxChars)
	keys := attributeKeys(log)
	closed := map[int]time.Time{}
	for _, e := range log.Events {
		at, ok := index[e.Case]
		if !ok {
			at = len(p.Tickets)
			index[e.Case] = at
			attributes := map[string]string{"log_time": e.At.UTC().Format("2006-01-02T15:04:05.000Z")}
			for column, value := range log.Attributes[e.Case] {
				attributes[keys[column]] = value
			}
			p.Tickets = append(p.Tickets, TicketPlan{ID: ids.uniqueID(e.Case), Case: e.Case, Address: contactPhoneNumber(p.Prefix, at), Attributes: attributes})
			p.Steps = append(p.Steps, Step{e.At, Arrive, at})
		}
		if e.Activity == log.Format.Closed {
			closed[at] = e.At
		}
	}
	for at, when := range closed {
		p.Steps = append(p.Steps, Step{when, Close, at})
	}
	return index
}

// attributeKeys names the attributes after their columns.
func attributeKeys(log *Log) map[string]string {
	columns := map[string]bool{}
	for _, attributes := range log.Attributes {
		for column := range attributes {
			columns[column] = true
		}
	}
	sorted := make([]string, 0, len(columns))
	for column := range columns {
		sorted = append(sorted, column)
	}
	slices.Sort(sorted)
	slugs := newIDGenerator("", attributeKeyMaxChar)
	slugs.taken["log_time"] = true
	keys := map[string]string{}
	for _, column := range sorted {
		keys[column] = slugs.uniqueID(column)
	}
	return keys
}

// contactPhoneNumber returns a phone number for the contact of the nth ticket: six digits derived from
// prefix and eight from n, within the 15 digits of E.164.
func contactPhoneNumber(prefix string, n int) string {
	h := fnv.New32a()
	_, _ = h.Write([]byte(prefix))
	return fmt.Sprintf("+1%06d%08d", h.Sum32()%1_000_000, n)
}

// countTicketsTakenPerAgent counts the tickets that each agent took first in the log.
func (p *Plan) countTicketsTakenPerAgent(log *Log, agents, tickets map[string]int) {
	taken := make([]bool, len(p.Tickets))
	for _, e := range log.Events {
		at := tickets[e.Case]
		if e.Activity != log.Format.Taken || taken[at] || e.Resource == "" {
			continue
		}
		taken[at] = true
		p.Agents[agents[e.Resource]].Taken++
		p.Taken++
	}
}

// idGenerator derives unique ids from names.
type idGenerator struct {
	prefix string
	max    int
	taken  map[string]bool
	last   map[string]int // the last numeric suffix used for each base
}

func newIDGenerator(prefix string, maxChars int) *idGenerator {
	if prefix != "" {
		prefix += "-"
	}
	return &idGenerator{prefix: prefix, max: maxChars, taken: map[string]bool{}, last: map[string]int{}}
}

func isIDRune(r rune) bool {
	return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("._:@+-", r)
}

// uniqueID returns an id for name: lower case, with invalid characters replaced by "-", and a numeric
// suffix if the id is taken.
func (s *idGenerator) uniqueID(name string) string {
	var b strings.Builder
	for _, r := range strings.ToLower(name) {
		if isIDRune(r) {
			b.WriteRune(r)
		} else if b.Len() > 0 && !strings.HasSuffix(b.String(), "-") {
			b.WriteByte('-')
		}
	}
	base := strings.Trim(b.String(), "-")
	if base == "" {
		base = "x"
	}
	for {
		s.last[base]++
		n, tail := s.last[base], ""
		if n > 1 {
			tail = fmt.Sprintf("-%d", n)
		}
		id := s.prefix + base[:min(len(base), s.max-len(s.prefix)-len(tail))] + tail
		if !s.taken[id] {
			s.taken[id] = true
			return id
		}
	}
}
