title: Team inbox with alphabetical round robin and away mode
description: |
  The team has one alphabetical rotation for all inboxes. Away mode, set by the agent or by an
  admin, removes the agent from every rotation. Returning and new members wait for their turn.
  Only away mode counts: an agent who is merely signed out stays in the rotation. Agents keep
  their conversations when they go away. Replies to an outbound message go to the team set on
  it: rondo conversation create --direction outbound --replies-to-team TEAM.
  The inbox assigns new inbound conversations. A published rule assigns qualified leads: a
  contact who first meets the criteria becomes a lead of the team, which stays open until it is
  worked. Define the criteria with rondo contact criteria set.
  Without criteria, contacts are qualified only by a bot or
  manually, with rondo contact qualify CONTACT. For a capacity per member, use --set
  max_open=20; unlike in Intercom, it also applies to round robin.
  Intercom's documentation does not say what happens if no agent is eligible. Rondo queues the
  conversation for the first agent who becomes eligible.
sources: [S2.2, S2.3, S2.5, S2.6, S2.7, S2.9, S2.11, S2.12, S2.14, S2.16, S2.18, S2.19, S2.21]
cases:
  K4: a returning agent waits for their turn
  K5: a new member waits for their turn
  S2.12: a reply to an outbound message goes to the team set on the message
  S2.14: a qualified lead is assigned by the team's rotation
  K6: away applies in every team, and the event records who set it
parameters:
  - {name: strategy, default: round_robin, about: "round_robin, or least_open for \"balanced\""}
  - {name: least_open_by, default: team, about: "what least_open counts; with round_robin, choose overall to avoid a warning"}
  - {name: max_open, about: "maximum open conversations per member in the team; empty for no limit"}
rules:
  - id: TEAM-qualified-leads
    template: qualified-leads
    set: {team: TEAM}
teams:
  TEAM:
    members: MEMBERS
    when_away: keep
    unassign_on_close: false
    assignment_message: null
    capacity: {open: $max_open}
    escalations: []
    rate: {limit: null, window_seconds: null, period: null, agents: null}
    rotation:
      strategy: $strategy
      least_open_by: $least_open_by
      order: name
      per: team
      assign_to: not_away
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
