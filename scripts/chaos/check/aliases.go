// Package check keeps an earlier import path working. It has no code of its own,
// and gains no new names.
//
// Deprecated: Import github.com/rondohq/rondo/cmd/rondo/check/checker.
package check

import "github.com/rondohq/rondo/cmd/rondo/check/checker"

// The types of the moved package.
type (
	Check   = checker.Check
	Verdict = checker.Verdict
)

// The constants of the moved package.
const (
	ViolationsShown = checker.ViolationsShown
)

// The functions and variables of the moved package.
var (
	AssignmentIDs          = checker.AssignmentIDs
	CheckRun               = checker.CheckRun
	CountOverlappingFaults = checker.CountOverlappingFaults
	IsAvailable            = checker.IsAvailable
	LeaderChanges          = checker.LeaderChanges
	MissingEvidence        = checker.MissingEvidence
	OpsPerSecond           = checker.OpsPerSecond
	ProbeRounds            = checker.ProbeRounds
)
