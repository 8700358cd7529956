package main

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
)

// screenModels describes what the console requests, by screen. Both binaries get the same requests. The browser test
// httpapi/console/test/benchmark_model.test.mjs compares them with the real console.
//
//go:embed day_consoles.json
var screenModels string

// A screenModel is the traffic of one open screen. Lists of topics are comma-separated.
type screenModel struct {
	Events       string      `json:"events"`        // the topics whose events it receives
	OtherChanges string      `json:"other_changes"` // subscribed topics that cause no read during the benchmark
	Reads        []readModel `json:"reads"`
}

// A readModel is a request that a screen repeats.
type readModel struct {
	Path       string `json:"path"`         // {ids} stands for the ids of the changed topics
	PathForOne string `json:"path_for_one"` // replaces Path if there is one id
	On         string `json:"on"`           // the topics that cause it
	PauseMs    int    `json:"pause_ms"`     // the least time between two starts
	PollMs     int    `json:"poll_ms"`      // if set, it is also sent at this interval
	MinIndex   string `json:"min_index"`    // "none", "change" for that of its last change, or "" for the stream's position
}

// customersRead looks up the customers of the conversations that appear on any screen.
var customersRead = readModel{Path: "/customers?conversations={ids}", PauseMs: 200}

// overviewCards is the number of rotations on the Overview.
const overviewCards = 6

// loadScreenModel returns a screen for an agent of a team.
func loadScreenModel(screen, agent string, team int, at daySite) (screenModel, error) {
	var cardTeams []string
	for i := range min(overviewCards, at.teams) {
		cardTeams = append(cardTeams, dayTeamID(i))
	}
	placeholders := strings.NewReplacer(
		"{me}", agent,
		"{team}", dayTeamID(team),
		"{today}", time.Now().UTC().Format(time.DateOnly)+"T00:00:00Z",
		"{cards}", "rotation:"+strings.Join(cardTeams, ",rotation:"))
	var models map[string]screenModel
	if err := json.Unmarshal([]byte(placeholders.Replace(screenModels)), &models); err != nil {
		return screenModel{}, fmt.Errorf("parse day_consoles.json: %w", err)
	}
	return models[screen], nil
}

func (m screenModel) streamPath() string {
	changes := strings.Split(m.OtherChanges, ",")
	for _, read := range m.Reads {
		changes = append(changes, strings.Split(read.On, ",")...)
	}
	slices.Sort(changes)
	return "/events?" + url.Values{"topics": {m.Events}, "changes": {strings.Join(slices.Compact(changes), ",")}}.Encode()
}

// A dayEvent holds the fields of an event that the benchmark reads.
type dayEvent struct {
	Type string
	Data struct {
		Conversation, Team, Agent, Offer string
		Decision                         *struct{ Assignee string }
	}
}
