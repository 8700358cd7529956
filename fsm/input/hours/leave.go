package hours

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// A Feed is a parsed calendar of absences.
type Feed struct {
	events []*calendarEvent
	zone   *time.Location
}

// ParseFeed parses an iCalendar file (RFC 5545), whose all-day events and floating times are in zone. Its error is a *LineError.
func ParseFeed(file string, zone *time.Location) (Feed, error) {
	lines, err := unfoldLines(file)
	if err != nil {
		return Feed{}, err
	}
	events, err := parseCalendarEvents(lines)
	if err != nil {
		return Feed{}, err
	}
	return Feed{slices.DeleteFunc(latestEventVersions(events, zone), func(e *calendarEvent) bool { return e.cancelled }), zone}, nil
}

// A Verdict says whether an event counts as an absence, or why it does not.
type Verdict string

// The verdicts.
const (
	Counted      Verdict = "counted"
	Excluded     Verdict = "excluded"  // has an excluded phrase
	Tentative    Verdict = "tentative" // is a request that has not been approved
	Cancelled    Verdict = "cancelled" // its title says that it was cancelled or declined
	Ambiguous    Verdict = "ambiguous" // has only a first name that several members share
	Yearly       Verdict = "yearly"
	AtWork       Verdict = "at_work"   // has a phrase such as "home office", or Outlook's mark for working elsewhere
	NoMember     Verdict = "no_member" // names no member of the team
	TooShort     Verdict = "too_short" // lasts less than a day, and has no word or mark for leave
	OfColleague  Verdict = "colleague"
	NotLeave     Verdict = "not_leave" // is in a personal calendar, and has no word or mark for leave
	Uncomputable Verdict = "unreadable"
)

// Verdicts lists all verdicts.
var Verdicts = []string{
	string(Counted), string(Excluded), string(Tentative), string(Yearly), string(AtWork), string(NoMember), string(TooShort),
	string(OfColleague), string(NotLeave), string(Uncomputable), string(Cancelled), string(Ambiguous),
}

// A ReadEvent is an event with its verdict.
type ReadEvent struct {
	Title   string
	Verdict Verdict
	People  []string  // the ids of the members whom it names
	Periods []Absence // its occurrences in the requested time; none if it is over

	FitsSeveral bool // it is about several members, or has a name that a member shares with another agent
}

// ReadOptions limit what is read.
type ReadOptions struct {
	After, Before time.Time
	WithUncounted bool // also return the events that do not count
}

// ReadTeam judges each event of a team's calendar. A *LineError means that nothing was read; any other error names an event
// that was skipped.
func (f Feed) ReadTeam(rule *LeaveRule, o ReadOptions) ([]ReadEvent, error) {
	return f.read(o, func(e *calendarEvent) ReadEvent { return rule.readTeamEvent(e, f.zone) })
}

// ReadOwn is ReadTeam for the calendar of one person, who is the only member in rule.
func (f Feed) ReadOwn(owner CalendarOwner, rule *LeaveRule, o ReadOptions) ([]ReadEvent, error) {
	parsed := parseOwner(owner)
	return f.read(o, func(e *calendarEvent) ReadEvent { return ReadEvent{Verdict: rule.judgeOwnEvent(e, parsed, f.zone)} })
}

func (f Feed) read(o ReadOptions, judge func(*calendarEvent) ReadEvent) (list []ReadEvent, skipped error) {
	var spent time.Duration
	for _, e := range f.events {
		read := judge(e)
		read.Title = e.name
		if read.Verdict != Counted && (!o.WithUncounted || spent > MaxRuleTime/2 && e.isRecurring()) {
			continue
		}
		if spent > MaxRuleTime {
			return nil, &LineError{e.line, fmt.Sprintf("expanding recurring events took longer than %v", MaxRuleTime)}
		}
		start := time.Now()
		periods, err := e.absences(f.zone, o.After, o.Before)
		spent += time.Since(start)
		if err != nil && read.Verdict == Counted {
			read.Verdict = Uncomputable
			skipped = fmt.Errorf("skipped the event at line %d: %w", e.line, err)
		}
		read.Periods = periods
		list = append(list, read)
	}
	return list, skipped
}

