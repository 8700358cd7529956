// Package cli holds what the client commands share: node addresses and the acting identity,
// output formats (table, JSON, YAML, name), exit codes and shell completion.
//
// It defines no resources or commands; packages such as resource, manifest and preset do. It
// never exits the process: package main does, using ExitCode.
//
// Start with options.go, then exit.go, document.go (JSON and YAML values), printer.go, table.go
// and wait.go.
package cli
