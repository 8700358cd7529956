package store

import (
	"encoding/binary"

	"github.com/fxamacker/cbor/v2"
)

// A rate charge is an assignment that counts towards a member's rate limit. Member.AssignmentTimes has the
// time of each, and Member.ChargedDecisions the decision.
//
// Invariant: the two lists are aligned at their ends, because charges expire from the front, and those
// from before feature.RefundsByDecision have no decision.

const chargedDecisionBytes = 12

func packChargedDecision(id RecordID) cbor.ByteString {
	packed := binary.BigEndian.AppendUint64(make([]byte, 0, chargedDecisionBytes), id.Index)
	return cbor.ByteString(binary.BigEndian.AppendUint32(packed, id.N))
}

// SetAssignmentTimes keeps only the newest charges, whose times are given.
func (m *Member) SetAssignmentTimes(times AssignmentTimes) {
	m.AssignmentTimes = times
	kept := len(times) / AssignmentTimeBytes * chargedDecisionBytes
	m.ChargedDecisions = m.ChargedDecisions[max(len(m.ChargedDecisions)-kept, 0):]
}

// AddRateCharge adds a charge. decision is zero before feature.RefundsByDecision.
func (m *Member) AddRateCharge(ms int64, decision RecordID) {
	m.AssignmentTimes = AssignmentTimes(binary.BigEndian.AppendUint64([]byte(m.AssignmentTimes), uint64(ms)))
	if !decision.IsZero() {
		m.ChargedDecisions += packChargedDecision(decision)
	}
}

// RestoreRateCharge reverts WithoutRateCharge. The charge keeps its time, so it leaves the window when it would have.
func (m *Member) RestoreRateCharge(turn *Record) {
	later := assignmentTimesAfter(m.AssignmentTimes, turn.TimeMs)
	earlier := m.AssignmentTimes[:len(m.AssignmentTimes)-len(later)]
	m.AssignmentTimes = AssignmentTimes(binary.BigEndian.AppendUint64([]byte(earlier), uint64(turn.TimeMs))) + later
	if at := len(m.ChargedDecisions) - len(later)/AssignmentTimeBytes*chargedDecisionBytes; at >= 0 {
		m.ChargedDecisions = m.ChargedDecisions[:at] + packChargedDecision(turn.ID) + m.ChargedDecisions[at:]
	}
}

// WithoutRateCharge returns m without the charge of a turn, and whether there was one. A charge that has no
// decision is matched by its time.
func (m Member) WithoutRateCharge(turn *Record) (Member, bool) {
	charges := len(m.AssignmentTimes) / AssignmentTimeBytes
	unnamed := charges - len(m.ChargedDecisions)/chargedDecisionBytes
	for i := range charges {
		if AssignmentTimeAt(m.AssignmentTimes, i) != turn.TimeMs {
			continue
		}
		if i >= unnamed {
			start := (i - unnamed) * chargedDecisionBytes
			end := start + chargedDecisionBytes
			if m.ChargedDecisions[start:end] != packChargedDecision(turn.ID) {
				continue
			}
			m.ChargedDecisions = m.ChargedDecisions[:start] + m.ChargedDecisions[end:]
		}
		m.AssignmentTimes = m.AssignmentTimes[:i*AssignmentTimeBytes] + m.AssignmentTimes[(i+1)*AssignmentTimeBytes:]
		return m, true
	}
	return m, false
}
