// The texts of connectors that poll a ticket system.

import type { Connector } from "../../client/rondo";

export const ticketSystems = {
  system: "System",
  systems: {
    gitea: "Gitea",
    github: "GitHub",
    gitlab: "GitLab",
    jira_cloud: "Jira Cloud",
    jira: "Jira Data Center",
    redmine: "Redmine",
    request_tracker: "Request Tracker",
    zammad: "Zammad",
    "": "Another system",
  },
  hints: {
    gitea: "Enter the repository as owner/name. Create a token under Settings > Applications, with write:issue and read:repository.",
    github:
      "The URL is https://api.github.com or https://HOST/api/v3. Enter the repository as owner/name, and a token that can read and write its issues. The custom field holds each agent’s login.",
    gitlab:
      "Enter the project’s path, and a token with the scope api and at least the role Reporter. The custom field holds each agent’s numeric user id.",
    jira_cloud:
      "Enter the project’s key. Enter the token as EMAIL:TOKEN, for a user who may browse and assign issues. The custom field holds each agent’s account id.",
    jira: "Enter the project’s key, and the personal access token of a user who may browse and assign issues.",
    redmine: "Enter the project’s identifier. Turn on the REST web service, and use an administrator’s API access key.",
    request_tracker:
      "Enter the queue’s name. The token’s user needs the time zone UTC and the rights SeeQueue, ShowTicket, ModifyTicket and ReassignTicket.",
    zammad: "Enter the group’s number as the project. The token needs ticket.agent, and its user needs full access to the group.",
    "": "Describe the system’s API as shown in the manual under “Ticket systems”.",
  },
  testedWithMock: "Rondo is tested only against a mock of this system, so it changes no ticket until you turn on two-way sync.",
  onlyCompares: "Rondo changes no ticket yet. To let it assign tickets, open “{page}” and set “{setting}” to “{option}”.",
  matchedByField: "On each agent’s page, enter their user id in the custom field “{field}”.",
  states: {
    starting: "Connecting to the ticket system…",
    ok: "Connected. Rondo polls for changed tickets.",
    failing: "Tickets cannot be read.",
    paused: "Tickets are not polled while outgoing requests are paused.",
  } satisfies Record<NonNullable<Connector["polling"]>["state"], string>,
  webhook: "Optional: to make Rondo poll at once, set a token and add a webhook with the URL {url}",
  tryHint: "Reads real tickets and users, and shows who would get a new ticket. Only a ticket that you name is changed.",
  writableTicket: "Id of a test ticket, which Rondo assigns and then restores (optional)",
  writing: {
    untested: "Writing is untested. To test it, enter the id of a test ticket.",
    passed: "Writing works: the ticket system has accepted a new assignee.",
    failed: "The test of writing has failed.",
  },
  noTickets: "There is no open ticket to read.",
  ticket: "Status: {status}. Assignee: {assignee}. Customer: {customer}. Group: {group}.",
  emptyPointers: "Nothing was found at {pointers}. That is correct only if no ticket has such a value.",
};
