// Package resource implements the resource commands of the CLI, such as rondo agent, team, inbox,
// contact, conversation and rule.
//
// The list, show, create, set and revisions commands are generated from the descriptions in
// package catalog. Most other commands are rows in a table of actions. The package contains no
// assignment logic; the cluster makes every decision.
//
// Start with command.go, then list.go and filter.go, write.go, and action.go with its tables
// (agents.go, contacts.go, conversations.go). watch.go and watch_screen.go implement an agent's
// live view.
package resource
