package recovery

import (
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// An outcomeFinder finds what had become of lost requests.
type outcomeFinder struct {
	state       *store.State
	sinceMs     int64
	lastRequest map[store.ConversationHandle]uint64 // its Seq

	// isSupported is false if the histories parted at an older feature level. The cluster that gets the requests may
	// then run a release that rejects outcomes.
	isSupported bool
}

// newOutcomeFinder reads the events after an entry, whose time is sharedMs, or 0 if that is unknown.
func newOutcomeFinder(s *recovery.SurvivingNodeData, after uint64, sharedMs int64) outcomeFinder {
	f := outcomeFinder{state: s.State, sinceMs: sharedMs, lastRequest: map[store.ConversationHandle]uint64{}}
	f.isSupported = s.State.Has(feature.ResentOutcomes)
	for r := range s.EventsAfter(after) {
		if f.sinceMs == 0 {
			f.sinceMs = r.TimeMs - 1
		}
		if r.Event == store.ClusterUpgraded {
			f.isSupported = false
		}
		if isCustomerRequest(s.State, r) {
			f.lastRequest[conversationOf(s.State, r)] = r.Seq
		}
	}
	return f
}

func conversationOf(s *store.State, r store.Record) store.ConversationHandle {
	if r.Event != store.FormSubmitted {
		return r.Conversation
	}
	submission, _ := s.Submissions.OfEvent(r.Number)
	return submission.Lead
}

// findOutcome returns the outcome of the request that caused r, or nil.
func (f outcomeFinder) findOutcome(r store.Record) *fsm.LostOutcome {
	s := f.state
	conversation, found := s.Conversations.Get(conversationOf(s, r))
	if !f.isSupported || !found {
		return nil
	}
	assignee, _ := s.Agents.Get(conversation.Assignment.Assignee)
	if closing, found := s.NewestDecision(conversation); found && closing.Decision.Cause == store.CauseClosed {
		assignee, _ = s.Agents.Get(closing.Decision.PreviousAssignee) // closing unassigns it again
	}
	team, _ := s.Teams.Get(conversation.Assignment.Team)
	owner, _ := s.Agents.Get(customerOf(s, r).Owner)
	return &fsm.LostOutcome{
		Since:    time.UnixMilli(f.sinceMs).UTC().Format(time.RFC3339Nano),
		Assignee: assignee.ID,
		Team:     team.ID,
		Owner:    owner.ID,
		Closed:   conversation.Status == store.StatusClosed && f.lastRequest[conversation.Handle] == r.Seq,
	}
}
