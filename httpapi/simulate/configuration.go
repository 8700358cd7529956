package simulate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/input/hours"
)

// A Translate returns the command that gives a resource the configuration of a revision. The API
// provides it from its views, so a new field needs no code here.
type Translate func(fsm.Revision) (fsm.Command, error)

// ChangedBy returns the resource that a record reports as changed, if it affects routing.
func ChangedBy(rec *fsm.Record) (fsm.Subject, bool) {
	switch rec.Event {
	case fsm.AgentChanged, fsm.AgentRemoved:
		return fsm.Subject{Noun: fsm.NounAgent, Handle: uint64(rec.Agent)}, rec.Conversation == 0
	case fsm.GroupChanged, fsm.GroupRemoved:
		return fsm.Subject{Noun: fsm.NounGroup, Handle: uint64(rec.Group)}, rec.Conversation == 0
	case fsm.TeamChanged, fsm.TeamRemoved:
		return fsm.Subject{Noun: fsm.NounTeam, Handle: uint64(rec.Team)}, rec.Conversation == 0
	case fsm.InboxChanged:
		return fsm.Subject{Noun: fsm.NounInbox, Handle: uint64(rec.Inbox)}, rec.Conversation == 0
	case fsm.AccountChanged, fsm.AccountRemoved:
		return fsm.Subject{Noun: fsm.NounAccount, Handle: uint64(rec.Account)}, true
	case fsm.ScheduleChanged, fsm.ScheduleRemoved:
		return fsm.Subject{Noun: fsm.NounSchedule, Handle: uint64(rec.Schedule)}, true
	case fsm.RuleChanged, fsm.RuleRemoved, fsm.RuleIsPublished, fsm.RuleIsPaused:
		return fsm.Subject{Noun: fsm.NounRule, Handle: uint64(rec.Rule)}, true
	default:
		return fsm.Subject{}, false
	}
}

// revisionAt returns the revision of a resource that was in force after seq. With orOldest, a resource
// that has none gets its oldest one.
func revisionAt(s *fsm.State, thing fsm.Subject, seq uint64, orOldest bool) (fsm.Revision, bool) {
	if r, ok := s.Revisions.InForce(thing, seq); ok {
		return r, true
	}
	kept := slices.Collect(s.Revisions.Of(thing))
	if len(kept) == 0 {
		return fsm.PresentRevision(s, thing)
	}
	// Only rules, accounts and contacts lose revisions while their events are retained.
	return kept[0], orOldest || (thing.Noun == fsm.NounRule || thing.Noun == fsm.NounAccount) && len(kept) == fsm.MaxRevisions
}

// A resource is what all configuration rows have in common.
type resource struct {
	id      string
	removed bool
	remove  fsm.Command
}

func resourceOf(r fsm.Revision) resource {
	switch r.Noun {
	case fsm.NounAgent:
		row, _ := fsm.RowOf[fsm.Agent](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteAgent{ID: row.ID}}
	case fsm.NounGroup:
		row, _ := fsm.RowOf[fsm.Group](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteGroup{ID: row.ID}}
	case fsm.NounTeam:
		row, _ := fsm.RowOf[fsm.Team](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteTeam{ID: row.ID}}
	case fsm.NounInbox:
		row, _ := fsm.RowOf[fsm.Inbox](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteInbox{Inbox: row.ID}}
	case fsm.NounAccount:
		row, _ := fsm.RowOf[fsm.Account](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteAccount{ID: row.ID}}
	case fsm.NounSchedule:
		row, _ := fsm.RowOf[fsm.Schedule](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteSchedule{ID: row.ID}}
	default:
		row, _ := fsm.RowOf[fsm.Rule](r)
		return resource{string(row.ID), row.Removed, fsm.DeleteRule{ID: row.ID}}
	}
}

// configurationInput returns the input for a recorded change of configuration, or nil.
func configurationInput(read *reader, rec *fsm.Record) func(*run) {
	now := read.now
	var revisions []fsm.Revision
	if thing, changed := ChangedBy(rec); changed {
		r, _ := revisionAt(now, thing, rec.Seq, true)
		revisions = append(revisions, r)
	} else if rec.Event == fsm.RulesOrdered {
		for rule := range now.Rules.All() {
			if r, ok := now.Revisions.InForce(fsm.Subject{Noun: fsm.NounRule, Handle: uint64(rule.Handle)}, rec.Seq); ok && r.Revision == rec.Seq {
				revisions = append(revisions, r)
			}
		}
	}
	if len(revisions) == 0 {
		return nil
	}
	var special fsm.Command // the request, if a revision does not say enough
	if rec.Event == fsm.AgentRemoved {
		special = removalOf(read, rec)
	}
	return func(r *run) {
		for _, revision := range revisions {
			switch {
			case r.draft.replaces(revision):
			case special != nil:
				r.attempt(system, special)
			case r.configure(revision) != nil:
				r.counts.rejected++
			}
		}
	}
}

func (r *run) translated(revision fsm.Revision) fsm.Command {
	c, err := r.translate(revision)
	if err != nil {
		r.Fail(fmt.Errorf("replay revision %d of a %s: %w", revision.Revision, revision.Noun, err))
	}
	return c
}

// configure gives a resource the configuration of a revision.
func (r *run) configure(revision fsm.Revision) *fsm.Rejection {
	var commands []fsm.Command
	switch of := resourceOf(revision); {
	case of.removed:
		if rejection := r.Apply(system, of.remove).Rejection; rejection != nil && rejection.Reason != fsm.NotFound {
			return rejection
		}
	case revision.Noun == fsm.NounRule:
		commands = ruleCommands(revision)
	default:
		commands = append(commands, r.translated(revision))
	}
	for _, c := range commands {
		if put, ok := c.(fsm.PutSchedule); ok {
			put.Ahead = horizonAt(put.Zone, put.Hours(), r.NowMs)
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

func ruleCommands(revision fsm.Revision) []fsm.Command {
	rule, _ := fsm.RowOf[fsm.Rule](revision)
	commands := []fsm.Command{fsm.PutRule{ID: rule.ID, Name: rule.Name, Place: &rule.Place, RuleBody: *cmp.Or(rule.Live, &rule.Draft)}}
	if rule.Live != nil {
		commands = append(commands, fsm.PublishRule{ID: rule.ID})
	}
	if rule.State == fsm.RulePaused {
		commands = append(commands, fsm.PauseRule{ID: rule.ID})
	}
	return commands
}

// horizonAt expands a schedule's hours from nowMs on. With an unknown zone the schedule stays closed,
// as it does in a cluster.
func horizonAt(zoneName string, h fsm.ScheduleHours, nowMs int64) fsm.Horizon {
	zone, err := hours.Load(zoneName)
	if err != nil {
		return fsm.Horizon{}
	}
	return horizon.Of(zone, h, nowMs)
}

// extendSchedules does the leader's job, often enough for the shortest horizon.
func (r *run) extendSchedules() {
	const everyMs = 5 * dayMs
	for _, row := range slices.Collect(r.State.Schedules.FromID("")) {
		if row.Ahead.UntilMs < r.NowMs+2*everyMs {
			r.attempt(system, fsm.ExtendSchedule{ID: row.ID, Revision: row.Revision, Ahead: horizonAt(row.Zone, row.Hours, r.NowMs)})
		}
	}
	r.At(r.NowMs+everyMs, 0, r.extendSchedules)
}
