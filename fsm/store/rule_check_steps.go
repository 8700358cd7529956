package store

import (
	"slices"
	"strconv"
	"strings"
)

// checkExactlyOne checks that exactly one of the fields is set. Build the arguments with
// fieldIfSet.
func (w *stepValidator) checkExactlyOne(pointer string, members ...string) {
	given := slices.DeleteFunc(slices.Clone(members), func(m string) bool { return strings.HasPrefix(m, "-") })
	names := make([]string, 0, len(members))
	for _, m := range members {
		names = append(names, strings.TrimPrefix(m, "-"))
	}
	switch len(given) {
	case 1:
	case 0:
		w.check.Add(pointer, "required", "exactly one of %s is required", strings.Join(names, ", "))
	default:
		w.check.Add(pointer+"/"+given[1], "ambiguous", "specify only one of %s, not both %s and %s", strings.Join(names, ", "), given[0], given[1])
	}
}

// fieldIfSet returns a field name for checkExactlyOne, prefixed with "-" if the field is not set.
func fieldIfSet(name string, is bool) string {
	if is {
		return name
	}
	return "-" + name
}

// rejectIfInapplicable reports an error if a field is set although it does not apply (is is false).
func (w *stepValidator) rejectIfInapplicable(is, set bool, pointer, format string, args ...any) {
	if set && !is {
		w.check.Add(pointer, "unexpected", format, args...)
	}
}

func (w *stepValidator) checkOptionalID(pointer, id string) {
	if id != "" {
		w.check.CheckID(pointer, id)
	}
}

// checkSeconds validates a step's duration.
func (w *stepValidator) checkSeconds(pointer string, seconds uint32, minimum uint32, limit uint32) {
	switch {
	case seconds == 0 && minimum > 0:
		w.check.Add(pointer, "required", "a number of seconds from %d to %d is required", minimum, limit)
	case seconds > limit:
		w.check.Add(pointer, "out_of_range", "%d is out of range; it must be from %d to %d", seconds, minimum, limit)
	}
}

func (a *AssignStep) checkStep(w *stepValidator, at string, depth int) {
	w.checkExactlyOne(at, fieldIfSet("agent", a.Agent != ""), fieldIfSet("team", a.Team != ""), fieldIfSet("owner", a.Owner),
		fieldIfSet("field", a.Field != ""), fieldIfSet("nobody", a.Nobody))
	w.checkOptionalID(at+"/agent", string(a.Agent))
	w.checkOptionalID(at+"/team", string(a.Team))
	w.checkOptionalID(at+"/field", a.Field)
	isTeam, isAgent := a.Team != "", a.Agent != "" || a.Owner || a.Field != ""
	a.AssignTeam.checkStep(w, at, isTeam)
	ofSomebody := func(set bool, member string) {
		w.rejectIfInapplicable(isTeam || isAgent, set, at+"/"+member, "allowed only when assigning to an agent or a team; omit it")
	}
	ofSomebody(a.OnlyAvailable, "only_available")
	ofSomebody(a.KeepOpen, "keep_open")
	ofSomebody(a.FewerThan > 0, "fewer_than")
	if a.FewerThan > MaxFewerThan {
		w.check.Add(at+"/fewer_than", "out_of_range", "%d is out of range; it must be from 1 to %d", a.FewerThan, MaxFewerThan)
	}
	w.rejectIfInapplicable(isTeam, a.WithinSeconds > 0, at+"/within_seconds", "allowed only when assigning to a team, where the conversation can be queued; omit it")
	w.checkSeconds(at+"/within_seconds", a.WithinSeconds, 0, MaxSeconds)
	ofSomebody(len(a.Otherwise) > 0, "otherwise")
	w.checkSteps(a.Otherwise, at+"/otherwise", depth+1)
}

var assignToValues = []string{"available", "not_away", "anyone"}

// stepStrategies lists the strategies that an assign step can request.
var stepStrategies = []string{"round_robin", "least_open", "weighted"}

