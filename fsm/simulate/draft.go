package simulate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A Draft is a change of configuration that applies throughout a simulation.
type Draft struct {
	State   *store.State        // History.Current with the draft applied
	Changed []store.ResourceRef // in State, in the order of the changes
	// Translate adds the draft's changes to a recorded revision, whose other fields keep their history.
	Translate RevisionTranslator
	// Like gives new agents the presence of existing ones.
	Like map[store.AgentID]store.AgentID
}

// changes reports whether the draft changes the resource of a recorded revision.
func (d *Draft) changes(r store.Revision) bool {
	return d != nil && slices.Contains(d.Changed, store.ResourceRef{Kind: r.Kind, Handle: r.Handle})
}

// replaces reports whether the draft overrides a recorded revision entirely.
func (d *Draft) replaces(r store.Revision) bool {
	if !d.changes(r) {
		return false
	}
	drafted, _ := d.State.CurrentRevision(store.ResourceRef{Kind: r.Kind, Handle: r.Handle})
	return r.Kind == store.ResourceRule || decodeConfigurationRow(drafted).removed || decodeConfigurationRow(r).removed
}

// applyDraft changes the configuration at the start of the period. If the draft refers to resources
// that were only created later, they are created now.
func (r *replay) applyDraft(d *Draft) {
	before := r.State.Clone()
	r.draft, r.translate = d, d.Translate
	var wanted []store.Revision
	for _, resource := range d.Changed {
		revision, _ := d.State.CurrentRevision(resource)
		if then, ok := r.history.revisionAtStart(resource); ok && !d.replaces(then) {
			revision = then
		}
		wanted = append(wanted, revision)
	}
	wanted, rejection := r.applyRevisions(wanted)
	for _, kinds := range [][]store.ResourceKind{{store.ResourceAgent, store.ResourceGroup}, {store.ResourceSchedule, store.ResourceTeam, store.ResourceInbox}} {
		if len(wanted) > 0 {
			_, _ = r.applyRevisions(missingResources(r.State, d.State, kinds)) // only a rejection of wanted matters
			wanted, rejection = r.applyRevisions(wanted)
		}
	}
	if len(wanted) > 0 {
		r.Fail(errorf("changes", "not_applicable", "the draft cannot be applied to the configuration at the start of the period: %s; choose a shorter period", rejection.Detail))
	}
	r.rescheduled = rescheduledAgents(before, r.State)
	for id, model := range d.Like {
		if like, ok := r.State.Agents.ByID(model); ok {
			r.tryApply(system, fsm.PutPresence{Agent: id, Status: like.Presence.Status.String()})
		}
	}
}

// applyRevisions applies revisions in an order that satisfies their references, and returns those that
// are left.
func (r *replay) applyRevisions(wanted []store.Revision) (left []store.Revision, last *store.Rejection) {
	for n := -1; n != len(wanted); {
		n = len(wanted)
		wanted = slices.DeleteFunc(wanted, func(revision store.Revision) bool {
			rejection := r.applyRevision(revision)
			last = cmp.Or(rejection, last)
			return rejection == nil
		})
	}
	return wanted, last
}

// revisionAtStart returns a resource's configuration at the start of the period.
func (h *History) revisionAtStart(resource store.ResourceRef) (store.Revision, bool) {
	r, ok := h.Current.CurrentRevision(resource)
	if _, kept := h.Current.Revisions.CurrentAt(resource, r.Revision); !ok || !kept {
		return r, ok
	}
	for r, ok = h.Current.Revisions.CurrentAt(resource, h.Current.Seq); ok && r.TimeMs >= h.FromMs; {
		r, ok = h.Current.Revisions.CurrentAt(resource, r.Revision-1)
	}
	return r, ok
}

// missingResources returns the resources of all that s does not have.
func missingResources(s, all *store.State, kinds []store.ResourceKind) (list []store.Revision) {
	have := map[string]bool{}
	for _, r := range currentRevisions(s) {
		have[r.Kind.String()+" "+decodeConfigurationRow(r).id] = !decodeConfigurationRow(r).removed
	}
	for _, r := range currentRevisions(all) {
		if of := decodeConfigurationRow(r); slices.Contains(kinds, r.Kind) && !of.removed && !have[r.Kind.String()+" "+of.id] {
			list = append(list, r)
		}
	}
	return list
}

// currentRevisions returns the present configuration of s, including removed resources.
func currentRevisions(s *store.State) (list []store.Revision) {
	for handle := range uint64(s.LastConfigHandle) {
		for _, resourceKind := range []store.ResourceKind{store.ResourceAgent, store.ResourceGroup, store.ResourceSchedule, store.ResourceTeam, store.ResourceInbox, store.ResourceRule, store.ResourceAccount} {
			if r, ok := s.CurrentRevision(store.ResourceRef{Kind: resourceKind, Handle: handle + 1}); ok {
				list = append(list, r)
			}
		}
	}
	return list
}

// rescheduledAgents returns the agents whose presence follows different shifts in the two states.
func rescheduledAgents(before, after *store.State) map[store.AgentID]bool {
	was, is := shiftsByAgent(before), shiftsByAgent(after)
	changed := map[store.AgentID]bool{}
	for agent := range after.Agents.AscendByID("") {
		if was[agent.ID] != is[agent.ID] && is[agent.ID] != "" {
			changed[agent.ID] = true
		}
	}
	return changed
}

// shiftsByAgent describes the shifts that each agent's presence follows.
func shiftsByAgent(s *store.State) map[store.AgentID]string {
	shifts := map[store.AgentID]string{}
	for row := range s.Schedules.AscendByID("") {
		for _, shift := range row.Hours.Shifts {
			for _, agent := range shift.Agents.Expand(s) {
				if row.Presence {
					shifts[agent.ID] += fmt.Sprint(row.Zone, row.Hours.Weekly, row.Hours.Exceptions, shift.Hours, shift.Rotate, shift.FirstDate)
				}
			}
		}
	}
	return shifts
}

// agentsOnShift returns the agents who are on a shift at ms. With presence, it only looks at schedules that
// control presence.
func agentsOnShift(s *store.State, ms int64, presence bool) map[store.AgentID]bool {
	agents := map[store.AgentID]bool{}
	for row := range s.Schedules.AscendByID("") {
		for shift := range row.ActiveShifts(ms) {
			for _, agent := range shift.Agents.Expand(s) {
				agents[agent.ID] = agents[agent.ID] || row.Presence || !presence
			}
		}
	}
	return agents
}

// check returns an error if the draft has an agent who would never be at work.
func (d *Draft) check(current *store.State) error {
	for id, model := range d.Like {
		if _, ok := d.State.Agents.ByID(id); !ok {
			return errorf("like", "unknown_agent", "there is no agent %q; add the agent to the draft", id)
		}
		if _, ok := current.Agents.ByID(model); !ok {
			return errorf("like", "unknown_agent", "there is no agent %q whose presence %q could have; name an existing agent", model, id)
		}
	}
	shifts := shiftsByAgent(d.State)
	for agent := range d.State.Agents.AscendByID("") {
		if _, exists := current.Agents.ByID(agent.ID); !exists && d.Like[agent.ID] == "" && shifts[agent.ID] == "" {
			return errorf("like", "required", "the new agent %q has no recorded presence; put the agent on a shift that controls presence, "+
				"or name an agent who works the same hours (--like %s=AGENT)", agent.ID, agent.ID)
		}
	}
	return nil
}
