package replay

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/httpapi/client"
)

// A replayer executes a plan. One goroutine calls setUp, play and history, in that order. play
// stops all its workers before it returns.
type replayer struct {
	plan    *Plan
	client  *client.Client
	options Options
	teamSetup

	startIndex uint64        // the cluster's index before the replay created anything
	lastIndex  atomic.Uint64 // the highest index in any response
	counters   *progressCounters
	tickets    []Ticket         // in plan order; each is written only by the worker that handles it
	opened     []chan struct{}  // closed when the ticket has been created
	presence   []PresenceChange // in the order made
}

func newReplayer(plan *Plan, c *client.Client, o Options) *replayer {
	p := &replayer{
		plan: plan, client: c, options: o, teamSetup: newTeamSetup(plan.Prefix),
		tickets: make([]Ticket, len(plan.Tickets)), opened: make([]chan struct{}, len(plan.Tickets)),
	}
	for i, t := range plan.Tickets {
		p.tickets[i].ID = t.ID
		p.opened[i] = make(chan struct{})
	}
	p.counters = newProgressCounters(plan.Steps, o.Speed)
	return p
}

// play executes the steps. Arrivals and closings run concurrently across the nodes. A presence
// change is a barrier, so the cluster chooses the order of decisions, but the eligible agents
// for each decision are known.
func (p *replayer) play(ctx context.Context) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var workers, pending sync.WaitGroup
	work := make(chan Step)
	for i := range p.options.Parallel {
		c := p.client.StartAt(i)
		workers.Go(func() {
			for step := range work {
				if err := p.sendTicketStep(ctx, c, step); err != nil {
					stop(err)
				} else {
					p.counters.recordStep(step)
				}
				pending.Done()
			}
		})
	}
	p.dispatch(ctx, stop, work, &pending)
	close(work)
	workers.Wait()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return nil
}

// dispatch sends steps to the workers until all are done or ctx is cancelled.
func (p *replayer) dispatch(ctx context.Context, stop context.CancelCauseFunc, work chan<- Step, pending *sync.WaitGroup) {
	defer pending.Wait()
	started := time.Now()
	for _, step := range p.plan.Steps {
		if p.options.Speed > 0 {
			pace := float64(step.At.Sub(p.plan.Steps[0].At)) / p.options.Speed
			if sleep.For(ctx, time.Until(started.Add(time.Duration(pace)))) != nil {
				return
			}
		}
		if step.Kind == Arrive || step.Kind == Close {
			pending.Add(1)
			select {
			case work <- step:
			case <-ctx.Done():
				pending.Done()
				return
			}
			continue
		}
		pending.Wait()
		if ctx.Err() != nil {
			return
		}
		if err := p.sendPresenceStep(ctx, p.client, step); err != nil {
			stop(err)
			return
		}
		p.counters.recordStep(step)
	}
}

type presenceBody struct {
	Status string `json:"status"`
}

func (p *replayer) sendPresenceStep(ctx context.Context, c *client.Client, step Step) error {
	agent, status := p.plan.Agents[step.SubjectIndex], "available"
	if step.Kind == Unavailable {
		status = "unavailable"
	}
	span := IndexRange{After: p.lastIndex.Load()}
	meta, err := p.sendRequest(ctx, c, http.MethodPut, "/v1/agents/"+url.PathEscape(agent.ID)+"/presence", presenceBody{status}, nil)
	if err != nil {
		return fmt.Errorf("make %s (%s) %s: %w", agent.Name, agent.ID, status, err)
	}
	span.By = meta.Index
	p.presence = append(p.presence, PresenceChange{Agent: agent.ID, Available: step.Kind == Available, IndexRange: span})
	return nil
}