// A Person is someone whom a calendar can name.
type Person struct {
	ID, Name, Email string
	Spellings       []string
	IsMember        bool // the calendar applies to them; the others only keep their events from being mistaken
}

// A LeaveRule decides which events are absences, and whose.
type LeaveRule struct {
	include, exclude []phrase
	byWord           map[string][]personName // full names and spellings, under their first word
	byFirstName      map[string][]*Person
	byEmail          map[string]*Person
}

type personName struct {
	person *Person
	words  phrase

	isSpelling bool
	isInDoubt  bool // a first name that several members share, which makes none of them absent
}

// A readTitle is what the title of an event says.
type readTitle struct {
	words  phrase
	rest   phrase       // without the substitutes and the names
	named  []personName // without the substitutes
	status Verdict      // "" if the title has none

	namesMemberAsSubstitute bool
}

// NewLeaveRule returns the rule for people, with further phrases that mean leave, and phrases that never do.
func NewLeaveRule(people []Person, include, exclude []string) *LeaveRule {
	r := &LeaveRule{
		include: parsePhrases(include...), exclude: parsePhrases(exclude...),
		byWord: map[string][]personName{}, byFirstName: map[string][]*Person{}, byEmail: map[string]*Person{},
	}
	for i := range people {
		person := &people[i]
		names := parsePhrases(person.Spellings...)
		name, spellings := parsePhrase(person.Name), len(names)
		if len(name) > 1 && len(strings.FieldsFunc(person.Name, isNameSeparator)) > 1 {
			names = append(names, name)
		}
		for at, words := range names {
			r.byWord[words[0]] = append(r.byWord[words[0]], personName{person: person, words: words, isSpelling: at < spellings})
		}
		if first := firstName(person.Name); len(first) > 0 {
			key := strings.Join(first, " ")
			r.byFirstName[key] = append(r.byFirstName[key], person)
		}
		if address := strings.ToLower(person.Email); address != "" && (person.IsMember || r.byEmail[address] == nil) {
			r.byEmail[address] = person
		}
	}
	return r
}

func isNameSeparator(r rune) bool { return strings.ContainsRune(" ,._\u00a0\u3000", r) }

// firstName also understands "Weiss, Dan".
func firstName(name string) phrase {
	if _, given, isInverted := strings.Cut(name, ","); isInverted {
		name = given
	}
	parts := strings.FieldsFunc(name, isNameSeparator)
	if len(parts) == 0 {
		return nil
	}
	return parsePhrase(parts[0])
}

// readTitle finds the absent people.
func (r *LeaveRule) readTitle(e *calendarEvent) readTitle {
	t, all := readTitle{words: parsePhrase(e.name)}, splitClauses(e.name)
	everyone := r.findNamedIn(e, all)
	clauses := withoutSubstitutes(all, everyone)
	t.status = findStatus(all, clauses)
	t.named = r.findAbsentIn(e, clauses)
	if lone := r.findAbsentIn(e, all); len(t.named) == 0 && len(listMembers(lone)) == 1 && coversNobody(all, lone[0]) {
		clauses, t.named = all, lone
	}
	t.rest = withoutNames(joinClauses(clauses), t.named)
	t.namesMemberAsSubstitute = len(listMembers(everyone)) > len(listMembers(r.findNamedIn(e, clauses)))
	return t
}

// findAbsentIn reads a remark in parentheses only if the text before it names nobody. After it, a name needs its own word for leave.
func (r *LeaveRule) findAbsentIn(e *calendarEvent, clauses []clause) []personName {
	headLength := 1 + slices.IndexFunc(clauses, func(c clause) bool { return strings.Contains(c.end, "(") })
	named := r.findNamedIn(e, clauses[:headLength])
	if len(named) == 0 {
		return r.findNamedIn(e, clauses)
	}
	later := slices.DeleteFunc(slices.Clone(clauses[headLength:]), func(c clause) bool { return c.isRemark || !c.words.hasLeaveWord() })
	return append(named, r.findNamedIn(e, later)...)
}

