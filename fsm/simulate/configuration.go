package simulate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
)

// A Translate returns the command that gives a resource the configuration of a revision. The API
// provides it from its views, so a new field needs no code here.
type Translate func(store.Revision) (fsm.Command, error)

// ChangedBy returns the resource that a record reports as changed, if it affects routing.
func ChangedBy(rec *store.Record) (store.Subject, bool) {
	switch rec.Event {
	case store.AgentChanged, store.AgentRemoved:
		return store.Subject{Noun: store.NounAgent, Handle: uint64(rec.Agent)}, rec.Conversation == 0
	case store.GroupChanged, store.GroupRemoved:
		return store.Subject{Noun: store.NounGroup, Handle: uint64(rec.Group)}, rec.Conversation == 0
	case store.TeamChanged, store.TeamRemoved:
		return store.Subject{Noun: store.NounTeam, Handle: uint64(rec.Team)}, rec.Conversation == 0
	case store.InboxChanged:
		return store.Subject{Noun: store.NounInbox, Handle: uint64(rec.Inbox)}, rec.Conversation == 0
	case store.AccountChanged, store.AccountRemoved:
		return store.Subject{Noun: store.NounAccount, Handle: uint64(rec.Account)}, true
	case store.ScheduleChanged, store.ScheduleRemoved:
		return store.Subject{Noun: store.NounSchedule, Handle: uint64(rec.Schedule)}, true
	case store.RuleChanged, store.RuleRemoved, store.RuleIsPublished, store.RuleIsPaused:
		return store.Subject{Noun: store.NounRule, Handle: uint64(rec.Rule)}, true
	default:
		return store.Subject{}, false
	}
}

// revisionAt returns the revision of a resource that was in force after seq. With orOldest, a resource
// that has none gets its oldest one.
func revisionAt(s *store.State, resource store.Subject, seq uint64, orOldest bool) (store.Revision, bool) {
	if r, ok := s.Revisions.InForce(resource, seq); ok {
		return r, true
	}
	kept := slices.Collect(s.Revisions.Of(resource))
	if len(kept) == 0 {
		return store.PresentRevision(s, resource)
	}
	// Only rules, accounts and contacts lose revisions while their events are retained.
	return kept[0], orOldest || (resource.Noun == store.NounRule || resource.Noun == store.NounAccount) && len(kept) == store.MaxRevisions
}

// A resource is what all configuration rows have in common.
type resource struct {
	id      string
	removed bool
	remove  fsm.Command
}

func resourceOf(r store.Revision) resource {
	switch r.Noun {
	case store.NounAgent:
		row, _ := store.RowOf[store.Agent](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteAgent{ID: row.ID}}
	case store.NounGroup:
		row, _ := store.RowOf[store.Group](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteGroup{ID: row.ID}}
	case store.NounTeam:
		row, _ := store.RowOf[store.Team](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteTeam{ID: row.ID}}
	case store.NounInbox:
		row, _ := store.RowOf[store.Inbox](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteInbox{Inbox: row.ID}}
	case store.NounAccount:
		row, _ := store.RowOf[store.Account](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteAccount{ID: row.ID}}
	case store.NounSchedule:
		row, _ := store.RowOf[store.Schedule](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteSchedule{ID: row.ID}}
	default:
		row, _ := store.RowOf[store.Rule](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteRule{ID: row.ID}}
	}
}

// configurationInput returns the input for a recorded change of configuration, or nil.
func (read *historyReader) configurationInput(rec *store.Record) func(*replay) {
	now := read.now
	var revisions []store.Revision
	if resource, changed := ChangedBy(rec); changed {
		r, _ := revisionAt(now, resource, rec.Seq, true)
		revisions = append(revisions, r)
	} else if rec.Event == store.RulesOrdered {
		for rule := range now.Rules.All() {
			if r, ok := now.Revisions.InForce(store.Subject{Noun: store.NounRule, Handle: uint64(rule.Handle)}, rec.Seq); ok && r.Revision == rec.Seq {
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
		r.Fail(fmt.Errorf("replay revision %d of a %s: %w", revision.Revision, revision.Noun, err))
	}
	return c
}

// applyRevision gives a resource the configuration of a revision.
func (r *replay) applyRevision(revision store.Revision) *store.Rejection {
	var commands []fsm.Command
	switch of := resourceOf(revision); {
	case of.removed:
		if rejection := r.Apply(system, of.remove).Rejection; rejection != nil && rejection.Reason != store.NotFound {
			return rejection
		}
	case revision.Noun == store.NounRule:
		commands = ruleCommands(revision)
	default:
		commands = append(commands, r.commandForRevision(revision))
	}
	for _, c := range commands {
		if put, ok := c.(fsm.PutSchedule); ok {
			put.Ahead = horizonAt(put.Zone, put.Hours(r.State), r.NowMs)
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
	rule, _ := store.RowOf[store.Rule](revision)
	commands := []fsm.Command{fsm.PutRule{ID: rule.ID, Name: rule.Name, Place: &rule.Place, RuleBody: *cmp.Or(rule.Live, &rule.Draft)}}
	if rule.Live != nil {
		commands = append(commands, fsm.PublishRule{ID: rule.ID})
	}
	if rule.State == store.RulePaused {
		commands = append(commands, fsm.PauseRule{ID: rule.ID})
	}
	return commands
}

// horizonAt expands a schedule's hours from nowMs on. With an unknown zone the schedule stays closed,
// as it does in a cluster.
func horizonAt(zoneName string, h store.ScheduleHours, nowMs int64) store.Horizon {
	zone, err := hours.Load(zoneName)
	if err != nil {
		return store.Horizon{}
	}
	return horizon.Of(zone, h, nowMs)
}

// extendSchedules does the leader's job, often enough for the shortest horizon.
func (r *replay) extendSchedules() {
	const everyMs = 5 * dayMs
	for _, row := range slices.Collect(r.State.Schedules.FromID("")) {
		if row.Ahead.UntilMs < r.NowMs+2*everyMs {
			r.tryApply(system, fsm.ExtendSchedule{ID: row.ID, Revision: row.Revision, Ahead: horizonAt(row.Zone, row.Hours, r.NowMs)})
		}
	}
	r.At(r.NowMs+everyMs, 0, r.extendSchedules)
}
