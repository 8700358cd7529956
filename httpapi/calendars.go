package httpapi

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
)

// An agent's calendar supplies their out-of-office periods. These routes configure it, and the
// leader polls it (package calendar). The URL is write-only.

var calendarRoutes = []route{
	{kindWrite, "PUT", "/v1/agents/{id}/calendar", "agents.presence", nil, bodyAction[fsm.PutCalendar, calendarView](putCalendar), routeDoc{
		id: "putCalendar", summary: "Set an agent's calendar", tag: "agents",
		description: "Subscribes to an iCalendar feed, as published by Google, Outlook and others. During an out-of-office event, " +
			"the agent is `away` until the event ends. A presence that the agent sets during the event takes precedence. " +
			"The leader polls the feed every 15 minutes.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/agents/mallory/calendar", exampleBody: `{"url":"https://calendar.example.com/private-1f3a/basic.ics","zone":"Europe/Berlin"}`,
	}},
	{kindRead, "GET", "/v1/agents/{id}/calendar", "agents.read", nil, readAction[calendarView](getCalendar), routeDoc{
		id: "getCalendar", summary: "Get an agent's calendar", tag: "agents",
		description: "Returns whether the calendar can be read, and the current absence. The URL is a secret, so only its host is returned.",
		examplePath: "/v1/agents/mallory/calendar",
	}},
	{kindWrite, "DELETE", "/v1/agents/{id}/calendar", "agents.presence", nil, commandAction[fsm.DeleteCalendar](renderCalendar), routeDoc{
		id: "deleteCalendar", summary: "Delete an agent's calendar", tag: "agents",
		description: "Also ends any absence that came from the calendar.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/agents/mallory/calendar",
	}},
}

// A calendarView is the status of an agent's calendar.
type calendarView struct {
	Agent   store.AgentID `json:"agent"`     // The agent's id.
	Host    *string       `json:"host"`      // The feed's host; null if the agent has no calendar.
	Zone    *string       `json:"zone"`      // The time zone for all-day events.
	SetMs   timestamp     `json:"set_at"`    // When the calendar was set.
	FromMs  timestamp     `json:"out_since"` // When the current absence began; null if there is none.
	UntilMs timestamp     `json:"out_until"` // When the current absence ends.
	Reason  *string       `json:"reason"`    // The error code if the feed cannot be read; null if it can, or has not been polled yet.
	Detail  *string       `json:"detail"`    // A human-readable description of the error, and what to do.
	Failed  timestamp     `json:"failed_at"` // When reading began to fail.
}

func viewCalendar(agent store.Agent) calendarView {
	if agent.Calendar == nil {
		return calendarView{Agent: agent.ID}
	}
	c := agent.Calendar
	return calendarView{agent.ID, orNull(c.Host), orNull(c.Zone), formatTimestamp(c.SetMs), formatTimestamp(c.FromMs), formatTimestamp(c.UntilMs), orNull(c.Reason), orNull(c.Detail), formatTimestamp(c.FailedMs)}
}

func getCalendar(a *api, c *request) (response, error) {
	v, agent, err := agentFromPath(a, c)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, viewCalendar(agent))
}

func renderCalendar(d applied) (calendarView, error) {
	agent, _ := d.state.Agents.Get(store.AgentHandle(d.Subject.Handle))
	return viewCalendar(agent), nil
}

var calendarInput = newCommandInput[fsm.PutCalendar]()

func putCalendar(a *api, c *request) (response, error) {
	command, err := calendarInput.decode(c)
	if err != nil {
		return response{}, err
	}
	if command.Check() == nil { // validation errors are reported on proposal
		if command, err = encryptCalendarURL(a, command); err != nil {
			return response{}, err
		}
	}
	return proposeAndRender(a, c, command, renderCalendar)
}

// encryptCalendarURL validates and encrypts the calendar URL.
func encryptCalendarURL(a *api, c fsm.PutCalendar) (fsm.PutCalendar, error) {
	if _, err := hours.Load(c.Zone); err != nil {
		return c, validationProblem(bodyError("/zone", "zone", err.Error()))
	}
	if rest, is := strings.CutPrefix(c.URL, "webcal://"); is {
		c.URL = "https://" + rest
	}
	address, err := url.Parse(c.URL)
	if err != nil || address.Host == "" {
		return c, validationProblem(bodyError("/url", "url", "must be a feed URL, such as https://calendar.example.com/ana.ics"))
	}
	if a.webhookAllowed == nil || !a.webhookAllowed(c.URL) {
		return c, validationProblem(bodyError("/url", "host_not_allowed", hostNotAllowed))
	}
	ctx, cancel := context.WithTimeout(a.stopping, a.timeout)
	defer cancel()
	if c.Address, err = a.encryptSecret(ctx, calendarSecretContext(c.Agent), c.URL); err != nil {
		return c, noEncryptionKeyProblem(err)
	}
	c.Host, c.URL = address.Host, ""
	return c, nil
}

// calendarSecretContext returns the context that the encrypted URL is bound to. It decrypts in no other.
func calendarSecretContext(agent store.AgentID) string { return "agent/" + string(agent) + "/calendar" }

// CalendarAddress decrypts the URL of an agent's calendar.
func CalendarAddress(keys *keyring.Keys, agent store.Agent) (string, error) {
	text, err := keys.Open(calendarSecretContext(agent.ID), agent.Calendar.Address)
	if err != nil {
		return "", fmt.Errorf("decrypt calendar URL of agent %s: %w", agent.ID, err)
	}
	return text, nil
}
