// Package provider is the error model of all connectors. Each provider has one ErrorTable that
// classifies its error responses by Scope (what has to wait) and by Recovery (what ends the wait).
//
//	f := provider.Meta.Classify(response.StatusCode, body)
//
// Invariants:
//   - An error that no rule knows is retried.
//   - Only the provider's own error body makes an error Final. A proxy can send any status.
//
// Read failure.go, then table.go. The tables are in help_desks.go, channels.go and mail.go.
// Package retry schedules the retries.
package provider
