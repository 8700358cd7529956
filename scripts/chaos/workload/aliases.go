// Package workload keeps an earlier import path working. It has no code of its own,
// and gains no new names.
//
// Deprecated: Import github.com/rondohq/rondo/cmd/rondo/check/workload.
package workload

import "github.com/rondohq/rondo/cmd/rondo/check/workload"

// The types of the moved package.
type (
	ClientLocation = workload.ClientLocation
	Credentials    = workload.Credentials
	Options        = workload.Options
	Prober         = workload.Prober
	Progress       = workload.Progress
	Receiver       = workload.Receiver
	Recorder       = workload.Recorder
	Workload       = workload.Workload
)

// The constants of the moved package.
const (
	ManualInbox = workload.ManualInbox
	TeamRule    = workload.TeamRule
)

// The functions and variables of the moved package.
var (
	Dump          = workload.Dump
	Escalations   = workload.Escalations
	New           = workload.New
	NewReceiver   = workload.NewReceiver
	QuiesceOffers = workload.QuiesceOffers
	ReadEvents    = workload.ReadEvents
	WatchEvents   = workload.WatchEvents
)
