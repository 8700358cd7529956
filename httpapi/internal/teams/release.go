package teams

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var releaseInput = rest.NewCommandInput[fsm.ReleaseAgent]()

// releaseAgent releases an agent, and says what that moves. It counts first, because the requeueing can outlast the response.
func releaseAgent(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := releaseInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	var counts *render.ReleaseView
	v := a.Cluster.View(0) // a count is not worth a linearizable read
	_, isRetry := v.Keys.StoredOutcome(c.Key, v.NowMs)
	before, exists := v.Agents.ByID(command.Agent)
	if exists && command.To == "requeue" && !isRetry {
		counts = new(viewRelease(v, c.Principal.Caller(v), before.Handle))
	}
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (render.AgentView, error) {
		view, err := AgentResource.RenderChanged(d)
		view.Release = counts
		if !d.Replayed {
			view.Warnings = append(view.Warnings, warnOfKeptTimeOff(d.State, command.Agent, command.Until)...)
		}
		return view, err
	})
}

func viewRelease(v *store.State, by fsm.Caller, agent store.AgentHandle) render.ReleaseView {
	n := fsm.CountRelease(v, agent, func(c store.Conversation) bool { return by.SeesConversation(v, c) })
	return render.ReleaseView{Requeued: n.Requeued, Kept: n.Kept, OwnersChanged: n.Owners}
}
