// Package setupguide describes how to set up each kind of connector: its settings and secrets,
// where to find them, and the steps to take at the provider.
//
//	guide, known := setupguide.ForKind("telegram")
//	fieldErrors := guide.Check(settings, secrets)
//
// The CLI uses a guide for its prompts, and the API uses it for validation. A new connector
// setting must be added to guides.go, or the API rejects it.
package setupguide