// findNamedIn tries the attendees' addresses, and then the longest full names and the first names.
func (r *LeaveRule) findNamedIn(e *calendarEvent, clauses []clause) (named []personName) {
	title := joinClauses(clauses)
	for _, attendee := range e.attendees {
		person := r.byEmail[strings.TrimPrefix(strings.ToLower(strings.TrimSpace(attendee.value)), "mailto:")]
		if person == nil {
			continue
		}
		for _, name := range parsePhrases(attendee.param("CN"), person.Name) {
			if title.hasName(name) {
				named = append(named, personName{person: person, words: name})
			}
		}
	}
	if len(named) > 0 {
		return named
	}
	for _, word := range title {
		for _, name := range r.byWord[word] {
			if containsAll(title, name.words) && title.hasName(name.words) {
				named = append(named, name)
			}
		}
	}
	named = slices.DeleteFunc(slices.Clone(named), func(name personName) bool { return slices.ContainsFunc(named, name.yieldsTo) })
	for _, subject := range listSubjects(clauses, r.include) {
		if !slices.ContainsFunc(named, func(name personName) bool { return name.words.hasName(subject) }) {
			named = append(named, r.findByFirstName(subject)...)
		}
	}
	return named
}

// yieldsTo reports whether other contains the name, and is longer or an added spelling.
func (n personName) yieldsTo(other personName) bool {
	return other.words.hasName(n.words) && (len(other.words) > len(n.words) || other.isSpelling && !n.isSpelling)
}

// findByFirstName returns everyone with a first name, if a member has it.
func (r *LeaveRule) findByFirstName(first phrase) (named []personName) {
	people := r.byFirstName[strings.Join(first, " ")]
	members := len(slices.DeleteFunc(slices.Clone(people), func(p *Person) bool { return !p.IsMember }))
	if members == 0 {
		return nil
	}
	for _, person := range people {
		named = append(named, personName{person: person, words: first, isInDoubt: members > 1})
	}
	return named
}

