package teams

import (
	"cmp"
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var presenceInput = rest.NewCommandInput[fsm.PutPresence]()

// putPresence sets or plans a presence, and says so if time off outlasts it.
func putPresence(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := presenceInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (render.AgentView, error) {
		view, err := AgentResource.RenderChanged(d)
		isTimedBreak := command.Status == "in_break" && command.Until != "" // everyone expects the previous status to return
		if command.From == "" && !isTimedBreak && !d.Replayed {
			view.Warnings = append(view.Warnings, warnOfKeptTimeOff(d.State, command.Agent, command.Until)...)
		}
		return view, err
	})
}

// warnOfKeptTimeOff says how to shorten the agent's time off, if it has another end than a request asked for. until may be empty.
func warnOfKeptTimeOff(v *store.State, id store.AgentID, until string) []render.WarningView {
	agent, _ := v.Agents.ByID(id)
	presence := agent.Presence
	endMs := presence.TimeOffUntilMs()
	asked, _ := time.Parse(time.RFC3339, until) // the zero time if there is none
	if endMs == 0 || endMs <= asked.UnixMilli() {
		return nil
	}
	end := "rondo agent available " + string(id)
	isInterrupted := endMs != presence.UntilMs
	status := presence.Status.String()
	if isInterrupted {
		status = "away"
	}
	shorten := fmt.Sprintf("rondo agent %s %s --keep-plans=false --until %s", status, id, cmp.Or(until, "TIME"))
	if presence.NamedDeputy() != 0 {
		shorten += " --deputy " + string(v.Agents.IDOf(presence.NamedDeputy()))
	}
	if isInterrupted { // keep_plans replaces only the absence on top
		shorten = end + " && " + shorten
	}
	detail := fmt.Sprintf("the time off until %s stays in force; to shorten it, set keep_plans to false (%s); "+
		"to end it now, make the agent available (%s)", *render.FormatTimestamp(endMs), shorten, end)
	return []render.WarningView{{Code: "time_off_kept", Detail: detail}}
}
