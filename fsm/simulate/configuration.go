package simulate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
)

// A RevisionTranslator returns the command that gives a resource the configuration of a revision. The API
// provides it from its views, so a new field needs no code here.
type RevisionTranslator func(store.Revision) (fsm.Command, error)

// ChangedResource returns the resource that a record reports as changed, if it affects routing.
func ChangedResource(rec *store.Record) (store.ResourceRef, bool) {
	switch rec.Event {
	case store.AgentChanged, store.AgentRemoved:
		return store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(rec.Agent)}, rec.Conversation == 0
	case store.GroupChanged, store.GroupRemoved:
		return store.ResourceRef{Kind: store.ResourceGroup, Handle: uint64(rec.Group)}, rec.Conversation == 0
	case store.TeamChanged, store.TeamRemoved:
		return store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(rec.Team)}, rec.Conversation == 0
	case store.InboxChanged:
		return store.ResourceRef{Kind: store.ResourceInbox, Handle: uint64(rec.Inbox)}, rec.Conversation == 0
	case store.AccountChanged, store.AccountRemoved:
		return store.ResourceRef{Kind: store.ResourceAccount, Handle: uint64(rec.Account)}, true
	case store.ScheduleChanged, store.ScheduleRemoved:
		return store.ResourceRef{Kind: store.ResourceSchedule, Handle: uint64(rec.Schedule)}, true
	case store.RuleChanged, store.RuleRemoved, store.RuleIsPublished, store.RuleIsPaused:
		return store.ResourceRef{Kind: store.ResourceRule, Handle: uint64(rec.Rule)}, true
	default:
		return store.ResourceRef{}, false
	}
}

// revisionAt returns the revision of a resource that was in force after seq. With orOldest, a resource
// that has none gets its oldest one.
func revisionAt(s *store.State, resource store.ResourceRef, seq uint64, orOldest bool) (store.Revision, bool) {
	if r, ok := s.Revisions.CurrentAt(resource, seq); ok {
		return r, true
	}
	kept := slices.Collect(s.Revisions.OfResource(resource))
	if len(kept) == 0 {
		return s.CurrentRevision(resource)
	}
	// Only rules, accounts and contacts lose revisions while their events are retained.
	return kept[0], orOldest || (resource.Kind == store.ResourceRule || resource.Kind == store.ResourceAccount) && len(kept) == store.MaxRevisions
}

// A configurationRow is what all configuration rows have in common.
type configurationRow struct {
	id      string
	removed bool
	remove  fsm.Command
}

func decodeConfigurationRow(r store.Revision) configurationRow {
	switch r.Kind {
	case store.ResourceAgent:
		row, _ := store.DecodeRevisionRow[store.Agent](r)
		return configurationRow{string(row.ID), row.Removed, fsm.DeleteAgent{ID: row.ID}}
	case store.ResourceGroup:
		row, _ := store.DecodeRevisionRow[store.Group](r)
		return configurationRow{string(row.ID), row.Removed, fsm.DeleteGroup{ID: row.ID}}
	case store.ResourceTeam:
		row, _ := store.DecodeRevisionRow[store.Team](r)
		return configurationRow{string(row.ID), row.Removed, fsm.DeleteTeam{ID: row.ID}}
	case store.ResourceInbox:
		row, _ := store.DecodeRevisionRow[store.Inbox](r)
		return configurationRow{string(row.ID), row.Removed, fsm.DeleteInbox{Inbox: row.ID}}
	case store.ResourceAccount:
		row, _ := store.DecodeRevisionRow[store.Account](r)
		return configurationRow{string(row.ID), row.Removed, fsm.DeleteAccount{ID: row.ID}}
	case store.ResourceSchedule:
		row, _ := store.DecodeRevisionRow[store.Schedule](r)
		return configurationRow{string(row.ID), row.Removed, fsm.DeleteSchedule{ID: row.ID}}
	default:
		row, _ := store.DecodeRevisionRow[store.Rule](r)
		return configurationRow{string(row.ID), row.Removed, fsm.DeleteRule{ID: row.ID}}
	}
}