// checkStep validates the rotation overrides of an assign step.
func (a *AssignTeam) checkStep(w *stepValidator, at string, isTeam bool) {
	for _, member := range []struct {
		name string
		set  bool
	}{
		{"strategy", a.Strategy != ""}, {"assign_to", a.AssignTo != ""}, {"requires", a.Requires != nil},
		{"match", len(a.Match) > 0}, {"ignore_limits", a.IgnoreLimit}, {"on_shift", a.Schedule != ""},
	} {
		w.rejectIfInapplicable(isTeam, member.set, at+"/"+member.name, "allowed only when assigning to a team; omit it")
	}
	w.check.CheckOneOf(at+"/strategy", a.Strategy, stepStrategies...)
	w.check.CheckOneOf(at+"/assign_to", a.AssignTo, assignToValues...)
	w.checkOptionalID(at+"/on_shift", string(a.Schedule))
	a.Requires.Check(w.check, at+"/requires")
	if len(a.Match) > 2 {
		w.check.Add(at+"/match", "too_many", "%d entries, but only language and region can be matched", len(a.Match))
		return
	}
	for i, name := range a.Match {
		pointer := at + "/match/" + strconv.Itoa(i)
		switch {
		case name != "language" && name != "region":
			w.check.Add(pointer, "unknown_value", "%q is not one of language, region", TruncateText(name))
		case slices.Contains(a.Match[:i], name):
			w.check.Add(pointer, "duplicate", "%q is listed twice", name)
		case name == "language" && a.Requires.OrZero().Language != "", name == "region" && a.Requires.OrZero().Region != "":
			w.check.Add(pointer, "ambiguous", "requires already sets the %s; use either requires or match for it", name)
		}
	}
}

func (t *TagStep) checkStep(w *stepValidator, at string, _ int) {
	w.check.CheckID(at+"/tag", t.Tag)
	w.check.CheckOneOf(at+"/of", t.Of, ofTheConversation, OfTheContact)
}

func (f *FieldStep) checkStep(w *stepValidator, at string, _ int) {
	w.check.CheckID(at+"/field", f.Field)
	w.check.CheckText(at+"/value", f.Value, MaxAttributeRunes)
}

func (p *PriorityStep) checkStep(w *stepValidator, at string, _ int) {
	if p.Priority > MaxPriority {
		w.check.Add(at+"/priority", "out_of_range", "%d is out of range; it must be from 0 (normal) to %d", p.Priority, MaxPriority)
	}
}

func (m *MoveStep) checkStep(w *stepValidator, at string, _ int) {
	w.checkExactlyOne(at, fieldIfSet("inbox", m.Inbox != ""), fieldIfSet("team", m.Team != ""))
	w.checkOptionalID(at+"/inbox", string(m.Inbox))
	w.checkOptionalID(at+"/team", string(m.Team))
}

func (m *MessageStep) checkStep(w *stepValidator, at string, _ int) {
	CheckMessageTemplate(w.check, at+"/template", m.Template)
}

func (c *CommentStep) checkStep(w *stepValidator, at string, _ int) {
	w.check.CheckIDUpTo(at+"/note", c.Note, MaxLongIDBytes)
}

func (n *NotifyStep) checkStep(w *stepValidator, at string, _ int) {
	w.checkExactlyOne(at, fieldIfSet("agent", n.Agent != ""), fieldIfSet("assignee", n.Assignee), fieldIfSet("supervisors", n.Supervisors != ""))
	w.checkOptionalID(at+"/agent", string(n.Agent))
	w.checkOptionalID(at+"/supervisors", string(n.Supervisors))
}

func (f *FollowStep) checkStep(w *stepValidator, at string, _ int) {
	w.check.CheckID(at+"/agent", string(f.Agent))
}

func (*PlainStep) checkStep(*stepValidator, string, int) {}

func (s *SnoozeStep) checkStep(w *stepValidator, at string, _ int) {
	w.checkSeconds(at+"/seconds", s.Seconds, 1, MaxSeconds)
}

func (b *BranchStep) checkStep(w *stepValidator, at string, depth int) {
	if b.If == nil {
		w.check.Add(at+"/if", "required", "a condition is required")
	}
	b.If.Check(w.check, at+"/if")
	if len(b.Then)+len(b.Else) == 0 {
		w.check.Add(at, "required", `both branches are empty; add steps to "then" or "else"`)
	}
	w.checkSteps(b.Then, at+"/then", depth+1)
	w.checkSteps(b.Else, at+"/else", depth+1)
}

