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
	{writes, "PUT", "/v1/agents/{id}/calendar", "agents.presence", nil, takes[fsm.PutCalendar, calendarView](putCalendar), doc{
		id: "putCalendar", summary: "Set an agent's calendar", tag: "agents",
		about: "Subscribes to an iCalendar feed, as published by Google, Outlook and others. During an out-of-office event, " +
			"the agent is `away` until the event ends. A presence that the agent sets during the event takes precedence. " +
			"The leader polls the feed every 15 minutes.",
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/agents/mallory/calendar", sent: `{"url":"https://calendar.example.com/private-1f3a/basic.ics","zone":"Europe/Berlin"}`,
	}},
	{reads, "GET", "/v1/agents/{id}/calendar", "agents.read", nil, shows[calendarView](getCalendar), doc{
		id: "getCalendar", summary: "Get an agent's calendar", tag: "agents",
		about: "Returns whether the calendar can be read, and the current absence. The URL is a secret, so only its host is returned.",
		call:  "/v1/agents/mallory/calendar",
	}},
	{writes, "DELETE", "/v1/agents/{id}/calendar", "agents.presence", nil, does[fsm.DeleteCalendar](changedCalendar), doc{
		id: "deleteCalendar", summary: "Delete an agent's calendar", tag: "agents",
		about:    "Also ends any absence that came from the calendar.",
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/agents/mallory/calendar",
	}},
}

// A calendarView is the status of an agent's calendar.
type calendarView struct {
	Agent   store.AgentID `json:"agent"`     // The agent's id.
	Host    *string       `json:"host"`      // The feed's host; null if the agent has no calendar.
	Zone    *string       `json:"zone"`      // The time zone for all-day events.
	SetMs   moment        `json:"set_at"`    // When the calendar was set.
	FromMs  moment        `json:"out_since"` // When the current absence began; null if there is none.
	UntilMs moment        `json:"out_until"` // When the current absence ends.
	Reason  *string       `json:"reason"`    // The error code if the feed cannot be read; null if it can, or has not been polled yet.
	Detail  *string       `json:"detail"`    // A human-readable description of the error, and what to do.
	Failed  moment        `json:"failed_at"` // When reading began to fail.
}

func viewCalendar(agent store.Agent) calendarView {
	if agent.Calendar == nil {
		return calendarView{Agent: agent.ID}
	}
	c := agent.Calendar
	return calendarView{agent.ID, orNull(c.Host), orNull(c.Zone), momentOf(c.SetMs), momentOf(c.FromMs), momentOf(c.UntilMs), orNull(c.Reason), orNull(c.Detail), momentOf(c.FailedMs)}
}

func getCalendar(a *api, c *call) (answer, error) {
	v, agent, err := agentOf(a, c)
	if err != nil {
		return answer{}, err
	}
	return show(v, viewCalendar(agent))
}

func changedCalendar(d done) (calendarView, error) {
	agent, _ := d.view.Agents.Get(store.AgentHandle(d.Subject.Handle))
	return viewCalendar(agent), nil
}

var calendarInput = inputOf[fsm.PutCalendar]()

func putCalendar(a *api, c *call) (answer, error) {
	command, err := calendarInput.read(c)
	if err != nil {
		return answer{}, err
	}
	if command.Check() == nil { // validation errors are reported on proposal
		if command, err = sealCalendar(a, command); err != nil {
			return answer{}, err
		}
	}
	return carryOut(a, c, command, changedCalendar)
}

// sealCalendar validates and encrypts the calendar URL.
func sealCalendar(a *api, c fsm.PutCalendar) (fsm.PutCalendar, error) {
	if _, err := hours.Load(c.Zone); err != nil {
		return c, invalid(inBody("/zone", "zone", err.Error()))
	}
	if rest, is := strings.CutPrefix(c.URL, "webcal://"); is {
		c.URL = "https://" + rest
	}
	address, err := url.Parse(c.URL)
	if err != nil || address.Host == "" {
		return c, invalid(inBody("/url", "url", "must be a feed URL, such as https://calendar.example.com/ana.ics"))
	}
	if a.webhookAllowed == nil || !a.webhookAllowed(c.URL) {
		return c, invalid(inBody("/url", "host_not_allowed", hostNotAllowed))
	}
	ctx, cancel := context.WithTimeout(a.stopping, a.timeout)
	defer cancel()
	if c.Address, err = a.seal(ctx, calendarPlace(c.Agent), c.URL); err != nil {
		return c, noSecretKey(err)
	}
	c.Host, c.URL = address.Host, ""
	return c, nil
}

// calendarPlace returns the context that the encrypted URL is bound to. It decrypts in no other.
func calendarPlace(agent store.AgentID) string { return "agent/" + string(agent) + "/calendar" }

// CalendarAddress decrypts the URL of an agent's calendar.
func CalendarAddress(keys *keyring.Keys, agent store.Agent) (string, error) {
	text, err := keys.Open(calendarPlace(agent.ID), agent.Calendar.Address)
	if err != nil {
		return "", fmt.Errorf("decrypt calendar URL of agent %s: %w", agent.ID, err)
	}
	return text, nil
}
