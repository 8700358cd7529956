// Package httpapi is a node's HTTP API. It turns requests into cluster commands and renders the
// state as JSON.
//
// It makes no decisions. Package fsm validates commands and assigns conversations. The cluster,
// behind the small Cluster interface, orders commands and guarantees the freshness of reads.
// This package knows nothing about Raft and stores nothing. Listening, TLS and connection
// timeouts belong to cmd.
//
// This directory has New and Options (api.go), the route table (routes.go), and the tests that
// drive the whole API. The rest is in internal, where a package imports only those listed before
// it:
//   - strictjson: validation of request bodies
//   - render: the shared response types, and redaction
//   - rest: the request pipeline, from authentication to the response
//   - conversations, contacts, teams, events, operator, access, batch, integrations, rules,
//     reports: the routes and handlers of each group of resources
//   - openapi: the generator of openapi.yaml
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
// PATCH and revisions. The leader's background jobs are in package jobs.
//
// The transcripts in testdata show the API by example. openapi.yaml is the machine-readable
// reference.
package httpapi
