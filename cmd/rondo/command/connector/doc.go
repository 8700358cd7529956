// Package connector implements `rondo connector add`, `set` and `test`.
//
// Package setupguide describes what each provider needs. Start with add.go, then values.go (how
// settings and secrets are passed), ask.go and trial.go.
package connector
