package replay

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// playInOrder sends the steps one at a time, rotating through the nodes, and returns their
// results. It is slower than play but deterministic, because decisions follow the order of the
// log.
func (p *replayer) playInOrder(ctx context.Context) ([]CompletedStep, error) {
	var clients []*client.Client
	for i := range p.client.Servers() {
		clients = append(clients, p.client.StartAt(i))
	}
	played := make([]CompletedStep, 0, len(p.plan.Steps))
	started := time.Now()
	for i, step := range p.plan.Steps {
		if p.options.Speed > 0 {
			pace := float64(step.At.Sub(p.plan.Steps[0].At)) / p.options.Speed
			if err := sleepUntil(ctx, started.Add(time.Duration(pace))); err != nil {
				return nil, err
			}
		}
		done, err := p.sendStepInOrder(ctx, clients[i%len(clients)], step)
		if err != nil {
			return nil, err
		}
		played = append(played, done)
		p.counters.recordStep(step)
	}
	return played, nil
}

func (p *replayer) sendStepInOrder(ctx context.Context, c *client.Client, step Step) (CompletedStep, error) {
	done := CompletedStep{At: step.At, Kind: step.Kind}
	before := p.lastIndex.Load()
	if step.Kind == Arrive || step.Kind == Close {
		done.Of = p.plan.Tickets[step.Of].ID
		if err := p.sendTicketStep(ctx, c, step); err != nil {
			return done, err
		}
	} else {
		done.Of = p.plan.Agents[step.Of].ID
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
