package mcp

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/command/report"
	"github.com/rondohq/rondo/cmd/rondo/command/resource"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const conversationsPerPage, largestPage = 25, 200

// explainConversation reads the revision first, so that it covers nothing that the timeline lacks.
func explainConversation(c *call) {
	if conversation := c.fetch("getConversation", c.args); conversation != nil {
		c.printConversations([]cli.Doc{conversation})
	}
	timeline := c.fetch("getStory", c.args)
	if timeline["truncated"] == true {
		c.printLine("Older entries are omitted.")
	}
	for _, entry := range listObjects(timeline["moments"]) { // any entry can contain a note, a reason or a form's answers
		c.printLine("%s  %s", entry["at"], quote(formatArgument(entry["sentence"]), maxSentenceRunes))
	}
}

func showOverview(c *call) {
	c.show(report.PrintOverview, "reportOverview", c.args)
	c.show(report.PrintProblems, "reportProblems", c.args)
	if c.mayCall("listInboxes") {
		inboxes, _ := c.fetchPage("listInboxes", cli.Doc{"limit": largestPage})
		c.printLine("Inboxes (at most %d):", largestPage)
		c.printTable(inboxes, catalog.Inbox.Columns)
	}
}

func showResponseTimes(c *call) {
	printer := func(p *cli.Printer, raw []byte) error {
		return report.PrintWaitingTimes(p, raw, formatArgument(c.args["by"]))
	}
	c.show(printer, "reportWaiting", c.args)
}

// showAgents lists the agents, or what one of them holds, as far as the token may see it.
func showAgents(c *call) {
	if c.args["agent"] == nil {
		agents, next := c.fetchPage("listAgents", c.args)
		c.printTable(agents, catalog.Agent.Columns, catalog.TextColumn("LANGUAGES", "/languages"), catalog.TextColumn("SKILLS", "/skills"))
		c.printContinuation(next)
		return
	}
	c.show(resource.PrintPresence, "getAgent", c.args)
	if c.mayCall("getHoldings") {
		c.show(resource.PrintHoldings, "getHoldings", c.args)
	}
	delete(c.args, "q") // it would select conversations by id
	c.listConversations(c.withDefaults(cli.Doc{"assignee": c.args["agent"], "status": "open,pending,snoozed"}))
}

// previewAssignment asks for an open conversation, because a pending one would go to the inbox's bot.
// With --conversation, it starts from what that conversation's handoff would be routed by.
func previewAssignment(c *call) {
	defaults := cli.Doc{"status": "open", "from": cli.Doc{"address": "new-customer@example.invalid"}}
	if c.conversation != "" {
		own := c.fetch("getConversation", c.args)
		requires, _ := own["requires"].(cli.Doc)
		delete(requires, "relaxed_seconds") // only responses have it
		defaults["requires"], defaults["tags"], defaults["attributes"] = requires, own["tags"], own["attributes"]
	}
	c.show(resource.PrintPreview, "previewInbox", c.withDefaults(defaults))
}

func (c *call) listConversations(args cli.Doc) {
	args["limit"] = conversationsPerPage
	conversations, next := c.fetchPage("listConversations", args)
	c.printConversations(conversations)
	c.printContinuation(next)
}

func (c *call) printConversations(rows []cli.Doc) {
	byID := map[any]cli.Doc{}
	var ids, assignedContacts []any
	for _, row := range rows {
		byID[row["id"]] = row
		ids = append(ids, row["id"])
		if row["assignee"] != nil && row["status"] != "closed" {
			assignedContacts = append(assignedContacts, row["contact"])
		}
		row["customer"] = row["contact"]
		row["summary"] = quote(formatArgument(row["summary"]), maxSummaryRunes)
	}
	if len(ids) > 0 && c.mayCall("listCustomers") {
		customers, _ := c.fetchPage("listCustomers", cli.Doc{"conversations": ids})
		for _, customer := range customers {
			if row := byID[customer["conversation"]]; row != nil {
				row["customer"] = quote(formatArgument(cmp.Or(customer["name"], customer["address"])), maxNameRunes)
			}
		}
	}
	if len(assignedContacts) > 0 {
		c.addWaitReasons(byID, assignedContacts)
	}
	c.printTable(rows, catalog.Conversation.Columns, catalog.AgeColumn("IN STATE FOR", "/assignment/since"),
		catalog.TextColumn("OFFERED TO", "/assignment/offer/agent"),
		catalog.TextColumn("REVISION", "/revision"), catalog.TextColumn("SUMMARY", "/summary"))
}

// addWaitReasons fills in why customers wait although they have an assignee. The API reveals that only through its filter.
func (c *call) addWaitReasons(byID map[any]cli.Doc, contacts []any) {
	for _, reason := range []string{"bot", "assignee_absent", "escalation"} {
		waiting, _ := c.fetchPage("listConversations", cli.Doc{"contact": contacts, "waiting": reason, "limit": largestPage})
		for _, found := range waiting {
			if row := byID[found["id"]]; row["assignee"] != nil {
				cli.Set(row, "/assignment/reason", reason)
			}
		}
	}
}

// fetchPage returns the next page that has items, or the last. The API's pages can be empty, and a model would stop there.
func (c *call) fetchPage(operationID string, args cli.Doc) (items []cli.Doc, nextPageToken any) {
	for {
		page := c.fetch(operationID, args)
		items, nextPageToken = listObjects(page["items"]), page["next_page_token"]
		if len(items) > 0 || nextPageToken == nil {
			return items, nextPageToken
		}
		args["page_token"] = nextPageToken
	}
}

func (c *call) printContinuation(nextPageToken any) {
	if nextPageToken != nil {
		c.printLine("There may be more. Narrow the call, or repeat it without from_line and with page_token: %s", nextPageToken)
	}
}

func (c *call) printTable(rows []cli.Doc, columns []catalog.Column, more ...catalog.Column) {
	if len(rows) == 0 {
		c.printLine("None.")
	} else if c.err == nil {
		c.err = resource.PrintTable(c.out, slices.Concat(columns, more), rows)
	}
}

func listObjects(array any) (objects []cli.Doc) {
	items, _ := array.([]any)
	for _, item := range items {
		if object, isObject := item.(cli.Doc); isObject {
			objects = append(objects, object)
		}
	}
	return objects
}
