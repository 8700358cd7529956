// Package httpapi is a node's HTTP API. It turns requests into cluster commands and renders the
// state as JSON.
//
// It makes no decisions. Package fsm validates commands and assigns conversations. The cluster,
// behind the small Cluster interface, orders commands and guarantees the freshness of reads.
// This package knows nothing about Raft and stores nothing. Listening, TLS and connection
// timeouts belong to cmd.
//
// README.md says what to read first, and lists the subpackages.
//
// Each resource has its own file (internal/teams/agents.go and so on) with its routes and their
// OpenAPI descriptions. A new command needs one row there:
//
//	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/agents/{id}/nap", Permission: "agents.presence",
//		Action:   rest.CommandAction[fsm.Nap](AgentResource.RenderChanged),
//		RouteDoc: rest.RouteDoc{ID: "nap", Summary: "Let an agent rest"}},
//
// Comments on the command's fields in package fsm describe the request, and comments on a view's
// fields describe the response. Only the first paragraph of a comment is published. To
// regenerate openapi.yaml, run scripts/generate.
//
// A configurable resource is declared once, as a rest.Resource, which provides GET, list, PUT,
// PATCH and revisions.
package httpapi
