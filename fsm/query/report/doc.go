// Package report computes the reports: how many turns each agent took compared with a fair share,
// how long customers waited, and the current state of each team.
//
// A EventLedger reads the event history once, in order, and keeps a compact summary, so a report over
// a year does not scan every event. The summary is derived from the events alone, so a restarted
// node rebuilds the same one. The caller supplies the access filter.
//
// Read ledger.go first, then cases.go (customers' requests), turns.go (fair share), own_turns.go
// (one agent's part of it), waiting.go (waiting times) and overview.go (teams).
package report