func (s *WaitStep) checkStep(w *stepValidator, at string, _ int) {
	w.checkExactlyOne(at, fieldIfSet("seconds", s.Seconds != 0), fieldIfSet("schedule", s.Schedule != ""))
	w.checkSeconds(at+"/seconds", s.Seconds, 0, MaxSeconds)
	w.checkOptionalID(at+"/schedule", string(s.Schedule))
	w.rejectIfInapplicable(s.Schedule != "", s.Until != "", at+"/until", "allowed only when waiting for a schedule; omit it")
	w.check.CheckOneOf(at+"/until", s.Until, "opened", "closed")
}

func (j *JumpStep) checkStep(w *stepValidator, at string, _ int) {
	if j.To == "" {
		w.check.Add(at+"/to", "required", "the label of a step is required")
		return
	}
	w.jumps = append(w.jumps, jumpRef{at + "/to", j.To})
}

func (r *RuleStep) checkStep(w *stepValidator, at string, _ int) {
	w.check.CheckID(at+"/rule", string(r.Rule))
}

func (h *WebhookStep) checkStep(w *stepValidator, at string, depth int) {
	CheckWebhookURL(w.check, at+"/url", h.URL)
	if h.TimeoutSeconds > MaxWebhookSeconds {
		w.check.Add(at+"/timeout_seconds", "out_of_range", "%d is out of range; it must be from 1 to %d", h.TimeoutSeconds, MaxWebhookSeconds)
	}
	if h.Retries > MaxWebhookRetries {
		w.check.Add(at+"/retries", "out_of_range", "%d is out of range; it must be from 0 to %d", h.Retries, MaxWebhookRetries)
	}
	if len(h.Save) > MaxWebhookSaved {
		w.check.Add(at+"/save", "too_many", "%d items, but at most %d are allowed", len(h.Save), MaxWebhookSaved)
	} else {
		for _, saved := range SortedAttributes(h.Save) {
			pointer := FieldPointer(at+"/save", saved.Name)
			w.check.CheckID(pointer, saved.Name)
			if saved.Value == "" {
				w.check.Add(pointer, "required", "the name of the response field to save is required")
			}
			w.check.CheckText(pointer, saved.Value, MaxResponseFieldBytes)
		}
	}
	w.checkSteps(h.Otherwise, at+"/otherwise", depth+1)
}

// CheckWebhookURL validates a URL without net/url, whose rules can change between Go versions.
// Nodes of different releases must reach the same result.
func CheckWebhookURL(check *Validator, pointer, url string) {
	rest, secure := strings.CutPrefix(url, "https://")
	plain := false
	if !secure {
		rest, plain = strings.CutPrefix(url, "http://")
	}
	host := rest
	if end := strings.IndexAny(rest, "/?"); end >= 0 {
		host = rest[:end]
	}
	name := host
	if before, port, found := strings.Cut(host, ":"); found {
		name = before
		if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 {
			name = ""
		}
	}
	switch {
	case url == "":
		check.Add(pointer, "required", "a URL is required, such as https://example.com/score")
	case len(url) > MaxWebhookURLBytes:
		check.Add(pointer, "too_long", "%d bytes, but at most %d are allowed", len(url), MaxWebhookURLBytes)
	case strings.IndexFunc(url, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune("\"#<>\\^`{|}", r) }) >= 0:
		check.Add(pointer, "characters", "the URL must be ASCII without spaces, quotes or #; percent-encode other characters as %%XX")
	case !secure && !plain:
		check.Add(pointer, "url", "the URL must start with https:// or http://")
	case strings.Contains(host, "@"):
		check.Add(pointer, "url", "the URL must not contain a user name or password; requests are signed instead")
	case name == "" || strings.IndexFunc(name, func(r rune) bool { return !isHostRune(r) }) >= 0:
		check.Add(pointer, "url", "the URL needs a host name and may have a port, such as https://example.com:8443/score")
	}
}

func isHostRune(r rune) bool {
	return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '-'
}
