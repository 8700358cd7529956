title: SMS inbox with alphabetical round robin and one rotation per inbox
description: |
  New conversations rotate alphabetically among an inbox's available teammates. Each inbox has
  its own rotation, so a second number also starts at the top. An outbound conversation stays
  unassigned until the contact replies, and the reply uses the turn. Setting a default
  assignee turns round robin off: rondo inbox set INBOX --mode default_assignee --agent ID.
  For "Manage Members", use rondo inbox set INBOX --members a,b,c.
  Salesmsg's documentation does not say what happens if no agent is available. Rondo queues
  the conversation for the first agent who becomes available.
sources: [S1.1, S1.2, S1.3, S1.5, S1.9, S1.10, S1.12, S1.14, S1.15]
cases:
  K1: Chris, Mallory, UK Team, then Chris again
  K2: a default assignee disables round robin
  K3: an outbound conversation is assigned once, when the contact replies
  K28: a new conversation is assigned immediately
  K103: each inbox has its own rotation and cursor
teams:
  TEAM:
    members: MEMBERS
    when_away: keep
    unassign_on_close: false
    assignment_message: null
    capacity: {open: null}
    escalations: []
    rate: {limit: null, window_seconds: null, period: null, agents: null}
    rotation:
      strategy: round_robin
      least_open_by: overall
      order: name
      per: inbox
      assign_to: available
      on_return: wait_turn
      offer_seconds: 0
      offer_pause_seconds: 60
      fallback: {to: wait}
inboxes:
  INBOX:
    capacity: {open: null}
    assignment:
      mode: rotation
      team: TEAM
      assign_unknown: true
      known_without_owner: rotation
      when_owner_absent: reassign
      last_assignee: false
      answering_takes: true
      reply_goes_to: inbox
