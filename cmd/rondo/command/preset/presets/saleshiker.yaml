title: WhatsApp number with round robin among Available agents, and the Admin as fallback
description: |
  Messages from unknown numbers rotate among the listed users who are Available. Users who are
  Unavailable, Away or In Break are skipped. If no user is Available, the Admin is assigned
  regardless of status, and no turn is used. A known contact goes to their owner without using
  a turn. A known contact without an owner goes through the rotation, so that no message is
  left unassigned; to use the team inbox instead, run rondo inbox set INBOX
  --known-without-owner team_inbox. To turn off "Assign Unknown Chat", use --set
  assign_unknown=false, and to turn off "Online Only", use --set assign_to=anyone. The preset
  has no limits or rules. Only agents with access to the number are assigned; set access with
  rondo inbox set INBOX --access a,group:g.
sources: [S5.1, S5.2, S5.3, S5.4, S5.5, S5.6, S5.7, S5.8, S5.9, S5.10, S5.11, S5.13, S5.14, S5.15]
cases:
  K7: A, B, C, D, then A again
  K8: with A Unavailable and C In Break, B and D alternate
  K9: B keeps their chat on becoming Unavailable; the next goes to D
  K10: with no agent Available the Admin is assigned, and no turn is used
  K11: with Assign Unknown Chat off, unknown numbers stay in the team inbox
  K12: an agent who is listed and also in a group appears once, and is removed on losing access
  K103: each number has its own rotation
parameters:
  - {name: assign_to, default: available, about: "eligible agents: available (Online Only on) or anyone (Online Only off; prints a warning)"}
  - {name: assign_unknown, default: "true", about: "Assign Unknown Chat; if false, unknown numbers stay in the team inbox"}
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
      order: list
      per: inbox
      assign_to: $assign_to
      on_return: wait_turn
      offer_seconds: 0
      offer_pause_seconds: 60
      fallback: {to: agent, agent: ADMIN}
inboxes:
  INBOX:
    capacity: {open: null}
    assignment:
      mode: rotation
      team: TEAM
      assign_unknown: $assign_unknown
      known_without_owner: rotation
      when_owner_absent: keep
      last_assignee: false
      answering_takes: true
      reply_goes_to: inbox
