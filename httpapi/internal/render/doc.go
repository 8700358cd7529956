// Package render declares the response types that several resources share, and builds them from the
// state.
//
// Each resource has one file with all of its response fields: team.go, agent.go, inbox.go and so
// on. The comments on these types and their fields are published in openapi.yaml. A response type
// of a single route is declared next to its handler instead.
//
// redact.go removes what a caller may not see, and encode.go writes JSON.
package render
