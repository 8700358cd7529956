title: Workflow that assigns round robin among online agents
description: |
  "Assignment: Round Robin + Online Only" is a published rule for each inbox. Every new
  conversation goes to the next available agent in the list, regardless of workload unless
  limits are set. For "Assignment: Round Robin", use --set assignment=round-robin. For "least
  open contacts", use --set assignment=least-open, and for "only with fewer than N open", use
  --set fewer_than=N. A rule overrides the team's settings.
  For "Prompt transfer", use --set transfer_seconds=600. This adds a team escalation: if the
  first agent does not reply in time, the conversation goes to the next agent, once each time
  it is opened. Only the inbox's office hours count, unless you use --set hours=always.
  For "Unassign after close", use --set unassign_on_close=true. To hand over to the next
  shift, use --set schedule=SCHEDULE. With several sales teams, apply the preset to each team
  and its inboxes, or let a rule choose the team (see rondo rule template list).
  If no agent is eligible, the conversation is queued for the first agent who becomes eligible.
sources: [S3.1, S3.3, S3.4, S3.5, S3.7, S3.8, S3.6, S3.9, S3.11, S3.12, S3.13, S3.14, S3.15, S3.24, S3.25, S3.26, S3.27, S3.30]
cases:
  K28: a new conversation is assigned immediately
  K32: queued conversations are assigned when an agent comes online
  K33: with no agent online, nothing is assigned and no turn is used
  K36: an assigned conversation keeps its assignee
  K50: only a team's members get its conversations
  S3.25: closed conversations are optionally unassigned
  S3.26: a conversation without a timely reply is transferred to the next agent, once
  K105: a queued conversation is never overtaken
parameters:
  - {name: assignment, default: round-robin-online, about: "workflow template: round-robin-online, round-robin (skips only away agents, ignores limits) or least-open"}
  - {name: fewer_than, about: "assign only to agents with fewer open conversations than this"}
  - {name: message, about: "message to the customer on assignment, such as: {{agent.name}} is with you"}
  - {name: transfer_seconds, whole: true, about: "prompt transfer: seconds without a reply from the first agent before a transfer; empty to disable"}
  - {name: hours, default: inbox, about: "time that counts for the transfer: inbox (its office hours, if any), always, or a schedule"}
  - {name: unassign_on_close, default: "false", about: "if true, unassign conversations when they are closed"}
  - {name: schedule, about: "schedule with shifts; open conversations move to the next shift when one ends"}
rules:
  - id: TEAM-next-shift
    template: next-shift
    set: {team: TEAM, schedule: $schedule}
  - id: INBOX-assignment
    template: $assignment
    set: {team: TEAM, inbox: INBOX, fewer_than: $fewer_than}
teams:
  TEAM:
    members: MEMBERS
    when_away: keep
    unassign_on_close: $unassign_on_close
    assignment_message: $message
    capacity: {open: null}
    escalations: no_reply $transfer_seconds next first hours:$hours
    rate: {limit: null, window_seconds: null, period: null, agents: null}
    rotation:
      strategy: round_robin
      least_open_by: overall
      order: list
      per: team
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
