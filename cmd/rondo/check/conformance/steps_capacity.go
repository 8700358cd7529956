package conformance

import (
	"context"
	"fmt"
	"strconv"
	"time"
)

// capacitySteps set limits on open conversations, rates and weights.
var capacitySteps = []stepDefinition{
	{pattern: `agent {name} takes at most {n} in all`, run: setAgentCapacity},
	{pattern: `(team|inbox) {name} gives (each|{list}) at most {n}`, run: setTeamOrInboxCapacity},
	{pattern: `team {name} gives each at most {n} within {n} seconds`, run: setRateLimit},
	{pattern: `team {name} has no limits`, run: removeLimits},
	{isAssertion: true, pattern: `team {name} gave {name} at most {n} within any {n} seconds`, run: assertRateLimitInEveryWindow},
}

// setAgentCapacity sets the capacity of an existing agent.
func setAgentCapacity(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("agents", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0]})
	body["limits"] = jsonObject{"open": parseNumber(a[1])}
	return w.put(ctx, path, body)
}

// setTeamOrInboxCapacity sets a team's or inbox's capacity, either for all agents or only for the listed
// ones.
func setTeamOrInboxCapacity(ctx context.Context, w *caseState, a []string) error {
	kind := map[string]string{"team": "teams", "inbox": "inboxes"}[a[0]]
	path := w.resourcePath(kind, a[1])
	body := w.lastBody(path, jsonObject{"name": a[1]})
	if a[2] == "each" {
		body["capacity"] = jsonObject{"open": parseNumber(a[4])}
		return w.put(ctx, path, body)
	}
	agents := jsonObject{}
	for _, name := range splitNames(a[3]) {
		agents[w.id("agents", name)] = parseNumber(a[4])
	}
	body["capacity"] = jsonObject{"agents": agents}
	return w.put(ctx, path, body)
}

func setRateLimit(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("teams", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0]})
	body["rate"] = jsonObject{"limit": parseNumber(a[1]), "window_seconds": parseNumber(a[2])}
	return w.put(ctx, path, body)
}

func removeLimits(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("teams", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0]})
	delete(body, "rate")
	delete(body, "capacity")
	return w.put(ctx, path, body)
}

// assertRateLimitInEveryWindow checks a rate limit over every sliding window, using the cluster's timestamps.
func assertRateLimitInEveryWindow(ctx context.Context, w *caseState, a []string) error {
	times, err := agentTurnTimestamps(ctx, w, a[0], a[1])
	if err != nil {
		return err
	}
	limit, window := parseNumber(a[2]), time.Duration(parseNumber(a[3]))*time.Second
	if len(times) <= limit {
		return &mismatchError{fmt.Sprintf("more than %d in all", limit), strconv.Itoa(len(times))}
	}
	for i := limit; i < len(times); i++ {
		if since := times[i].Sub(times[i-limit]); since < window {
			return &mismatchError{fmt.Sprintf("at most %d within any %s", limit, window), fmt.Sprintf("%d within %s", limit+1, since)}
		}
	}
	return nil
}
