package calendar

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// Limits on fetching feeds.
const (
	FetchInterval = 15 * time.Minute
	MaxFetches    = 4 // concurrent fetches
	MaxFeedBytes  = 8 << 20

	checkInterval = 10 * time.Second
)

// Options configures a Syncer. All fields but Logger and CheckInterval are required.
type Options struct {
	Cluster leaderloop.Cluster
	Client  *http.Client // enforces the allowed hosts
	Logger  hclog.Logger

	// DecryptURL decrypts an agent's calendar URL.
	DecryptURL func(agent store.Agent) (string, error)

	CheckInterval time.Duration // how often to check whether an absence has started; 0 means 10 s
}

// A Syncer follows calendars while its node is the leader. Call Run only once.
type Syncer struct {
	Options
	feeds map[store.AgentHandle]*feed
}

// New returns a Syncer.
func New(o Options) *Syncer {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.CheckInterval == 0 {
		o.CheckInterval = checkInterval
	}
	return &Syncer{o, map[store.AgentHandle]*feed{}}
}

// Run follows calendars until ctx ends.
func (s *Syncer) Run(ctx context.Context) {
	defer s.Client.CloseIdleConnections()
	leaderloop.Run(ctx, s.Cluster, leaderloop.Job{RunPass: s.runPass, EndsWithLeadership: true})
}

func (s *Syncer) runPass(ctx context.Context) (rest time.Duration) {
	view := s.Cluster.Latest()
	if view.Settings.Outgoing.IsPaused() {
		return s.CheckInterval
	}
	listed := map[store.AgentHandle]*feed{}
	for agent := range view.Agents.AscendByID("") {
		if agent.Calendar == nil {
			continue
		}
		f := s.feeds[agent.Handle]
		// Two changes within a millisecond have the same SetMs.
		if f == nil || f.setMs != agent.Calendar.SetMs || !slices.Equal(f.agent.Calendar.Address, agent.Calendar.Address) {
			f = &feed{setMs: agent.Calendar.SetMs}
		}
		f.agent = agent
		listed[agent.Handle] = f
	}
	s.feeds = listed
	s.fetchDue(ctx)
	for _, f := range s.feeds {
		s.commitAbsence(ctx, f)
	}
	return s.CheckInterval
}

// fetchDue fetches the feeds that are due.
func (s *Syncer) fetchDue(ctx context.Context) {
	var all sync.WaitGroup
	slots := make(chan struct{}, MaxFetches)
	for _, f := range s.feeds {
		if time.Now().Before(f.nextFetch) {
			continue
		}
		slots <- struct{}{}
		all.Go(func() {
			f.fetch(ctx, s)
			<-slots
		})
	}
	all.Wait()
}

// commitAbsence commits the calendar's current absence, if the state differs.
func (s *Syncer) commitAbsence(ctx context.Context, f *feed) {
	known := f.agent.Calendar
	note := fsm.NoteCalendar{Agent: f.agent.ID, SetMs: f.setMs, ReadFailed: f.lastFetch.IsZero(), Reason: f.reason, Detail: f.detail}
	if note.ReadFailed {
		note.FromMs, note.UntilMs = known.FromMs, known.UntilMs
	} else {
		note.FromMs, note.UntilMs = f.absenceAt(leaderloop.Now(s.Cluster))
	}
	if ctx.Err() != nil || note.FromMs == known.FromMs && note.UntilMs == known.UntilMs && note.Reason == known.Reason && note.Detail == known.Detail {
		return
	}
	item := fsm.NewItem(note, store.CalendarPrincipal, "", store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()})
	if _, err := leaderloop.Commit(ctx, s.Cluster, item); err != nil {
		s.Logger.Debug("could not commit a calendar update; will retry", "agent", f.agent.ID, "error", err)
	}
}
