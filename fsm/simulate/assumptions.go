package simulate

import (
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// An assumptionList collects the assumptions behind a result.
type assumptionList struct {
	list []Assumption
	// hideCounts is set for a caller who sees only some conversations. The counts are those of the whole
	// cluster, so an assumption that applied is listed without its count. It then has a code of its own,
	// so that no client reads its value of 0 as a count.
	hideCounts bool
}

func (l *assumptionList) add(applies bool, code, text string) {
	if applies {
		l.list = append(l.list, Assumption{code, 0, text})
	}
}

func (l *assumptionList) addDuration(code string, ms int64, format string) {
	if ms > 0 {
		rounded := max((time.Duration(ms) * time.Millisecond).Round(time.Second), time.Second)
		l.list = append(l.list, Assumption{code, int64(rounded / time.Second), fmt.Sprintf(format, rounded)})
	}
}

func (l *assumptionList) addCount(code string, n int, text string) {
	if l.hideCounts {
		l.add(n > 0, code+"_uncounted", text+": at least one (the cluster-wide count is hidden).")
	} else if n > 0 {
		l.list = append(l.list, Assumption{code, int64(n), fmt.Sprintf("%s: %d.", text, n)})
	}
}

// listAssumptions returns the assumptions of the runs whose counts n combines.
func listAssumptions(h *History, q CompareOptions, n replayDeviationCounts) []Assumption {
	l := &assumptionList{hideCounts: q.CanSee != nil}
	l.addAboutPeople(h, q.Model, n)
	l.add(q.Draft != nil && h.origin != StartLog, "draft", "The draft applies from the start of the period. Other recorded changes are made when they really were.")
	l.add(q.Draft != nil && len(q.Draft.Like) > 0, "like", "New agents come and go with the agents whose presence they were given.")
	l.add(n.rescheduled > 0, "rescheduled", "Agents whose shifts the draft changes follow the new shifts. Their recorded presence applies only while they are on a shift.")
	l.add(len(h.calls) > 0, "webhooks", "Webhook steps get the response that they really got, after the same time.")
	l.add(rulesReadMessages(h.start) || rulesReadMessages(h.Current) || q.Draft != nil && rulesReadMessages(q.Draft.State), "message_text",
		"Rules see only the subject and first message of the previews that are still kept, each conversation's latest channel, "+
			"and whether it is now marked as a reply to an automatic message.")
	l.add(h.ignoresRuleScope(q.Draft), "rule_scope", "Rules run on all conversations, even if their publisher's token or role is limited to some inboxes or teams.")
	l.add(h.rebuilt, "rebuilt_start", "The history has no saved state before this period. Queues and rotations are rebuilt from events; quotas, totals, "+
		"credits, skips and waiting rule runs start empty, and today's cluster-wide settings apply.")
	l.addCount("inferred", h.inferred, "Requests from help desks and from earlier releases, which are inferred from their events")
	l.addCount("deleted_data", h.deleted, "Erased contacts and deleted accounts, whose tags, fields and domains are inferred from the decisions about them")
	l.addCount("borrowed", n.borrowed, "Conversations that nobody really handled, and that take as long as the one before them")
	l.addCount("dropped", n.dropped, "Claims, manual assignments, requeues and refunds that were left out, because the conversation was routed differently")
	l.addCount("unknown_webhooks", n.unknown, "Webhook steps that time out, because no response is recorded")
	l.addCount("rejected", n.rejected, "Recorded requests that the simulation rejected")
	return l.list
}

func (l *assumptionList) addAboutPeople(h *History, model Model, n replayDeviationCounts) {
	l.add(true, "times", "Customers arrive, and agents come and go, when they really did.")
	l.add(true, "work", "Accepting, replying and closing take as long after the assignment as they really did, regardless of the assignee and their workload.")
	l.add(model.FixedClosing, "fixed_closing", "As an exception, conversations close when they really did, however late they were assigned.")
	l.add(h.hasManualDecisions, "manual", "Transfers are repeated. Claims, manual assignments and requeues are repeated if the conversation has the same assignee.")
	l.add(n.answeredOffers > 0, "offer_responses", "An offer is accepted, declined or missed as the conversation's real offer was, even if it goes to another agent.")
	switch {
	case n.assumedOffers == 0:
	case h.behavior.acceptFitted:
		l.addDuration("offer_median", h.behavior.acceptMs, "Offers without a recorded response are accepted after %s, the median of the period.")
	default:
		l.addDuration("offer_default", h.behavior.acceptMs, "The period has no accepted offer, so offers are assumed to be accepted after %s.")
	}
	l.add(n.paused > 0, "resume", "An agent who is paused after missed offers resumes when they really next responded to an offer or changed their presence.")
	l.addDuration("patience", model.PatienceMs, "Customers who have to wait longer than they really did give up after another %s on average.")
	l.add(model.PatienceMs <= 0, "no_patience_limit", "Customers who were served never give up, however long they wait.")
	l.addDuration("wrap_up", model.WrapUpMs, "A conversation keeps its slot for %s of wrap-up.")
	l.addDuration("absence_gap", h.behavior.absenceGapMs, "The log has no presence. An agent who takes no call for %s counts as absent.")
	l.add(h.behavior.tickets, "working_day", "The log has no presence. An agent counts as available from their first to their last event of each day.")
}

// ignoresRuleScope reports whether a replayed rule may be limited to what its publisher can see. Replays run
// without access control, so they apply no such limit.
func (h *History) ignoresRuleScope(d *Draft) bool {
	for version := range h.start.RuleVersions.All() {
		if version.Publisher != nil || h.rebuilt && mayBeScoped(h.Current, version.Rule, version.Version) {
			return true
		}
	}
	return h.publishedScopedRule || d != nil && slices.ContainsFunc(d.Changed, func(changed store.ResourceRef) bool {
		if changed.Kind != store.ResourceRule {
			return false
		}
		rule, _ := d.State.Rules.Get(store.RuleHandle(changed.Handle))
		return !rule.Removed && rule.Live != nil && mayBeScoped(d.State, rule.Handle, rule.Version)
	})
}

// mayBeScoped reports whether a rule's published version has a limited publisher. The publisher of a
// version that was replaced is no longer known.
func mayBeScoped(s *store.State, rule store.RuleHandle, number uint64) bool {
	version, kept := s.RuleVersions.Get(store.RuleVersionKey{Rule: rule, Version: number})
	return version.Publisher != nil || !kept && s.Settings.AccessControlOn
}

// combine returns the larger of each count.
func (n replayDeviationCounts) combine(o replayDeviationCounts) replayDeviationCounts {
	return replayDeviationCounts{
		rejected: max(n.rejected, o.rejected), dropped: max(n.dropped, o.dropped), unknown: max(n.unknown, o.unknown), borrowed: max(n.borrowed, o.borrowed),
		displaced: max(n.displaced, o.displaced), answeredOffers: max(n.answeredOffers, o.answeredOffers), assumedOffers: max(n.assumedOffers, o.assumedOffers),
		paused: max(n.paused, o.paused), rescheduled: max(n.rescheduled, o.rescheduled),
	}
}

// rulesReadMessages reports whether a published rule tests something about messages that events do not record.
func rulesReadMessages(s *store.State) bool {
	if s == nil {
		return false
	}
	unrecorded := func(f store.ConditionField) bool {
		return f.ReadsPreview() || f.Name == store.AutomaticReplyField || f.Name == "conversation.last_channel"
	}
	branches := func(in store.Instruction) bool {
		return in.Step.Branch != nil && in.Step.Branch.If.HasField(unrecorded)
	}
	for rule := range s.Rules.All() {
		if live := rule.Live; live != nil && (live.When.HasField(unrecorded) || slices.ContainsFunc(store.NewRuleProgram(live.Steps), branches)) {
			return true
		}
	}
	return false
}
