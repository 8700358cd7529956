// Package conformance contains the cases that a cluster must pass, and runs them.
//
// A case is a given/when/then file that a supervisor can read, such as cases/K7.txt. Each line
// is one step. A line that matches no step pattern is an error with its file and line number, so
// a case cannot pass by being ignored.
//
// Cases use the HTTP API, through all the given nodes. Each case creates its own agents, teams,
// inboxes and conversations under unique ids and cleans up afterwards, so the suite can run
// against a cluster that is in use. The package imports no server code, measures no performance
// and injects no faults.
//
// Read cases/K7.txt first, then catalogue.go (files to cases), grammar.go (lines to steps),
// steps_*.go (step implementations), case_state.go (the state of a running case), cluster_client.go
// (requests), failure.go (failure details), run.go (the runner), report.go and command.go.
// requirements.txt maps each requirement to the case or test that covers it.
package conformance
