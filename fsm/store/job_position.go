package store

// A JobPosition is where a job or a timer continues in a later entry. The kind of job or timer
// decides what it holds: the handle of the next conversation, contact, agent or run, or a ShiftChange.
type JobPosition uint64

// Conversation returns the first conversation that has not been processed.
func (p JobPosition) Conversation() ConversationHandle { return ConversationHandle(p) }

// Contact returns the first contact that has not been processed.
func (p JobPosition) Contact() ContactHandle { return ContactHandle(p) }

// Agent returns the first agent who has not been processed.
func (p JobPosition) Agent() AgentHandle { return AgentHandle(p) }

// Run returns the first run that has not been processed.
func (p JobPosition) Run() RunHandle { return RunHandle(p) }

// ShiftChange returns the change that [ShiftChange.JobPosition] encoded.
func (p JobPosition) ShiftChange() ShiftChange {
	return ShiftChange{Began: uint32(p >> 32), Ended: uint32(p)}
}

// JobPosition encodes the change for a TimerShift.
func (c ShiftChange) JobPosition() JobPosition {
	return JobPosition(c.Began)<<32 | JobPosition(c.Ended)
}
