title: Contact owners first, then round robin, with a team inbox as fallback
description: |
  A contact's owner gets all of that contact's conversations. Other conversations rotate among
  the selected team members. If no agent is eligible, the conversation stays unassigned in the
  team inbox, where any permitted user can claim it. Unassigning a conversation returns it
  there and excludes it from automatic assignment. An absent owner is replaced for that
  conversation only.
  Round robin is an inbox setting and needs no workflow. Each other method is a rule that is
  published when you set its parameter, such as --set sources=ads=sales or --set tag=hot.
  Custom field, specific user, source, area and time of day are alternatives, so set only one.
  Tag and form rules can be combined with any of them.
sources: [S4.1, S4.2, S4.3, S4.10, S4.12, S4.13, S4.14, S4.15, S4.16, S4.17, S4.18, S4.19, S4.20, S4.21, S4.22, S4.28]
cases:
  K15: a manually unassigned conversation stays unassigned
  K18: of two concurrent claims, one succeeds
  K19: a tag added by one step is visible to the next
  S4.20: the contact's region determines the team
  S4.22: a form, a message and a tag each trigger a workflow
  K36: an assigned conversation keeps its assignee
  K38: every change of assignee records its actor
parameters:
  - {name: field, about: "CUSTOM FIELD: contact field that contains the agent's id"}
  - {name: agent, about: "SPECIFIC USER: agent who gets every new conversation while available"}
  - {name: sources, about: "LEAD SOURCE: team per source, such as ads=sales,newsletter=care; others go to TEAM"}
  - {name: regions, about: "GEOGRAPHIC AREA: team per region, such as US-TX=south; others go to TEAM"}
  - {name: schedule, about: "TIME OF DAY: schedule whose shifts list the members"}
  - {name: tag, about: "TAG-BASED: conversations that get this tag are assigned by the team's rotation"}
  - {name: form, about: "FORM SUBMISSION: form whose leads always go to TEAM; also makes each INBOX assign its other forms"}
rules:
  - id: INBOX-custom-field
    template: agent-from-field
    set: {field: $field, team: TEAM, inbox: INBOX}
  - id: INBOX-specific-user
    template: dedicated-agent
    set: {agent: $agent, team: TEAM, inbox: INBOX}
  - id: INBOX-lead-source
    template: by-source
    set: {sources: $sources, team: TEAM, inbox: INBOX}
  - id: INBOX-area
    template: by-region
    set: {regions: $regions, team: TEAM, inbox: INBOX}
  - id: INBOX-time-of-day
    template: by-shift
    set: {schedule: $schedule, team: TEAM, inbox: INBOX}
  - id: INBOX-tag
    template: tag-team
    set: {tag: $tag, team: TEAM, inbox: INBOX}
  - id: TEAM-form
    template: form-leads
    set: {form: $form, team: TEAM}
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
      per: team
      assign_to: available
      on_return: wait_turn
      offer_seconds: 0
      offer_pause_seconds: 60
      fallback: {to: team_inbox}
inboxes:
  INBOX:
    capacity: {open: null}
    assignment:
      mode: rotation
      team: TEAM
      forms: assign if $form
      assign_unknown: true
      known_without_owner: rotation
      when_owner_absent: reassign
      last_assignee: false
      answering_takes: true
      reply_goes_to: writer