func (p *replayer) sendTicketStep(ctx context.Context, c *client.Client, step Step) error {
	plan := p.plan.Tickets[step.SubjectIndex]
	if step.Kind == Arrive {
		if err := p.openTicket(ctx, c, step.SubjectIndex); err != nil {
			return fmt.Errorf("open %s (%s): %w", plan.Case, plan.ID, err)
		}
		return nil
	}
	select {
	case <-p.opened[step.SubjectIndex]:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	span := IndexRange{After: p.lastIndex.Load()}
	meta, err := p.sendRequest(ctx, c, http.MethodPost, "/v1/conversations/"+url.PathEscape(plan.ID)+"/close", struct{}{}, nil)
	if err != nil {
		return fmt.Errorf("close %s (%s): %w", plan.Case, plan.ID, err)
	}
	span.By = meta.Index
	p.tickets[step.SubjectIndex].Closed = &span
	return nil
}

type senderBody struct {
	Address string `json:"address"`
	Name    string `json:"name"`
}

type openConversationBody struct {
	ID         string            `json:"id"`
	Inbox      string            `json:"inbox"`
	From       senderBody        `json:"from"`
	Direction  string            `json:"direction"`
	Attributes map[string]string `json:"attributes"`
}

// openTicket creates a ticket and stores the response.
func (p *replayer) openTicket(ctx context.Context, c *client.Client, of int) error {
	plan, ticket := p.plan.Tickets[of], &p.tickets[of]
	body := openConversationBody{ID: plan.ID, Inbox: p.inbox, From: senderBody{plan.Address, plan.Case},
		Direction: "inbound", Attributes: plan.Attributes}
	var response struct {
		Decision Decision `json:"decision"`
	}
	ticket.Opened.After = p.lastIndex.Load()
	meta, err := p.sendRequest(ctx, c, http.MethodPost, "/v1/conversations", body, &response)
	if err != nil {
		return err
	}
	ticket.Opened.By = meta.Index
	ticket.Response = CreateResponse{Decision: response.Decision.ID, Assignee: response.Decision.Assignee}
	close(p.opened[of])
	return nil
}

// playInOrder sends the steps one at a time, rotating through the nodes, and returns their
// results. It is slower than play but deterministic, because decisions follow the order of the
// log.
func (p *replayer) playInOrder(ctx context.Context) ([]CompletedStep, error) {
	var clients []*client.Client
	for i := range p.client.Servers() {
		clients = append(clients, p.client.StartAt(i))
	}
	completed := make([]CompletedStep, 0, len(p.plan.Steps))
	started := time.Now()
	for i, step := range p.plan.Steps {
		if p.options.Speed > 0 {
			pace := float64(step.At.Sub(p.plan.Steps[0].At)) / p.options.Speed
			if err := sleep.For(ctx, time.Until(started.Add(time.Duration(pace)))); err != nil {
				return nil, err
			}
		}
		done, err := p.sendStepInOrder(ctx, clients[i%len(clients)], step)
		if err != nil {
			return nil, err
		}
		completed = append(completed, done)
		p.counters.recordStep(step)
	}
	return completed, nil
}

func (p *replayer) sendStepInOrder(ctx context.Context, c *client.Client, step Step) (CompletedStep, error) {
	done := CompletedStep{At: step.At, Kind: step.Kind}
	before := p.lastIndex.Load()
	if step.Kind == Arrive || step.Kind == Close {
		done.Of = p.plan.Tickets[step.SubjectIndex].ID
		if err := p.sendTicketStep(ctx, c, step); err != nil {
			return done, err
		}
	} else {
		done.Of = p.plan.Agents[step.SubjectIndex].ID
		if err := p.sendPresenceStep(ctx, c, step); err != nil {
			return done, err
		}
	}
	if done.By = p.lastIndex.Load(); done.By == before {
		return done, fmt.Errorf("the response for %s has no higher index than the previous one (%d), so its decisions cannot be attributed: %w",
			done.Of, before, errNotInOrder)
	}
	return done, nil
}

var errNotInOrder = errors.New("the cluster responded to a write with a stale index")