// changedRevision returns the revision of the resource that a request changed or removed.
func (r *historyReader) changedRevision(q request) (store.Revision, bool) {
	rec := cmp.Or(q.findEvent(store.AgentRemoved, store.GroupRemoved, store.TeamRemoved), q.findRecord(func(rec *store.Record) bool {
		_, changed := ChangedResource(rec)
		return changed
	}))
	if rec == nil || rec.Seq != q.records[0].Seq {
		return store.Revision{}, false
	}
	resource, _ := ChangedResource(rec)
	revision, _ := revisionAt(r.now, resource, rec.Seq, true)
	return revision, len(revision.Row) > 0
}

// readAsRecorded reads a request that can be sent again as it is.
func (r *historyReader) readAsRecorded(q request) {
	actor, command := q.actor(), q.command
	revision, revised := r.changedRevision(q)
	r.addInput(q, func(run *replay) {
		if revised && run.draft.replaces(revision) {
			return
		}
		run.repeat(actor, command)
		if revised && run.draft.changes(revision) {
			_ = run.applyRevision(revision) // restores the draft's fields, unless they now name something that is gone
		}
	})
}

// readRevision reads a request that its revision describes.
func (r *historyReader) readRevision(q request) {
	revision, revised := r.changedRevision(q)
	if !revised {
		return
	}
	if rec := q.findEvent(store.AccountChanged); rec != nil && revision.Revision > rec.Seq {
		r.readDeletedAccount(q, rec)
		return
	}
	_, onlyDraft := q.command.(fsm.PutRule)
	r.addInput(q, func(run *replay) {
		switch {
		case run.draft.replaces(revision):
		case onlyDraft:
			rule, _ := store.DecodeRevisionRow[store.Rule](revision)
			run.repeat(system, putRule(rule, rule.Draft))
		case run.applyRevision(revision) != nil:
			run.counts.rejected++
		}
	})
}

// readAccountSettings adds the latest change of the account settings, which has no event, before the first
// record that follows it.
func (r *historyReader) readAccountSettings(next *store.Record) {
	if a := r.now.Settings.Accounts; r.accountsRevision < a.Revision && a.Revision <= next.Seq {
		r.accountsRevision = a.Revision
		r.inputs = append(r.inputs, globalInput{next.TimeMs, r.order, func(run *replay) {
			run.repeat(system, fsm.PutAccountSettings{Field: a.Field, Free: a.Free, Business: a.Business})
		}})
	}
}

// configurationInput returns the input for a recorded change of configuration, or nil.
func (read *historyReader) configurationInput(rec *store.Record) func(*replay) {
	now := read.now
	var revisions []store.Revision
	if resource, changed := ChangedResource(rec); changed {
		r, _ := revisionAt(now, resource, rec.Seq, true)
		revisions = append(revisions, r)
	} else if rec.Event == store.RulesOrdered {
		for rule := range now.Rules.All() {
			if r, ok := now.Revisions.CurrentAt(store.ResourceRef{Kind: store.ResourceRule, Handle: uint64(rule.Handle)}, rec.Seq); ok && r.Revision == rec.Seq {
				revisions = append(revisions, r)
			}
		}
	}
	if len(revisions) == 0 {
		return nil
	}
	var special fsm.Command // the request, if a revision does not say enough
	if rec.Event == store.AgentRemoved {
		special = read.removalCommand(rec)
	}
	return func(r *replay) {
		for _, revision := range revisions {
			switch {
			case r.draft.replaces(revision):
			case special != nil:
				r.tryApply(system, special)
			case r.applyRevision(revision) != nil:
				r.counts.rejected++
			}
		}
	}
}

func (r *replay) commandForRevision(revision store.Revision) fsm.Command {
	c, err := r.translate(revision)
	if err != nil {
		r.Fail(fmt.Errorf("replay revision %d of a %s: %w", revision.Revision, revision.Kind, err))
	}
	return c
}

