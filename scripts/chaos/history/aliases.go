// Package history keeps an earlier import path working. It has no code of its own,
// and gains no new names.
//
// Deprecated: Import github.com/rondohq/rondo/cmd/rondo/check/history.
package history

import "github.com/rondohq/rondo/cmd/rondo/check/history"

// The types of the moved package.
type (
	Attempts     = history.Attempts
	Config       = history.Config
	Conversation = history.Conversation
	Decision     = history.Decision
	Delivery     = history.Delivery
	Dump         = history.Dump
	Event        = history.Event
	Exit         = history.Exit
	Fault        = history.Fault
	KeyOp        = history.KeyOp
	Op           = history.Op
	OpArguments  = history.OpArguments
	Probe        = history.Probe
	Record       = history.Record
	Response     = history.Response
	Run          = history.Run
	RunSummary   = history.RunSummary
	SkippedAgent = history.SkippedAgent
	Span         = history.Span
	Team         = history.Team
	Term         = history.Term
	Writer       = history.Writer
)

// The constants of the moved package.
const (
	Assign        = history.Assign
	Batch         = history.Batch
	Claim         = history.Claim
	Close         = history.Close
	Escalation    = history.Escalation
	In            = history.In
	JepsenDir     = history.JepsenDir
	ListAppend    = history.ListAppend
	ListRead      = history.ListRead
	Member        = history.Member
	Message       = history.Message
	OK            = history.OK
	Offer         = history.Offer
	Open          = history.Open
	Out           = history.Out
	Presence      = history.Presence
	ProbeTimeout  = history.ProbeTimeout
	Read          = history.Read
	RegisterCAS   = history.RegisterCAS
	RegisterRead  = history.RegisterRead
	RegisterWrite = history.RegisterWrite
	Rejected      = history.Rejected
	Requeue       = history.Requeue
	Rule          = history.Rule
	Stale         = history.Stale
	Unknown       = history.Unknown
	Unsent        = history.Unsent
)

// The functions and variables of the moved package.
var (
	KeyKinds    = history.KeyKinds
	Kinds       = history.Kinds
	Load        = history.Load
	NewWriter   = history.NewWriter
	WriteJepsen = history.WriteJepsen
)
