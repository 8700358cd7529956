title: Least recently assigned online agent, with a rate limit
description: |
  The online agent who was assigned least recently is next. Rondo keeps one order per team,
  while Chatwoot keeps one per inbox; to match that, give each inbox its own team. Unlike in
  Chatwoot, agents keep their position across membership changes and restarts, queued
  conversations are assigned strictly oldest first, and a removed assignee is replaced when
  the conversation is reopened.
  Fair distribution uses Chatwoot's defaults: at most 100 conversations per agent in a sliding
  one-hour window, counted across the team's inboxes. For a capacity per agent and inbox, use
  --set max_open=5; for individual agents, use rondo inbox set INBOX --agent-max-open ana=3.
  For "Balanced", use --set strategy=least_open. Manual assignments can exceed a limit, with a
  warning. To exclude a label, use rondo team set TEAM --exclude-tags spam.
sources: [S2.2, S3.30]
cases:
  K22: the least recently assigned agent is chosen
  K23: two consecutive assignments, and the resulting order
  K27: no eligible agent, or only one
  K28: a new conversation is assigned immediately
  K31: a removed assignee is replaced when the conversation is reopened
  K32: queued conversations are assigned when an agent comes online
  K33: with no agent online, nothing is assigned and no turn is used
  K35: closed conversations are never assigned
  K36: an assigned conversation keeps its assignee
  K42: the oldest conversation is assigned first
  K47: an agent who has reached the rate limit is skipped
  K53: with a limit of two, four conversations go to two agents and the fifth is queued
  K54: the agent is eligible again after the rate window
  K55: an agent exactly at the limit is not eligible
  K56: the rate window slides
  K59: an agent at capacity in an inbox is skipped in that inbox only
  K60: when agents with a limit are full, the agent without one gets the rest
  K61: balanced assignment chooses the agent with the fewest open conversations
  K62: closed conversations do not count
  K65: a limit is at least one, or unset
  K66: a conversation with an excluded label is not assigned
  K84: a returning agent is the least recently assigned, and is next
parameters:
  - {name: strategy, default: round_robin, about: "round_robin, or least_open for \"balanced\" (fewest open conversations in the inbox)"}
  - {name: least_open_by, default: inbox, about: "what least_open counts; with round_robin, choose overall to avoid a warning"}
  - {name: max_open, about: "maximum open conversations per agent in the inbox; empty for no limit"}
  - {name: rate_limit, default: "100", about: "fair distribution: maximum assignments per agent within the window"}
  - {name: rate_window, default: "3600", about: "fair distribution: length of the window in seconds"}
teams:
  TEAM:
    members: MEMBERS
    when_away: keep
    unassign_on_close: false
    assignment_message: null
    capacity: {open: null}
    escalations: []
    rate: {limit: $rate_limit, window_seconds: $rate_window, period: null, agents: null}
    rotation:
      strategy: $strategy
      least_open_by: $least_open_by
      order: least_recently_assigned
      per: team
      assign_to: available
      on_return: wait_turn
      offer_seconds: 0
      offer_pause_seconds: 60
      fallback: {to: wait}
inboxes:
  INBOX:
    capacity: {open: $max_open}
    assignment:
      mode: rotation
      team: TEAM
      assign_unknown: true
      known_without_owner: rotation
      when_owner_absent: reassign
      last_assignee: false
      answering_takes: true
      reply_goes_to: inbox