// completeAgentCommand adds what a revision holds beyond the body of a PUT: a return, and the issuer's rejection.
func (r *replay) completeAgentCommand(c fsm.Command, revision store.Revision) []fsm.Command {
	put, isPut := c.(fsm.PutAgent)
	row, err := store.DecodeRevisionRow[store.Agent](revision)
	if !isPut || err != nil {
		return []fsm.Command{c}
	}
	simulated, _ := r.State.AgentIncludingRemoved(put.ID)
	put.Restore = simulated.Removed && r.State.Has(feature.ExplicitAgentRestores)
	switch {
	case row.NotAdmitted == simulated.NotAdmitted:
		return []fsm.Command{put}
	case row.NotAdmitted:
		return []fsm.Command{put, fsm.RejectSignOn{ID: put.ID, Reason: store.SignOnNotAdmitted}}
	default:
		return []fsm.Command{put, fsm.DismissSignOnRejection{ID: put.ID}}
	}
}

// applyRevision gives a resource the configuration of a revision.
func (r *replay) applyRevision(revision store.Revision) *store.Rejection {
	var commands []fsm.Command
	switch of := decodeConfigurationRow(revision); {
	case of.removed:
		if rejection := r.Apply(system, of.remove).Rejection; rejection != nil && rejection.Reason != store.NotFound {
			return rejection
		}
	case revision.Kind == store.ResourceRule:
		commands = ruleCommands(revision)
	default:
		commands = append(commands, r.withoutRecordedClosing(r.commandForRevision(revision)))
	}
	if revision.Kind == store.ResourceAgent && len(commands) == 1 {
		commands = r.completeAgentCommand(commands[0], revision)
	}
	for _, c := range commands {
		if put, ok := c.(fsm.PutSchedule); ok {
			put.Ahead = horizonAt(r.State, put.Zone, put.Hours(r.State), r.NowMs)
			c = put
		}
		if c == nil {
			break
		}
		if rejection := r.Apply(system, c).Rejection; rejection != nil {
			return rejection
		}
	}
	return nil
}

func ruleCommands(revision store.Revision) []fsm.Command {
	rule, _ := store.DecodeRevisionRow[store.Rule](revision)
	commands := []fsm.Command{putRule(rule, *cmp.Or(rule.Live, &rule.Draft))}
	if rule.Live != nil {
		commands = append(commands, fsm.PublishRule{ID: rule.ID})
	}
	if rule.State == store.RulePaused {
		commands = append(commands, fsm.PauseRule{ID: rule.ID})
	}
	return append(commands, putRule(rule, rule.Draft))
}

func putRule(rule store.Rule, body store.RuleBody) fsm.PutRule {
	return fsm.PutRule{ID: rule.ID, Name: rule.Name, Place: &rule.Position, RuleBody: body}
}

// horizonAt expands a schedule's hours from nowMs on. With an unknown zone the schedule stays closed,
// as it does in a cluster.
func horizonAt(s *store.State, zoneName string, h store.ScheduleHours, nowMs int64) store.ScheduleHorizon {
	zone, err := hours.LoadZone(zoneName)
	if err != nil {
		return store.ScheduleHorizon{}
	}
	return horizon.ExpandForState(s, zone, h, nowMs)
}

// extendSchedules does the leader's job, often enough for the shortest horizon.
func (r *replay) extendSchedules() {
	const everyMs = 5 * dayMs
	for _, row := range slices.Collect(r.State.Schedules.AscendByID("")) {
		if row.Horizon.UntilMs < r.NowMs+2*everyMs {
			ahead := horizonAt(r.State, row.Zone, row.Hours, r.NowMs)
			r.tryApply(system, fsm.ExtendSchedule{ID: row.ID, Revision: row.Revision, Ahead: ahead})
		}
	}
	r.ScheduleAt(r.NowMs+everyMs, 0, r.extendSchedules)
}
