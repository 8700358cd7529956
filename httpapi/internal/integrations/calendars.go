package integrations

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// An agent's calendar supplies their out-of-office periods. These routes configure it, and the
// leader polls it (package calendar). The URL is write-only.

var calendarRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/agents/{id}/calendar", Permission: "agents.presence", Action: rest.BodyAction[fsm.PutCalendar, calendarView](putCalendar), RouteDoc: rest.RouteDoc{
		ID: "putCalendar", Summary: "Set an agent's calendar", Tag: "agents",
		Description: "Subscribes to an iCalendar feed, as published by Google, Outlook and others. During an out-of-office event, " +
			"the agent is `away` until the event ends. A presence that the agent sets during the event takes precedence. " +
			"The leader polls the feed every 15 minutes.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/agents/mallory/calendar", ExampleBody: `{"url":"https://calendar.example.com/private-1f3a/basic.ics","zone":"Europe/Berlin"}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents/{id}/calendar", Permission: "agents.read", Action: rest.ReadAction[calendarView](getCalendar), RouteDoc: rest.RouteDoc{
		ID: "getCalendar", Summary: "Get an agent's calendar", Tag: "agents",
		Description: "Returns whether the calendar can be read, and the current absence. The URL is a secret, so only its host is returned.",
		ExamplePath: "/v1/agents/mallory/calendar",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/agents/{id}/calendar", Permission: "agents.presence", Action: rest.CommandAction[fsm.DeleteCalendar](renderCalendar), RouteDoc: rest.RouteDoc{
		ID: "deleteCalendar", Summary: "Delete an agent's calendar", Tag: "agents",
		Description: "Also ends any absence that came from the calendar.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/agents/mallory/calendar",
	}},
}

// A calendarView is the status of an agent's calendar.
type calendarView struct {
	Agent   store.AgentID    `json:"agent"`     // The agent's id.
	Host    *string          `json:"host"`      // The feed's host; null if the agent has no calendar.
	Zone    *string          `json:"zone"`      // The time zone for all-day events.
	SetMs   render.Timestamp `json:"set_at"`    // When the calendar was set.
	FromMs  render.Timestamp `json:"out_since"` // When the current absence began; null if there is none.
	UntilMs render.Timestamp `json:"out_until"` // When the current absence ends.
	Reason  *string          `json:"reason"`    // The error code if the feed cannot be read; null if it can, or has not been polled yet.
	Detail  *string          `json:"detail"`    // A human-readable description of the error, and what to do.
	Failed  render.Timestamp `json:"failed_at"` // When reading began to fail.
}

func viewCalendar(agent store.Agent) calendarView {
	if agent.Calendar == nil {
		return calendarView{Agent: agent.ID}
	}
	c := agent.Calendar
	return calendarView{agent.ID, render.OrNull(c.Host), render.OrNull(c.Zone), render.FormatTimestamp(c.SetMs), render.FormatTimestamp(c.FromMs), render.FormatTimestamp(c.UntilMs), render.OrNull(c.Reason), render.OrNull(c.Detail), render.FormatTimestamp(c.FailedMs)}
}

func getCalendar(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, agent, err := teams.AgentFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewCalendar(agent))
}

func renderCalendar(d rest.Applied) (calendarView, error) {
	agent, _ := d.State.Agents.Get(store.AgentHandle(d.Subject.Handle))
	return viewCalendar(agent), nil
}

var calendarInput = rest.NewCommandInput[fsm.PutCalendar]()

func putCalendar(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := calendarInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	if command.Validate() == nil { // validation errors are reported on proposal
		if command, err = encryptCalendarURL(a, command); err != nil {
			return rest.Response{}, err
		}
	}
	return rest.ProposeAndRender(a, c, command, renderCalendar)
}

// encryptCalendarURL validates and encrypts the calendar URL.
func encryptCalendarURL(a *rest.API, c fsm.PutCalendar) (fsm.PutCalendar, error) {
	if _, err := hours.LoadZone(c.Zone); err != nil {
		return c, rest.ValidationProblem(strictjson.BodyError("/zone", "zone", err.Error()))
	}
	if rest, is := strings.CutPrefix(c.URL, "webcal://"); is {
		c.URL = "https://" + rest
	}
	address, err := url.Parse(c.URL)
	if err != nil || address.Host == "" {
		return c, rest.ValidationProblem(strictjson.BodyError("/url", "url", "must be a feed URL, such as https://calendar.example.com/ana.ics"))
	}
	if a.WebhookAllowed == nil || !a.WebhookAllowed(c.URL) {
		return c, rest.ValidationProblem(strictjson.BodyError("/url", "host_not_allowed", operator.HostNotAllowed))
	}
	ctx, cancel := context.WithTimeout(a.Stopping, a.Timeout)
	defer cancel()
	if c.Address, err = a.EncryptSecret(ctx, calendarSecretContext(c.Agent), c.URL); err != nil {
		return c, rest.NoEncryptionKeyProblem(err)
	}
	c.Host, c.URL = address.Host, ""
	return c, nil
}

// calendarSecretContext returns the context that the encrypted URL is bound to. It decrypts in no
// other.
func calendarSecretContext(agent store.AgentID) string { return "agent/" + string(agent) + "/calendar" }

// DecryptCalendarURL decrypts the URL of an agent's calendar.
func DecryptCalendarURL(keys *keyring.Keyring, agent store.Agent) (string, error) {
	text, err := keys.Open(calendarSecretContext(agent.ID), agent.Calendar.Address)
	if err != nil {
		return "", fmt.Errorf("decrypt calendar URL of agent %s: %w", agent.ID, err)
	}
	return text, nil
}