func listMembers(named []personName) (ids []string) {
	for _, name := range named {
		if name.person.IsMember {
			ids = append(ids, name.person.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// withoutNames keeps a surname such as Home from being read as a word.
func withoutNames(title phrase, named []personName) phrase {
	for _, name := range named {
		if title.hasName(name.words) {
			title = title.withoutName(name.words)
		}
	}
	return title
}

// ruleOut returns why an event is no absence whomever it names, or "".
func (r *LeaveRule) ruleOut(e *calendarEvent, t readTitle) Verdict {
	switch {
	case t.words.hasAny(r.exclude):
		return Excluded
	case t.status != "":
		return t.status
	case e.tentative || e.busy == "TENTATIVE":
		return Tentative
	case t.words.hasAny(r.include):
		return ""
	case slices.ContainsFunc(e.rules, func(rule string) bool { return strings.Contains(rule, "FREQ=YEARLY") }):
		return Yearly
	case e.busy == "WORKINGELSEWHERE", !e.isMarkedAsLeave() && t.rest.saysAtWork():
		return AtWork
	}
	return ""
}

func (e *calendarEvent) isMarkedAsLeave() bool { return e.busy == "OOF" || e.isNextcloudLeave }

// lastsADay accepts 00:01 to 23:59, as some planners write it, and a day on which the clocks change.
func (e *calendarEvent) lastsADay(zone *time.Location) bool {
	begin, err := parseICSTime(e.begin, e.begin.value)
	if err != nil {
		return true // so that the event is reported as skipped
	}
	length, err := e.wallDuration(begin, zone, zone)
	if begin.zone != nil && !begin.date {
		length, err = e.wallDuration(begin, begin.zone, zone)
	}
	return err != nil || length >= 23*time.Hour
}

func (r *LeaveRule) readTeamEvent(e *calendarEvent, zone *time.Location) ReadEvent {
	t := r.readTitle(e)
	title, named := t.words, t.named
	members := listMembers(slices.DeleteFunc(slices.Clone(named), func(name personName) bool { return name.isInDoubt }))
	read := ReadEvent{Verdict: r.ruleOut(e, t), People: members}
	saysLeave := withoutNames(title, named).hasLeaveWord() || title.hasAny(r.include)
	isMarked := e.isMarkedAsLeave() || parsePhrase(e.categories).hasLeaveWord()
	switch {
	case read.Verdict != "":
	case len(listMembers(named)) == 0:
		read.Verdict = NoMember
	case !saysLeave && !isMarked && !e.lastsADay(zone):
		read.Verdict = TooShort
	case len(members) == 0:
		read.Verdict, read.People, read.FitsSeveral = Ambiguous, listMembers(named), true
	default:
		read.Verdict, read.FitsSeveral = Counted, len(members) > 1 || hasNamesakes(named)
	}
	return read
}

func hasNamesakes(named []personName) bool {
	return slices.ContainsFunc(named, func(a personName) bool {
		return slices.ContainsFunc(named, func(b personName) bool { return a.person != b.person && a.words.hasName(b.words) })
	})
}

// judgeOwnEvent judges an event in a personal calendar, which also has meetings about leave, and the absences of colleagues.
func (r *LeaveRule) judgeOwnEvent(e *calendarEvent, owner parsedOwner, zone *time.Location) Verdict {
	t := r.readTitle(e)
	title, named := t.words, t.named
	if verdict := r.ruleOut(e, t); verdict != "" {
		return verdict
	}
	head := parsePhrase(remarkStart.Split(e.name, 2)[0])
	namesOwner := len(listMembers(named)) > 0
	saysLeave := withoutNames(title, named).hasLeaveWord()
	isIncluded, isLong := title.hasAny(r.include), e.lastsADay(zone)
	isPlainBusy := isLong && slices.Equal(title, phrase{"busy"})
	if !saysLeave && !isIncluded && !isPlainBusy && !e.isMarkedAsLeave() {
		return NotLeave
	}
	if t.namesMemberAsSubstitute || !namesOwner && r.isColleagues(e, owner, head, named) {
		return OfColleague
	}
	if e.isMarkedAsLeave() || isIncluded || isPlainBusy || namesOwner && isLong {
		return Counted
	}
	isOnlyAboutLeave := containsAll(parsePhrase(owner.Name), withoutNames(head, named).subject(nil))
	isFree := e.free || e.busy == "FREE"
	if isOnlyAboutLeave && (namesOwner || head.hasLeaveWord() && (isLong || !isFree)) {
		return Counted
	}
	return NotLeave
}

// isColleagues reports whether an event that does not name the owner in full is a colleague's absence. head is the title without
// its remark. A mark for leave is believed unless the event is plainly about the colleague.
func (r *LeaveRule) isColleagues(e *calendarEvent, owner parsedOwner, head phrase, named []personName) bool {
	title := parsePhrase(e.name)
	if organizer, isInvitation := e.otherOrganizer(owner.CalendarOwner); isInvitation && !title.hasAny(r.include) {
		namesOrganizer := slices.ContainsFunc(organizer, func(word string) bool { return slices.Contains(splitWords(e.name), word) })
		if !e.isMarkedAsLeave() || title.hasLeaveWord() || namesOrganizer {
			return true
		}
	}
	beginsWithColleague := slices.ContainsFunc(named, func(name personName) bool {
		return head.hasName(name.words) && len(head.withoutName(name.words).subject(r.include)) == 0
	})
	switch {
	case beginsWithColleague, owner.isJustColleagueOnLeave(e.name):
		return true
	case e.isMarkedAsLeave(), title.hasAny(coverPhrases):
		return false
	}
	return len(named) > 0 || owner.namesOnlyColleague(splitWords(e.name))
}

// isJustColleagueOnLeave reports whether a title has words for leave, a colleague's name or first name, and nothing else.
func (o parsedOwner) isJustColleagueOnLeave(text string) bool {
	title := parsePhrase(text)
	subject := title.subject(nil)
	if !title.hasLeaveWord() || len(subject) == 0 || containsAll(parsePhrase(o.Name), subject) {
		return false
	}
	return slices.ContainsFunc(o.colleagues, func(name colleagueName) bool {
		return len(name.full) == len(subject) && subject.hasName(name.full) || slices.Equal(subject, name.first)
	})
}
